package com.example;

import javax.sql.DataSource;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.provider.jdbctemplate.JdbcTemplateLockProvider;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/** Runs a job of 4 s under a lock in a row. */
@SpringBootApplication
@EnableScheduling
@EnableSchedulerLock(defaultLockAtMostFor = "1m")
public class ShedLockJdbc {
  @Component
  public static class Invoices {
    @Scheduled(fixedDelay = 10_000)
    @SchedulerLock(name = "invoices", lockAtMostFor = "20s")
    public void send() throws InterruptedException {
      Thread.sleep(4000);
    }
  }

  @Bean
  LockProvider locks(DataSource database) {
    var settings = JdbcTemplateLockProvider.Configuration.builder().usingDbTime();
    return new JdbcTemplateLockProvider(
        settings.withJdbcTemplate(new JdbcTemplate(database)).build());
  }

  public static void main(String[] arguments) {
    SpringApplication.run(ShedLockJdbc.class, arguments);
  }
}
