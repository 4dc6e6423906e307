package com.example;

import java.time.Duration;
import javax.sql.DataSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.EventListener;
import org.springframework.integration.jdbc.lock.DefaultLockRepository;
import org.springframework.integration.jdbc.lock.JdbcLockRegistry;
import org.springframework.integration.jdbc.lock.LockRepository;
import org.springframework.integration.leader.Context;
import org.springframework.integration.leader.event.OnGrantedEvent;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;
import org.springframework.stereotype.Component;

/** Asks Spring Integration's elector, whose lock is a row. */
@SpringBootApplication
public class Integration {
  @Component
  public static class Billing {
    private volatile Context election;

    @EventListener
    public void win(OnGrantedEvent event) {
      election = event.getContext();
    }

    public boolean isLeader() {
      return election != null && election.isLeader();
    }
  }

  @Bean
  DefaultLockRepository rows(DataSource database) {
    return new DefaultLockRepository(database);
  }

  @Bean
  LockRegistryLeaderInitiator elector(LockRepository rows) {
    var locks = new JdbcLockRegistry(rows, Duration.ofSeconds(30));
    locks.setIdleBetweenTries(Duration.ofSeconds(2));
    var elector = new LockRegistryLeaderInitiator(locks);
    elector.setHeartBeatMillis(3000);
    elector.setBusyWaitMillis(1000);
    return elector;
  }

  public static void main(String[] arguments) {
    SpringApplication.run(Integration.class, arguments);
  }
}
