package com.example;

import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.provider.redis.spring.RedisLockProvider;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.data.redis.connection.RedisConnectionFactory;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/** Runs a job of 4 s under a lock in Redis. */
@SpringBootApplication
@EnableScheduling
@EnableSchedulerLock(defaultLockAtMostFor = "1m")
public class ShedLockRedis {
  @Component
  public static class Invoices {
    @Scheduled(fixedDelay = 10_000)
    @SchedulerLock(name = "invoices", lockAtMostFor = "20s")
    public void send() throws InterruptedException {
      Thread.sleep(4000);
    }
  }

  @Bean
  LockProvider locks(RedisConnectionFactory redis) {
    return new RedisLockProvider.Builder(redis).safeUpdate(true).build();
  }

  public static void main(String[] arguments) {
    SpringApplication.run(ShedLockRedis.class, arguments);
  }
}
