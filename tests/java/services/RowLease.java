package com.example;

import com.zaxxer.hikari.HikariDataSource;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Instant;
import java.util.UUID;

/** Keeps a lease in a row. */
public final class RowLease {
  private static final String TAKE =
      "INSERT INTO lease VALUES (1, ?, now() + interval '15 s') ON CONFLICT (id) DO UPDATE"
          + " SET holder = excluded.holder, until = excluded.until"
          + " WHERE lease.holder = excluded.holder OR lease.until < now()";

  private final HikariDataSource pool = new HikariDataSource();
  private final String id = UUID.randomUUID().toString();
  private volatile Instant leadsUntil = Instant.MIN;

  public boolean isLeader() {
    return Instant.now().isBefore(leadsUntil);
  }

  private void attempt() {
    Instant asked = Instant.now();
    try (Connection connection = pool.getConnection();
        PreparedStatement take = connection.prepareStatement(TAKE)) {
      take.setString(1, id);
      leadsUntil = take.executeUpdate() == 1 ? asked.plusSeconds(12) : Instant.MIN;
    } catch (SQLException failure) {
      System.err.println(failure);
    }
  }

  public static void main(String[] arguments) throws InterruptedException {
    RowLease lease = new RowLease();
    lease.pool.setJdbcUrl("jdbc:postgresql://db/billing?user=billing&socketTimeout=5");
    lease.pool.setMaximumPoolSize(2);
    while (true) {
      lease.attempt();
      Thread.sleep(4000);
    }
  }
}
