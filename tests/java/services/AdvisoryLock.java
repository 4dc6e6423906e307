package com.example;

import com.zaxxer.hikari.HikariDataSource;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;

/** Keeps the connection that has an advisory lock, and tests it every few seconds. */
public final class AdvisoryLock {
  private final HikariDataSource pool = new HikariDataSource();
  private volatile boolean leader;

  private void attempt() throws SQLException, InterruptedException {
    try (Connection connection = pool.getConnection();
        Statement statement = connection.createStatement()) {
      try (ResultSet row = statement.executeQuery("SELECT pg_try_advisory_lock(7)")) {
        leader = row.next() && row.getBoolean(1);
      }
      try {
        while (leader) {
          Thread.sleep(3000);
          statement.execute("SELECT 1");
        }
      } catch (SQLException lost) {
        leader = false;
        pool.evictConnection(connection);
      }
    }
  }

  public static void main(String[] arguments) throws InterruptedException {
    AdvisoryLock lock = new AdvisoryLock();
    lock.pool.setJdbcUrl("jdbc:postgresql://db/billing?user=billing&socketTimeout=5");
    lock.pool.setMaximumPoolSize(2);
    while (true) {
      try {
        lock.attempt();
      } catch (SQLException failure) {
        System.err.println(failure);
      }
      Thread.sleep(5000);
    }
  }
}
