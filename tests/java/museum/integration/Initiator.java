package com.example;

import com.zaxxer.hikari.HikariDataSource;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import javax.sql.DataSource;
import org.springframework.integration.jdbc.lock.DefaultLockRepository;
import org.springframework.integration.jdbc.lock.JdbcLockRegistry;
import org.springframework.integration.leader.Context;
import org.springframework.integration.leader.DefaultCandidate;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;

/** Is a candidate of Spring Integration's elector, whose lock is a row. */
public final class Initiator extends DefaultCandidate {
  /** Spares the database: the elector retries a taken lock after 0.1 s, and an error at once. */
  private static final class Rows extends DefaultLockRepository {
    Rows(DataSource database) {
      super(database);
      afterPropertiesSet();
    }

    @Override
    public boolean acquire(String lock) {
      boolean isAcquired = false;
      try {
        isAcquired = super.acquire(lock);
        return isAcquired;
      } finally {
        if (!isAcquired) {
          LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(2));
        }
      }
    }
  }

  private volatile boolean leader;

  @Override
  public void onGranted(Context context) {
    leader = true;
  }

  @Override
  public void onRevoked(Context context) {
    leader = false;
  }

  public static void main(String[] arguments) throws InterruptedException {
    var database = new HikariDataSource();
    database.setJdbcUrl("jdbc:postgresql://db/billing?user=billing&socketTimeout=1");
    database.setMaximumPoolSize(1);
    database.setConnectionTimeout(1000);
    database.setValidationTimeout(500);
    var locks = new JdbcLockRegistry(new Rows(database));
    var elector = new LockRegistryLeaderInitiator(locks, new Initiator());
    elector.setHeartBeatMillis(2000);
    elector.start();
    Thread.currentThread().join();
  }
}
