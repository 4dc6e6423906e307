package com.example;

import java.util.concurrent.TimeUnit;
import org.redisson.Redisson;
import org.redisson.api.RLock;
import org.redisson.client.RedisException;
import org.redisson.config.Config;

/** Runs a short job under a lock of Redisson, which its watchdog renews. */
public final class RedissonJob {
  private RedissonJob() {}

  private static void sendInvoices() throws InterruptedException {
    Thread.sleep(2000);
  }

  private static void attempt(RLock lock) throws InterruptedException {
    if (lock.tryLock(1, TimeUnit.SECONDS)) {
      try {
        sendInvoices();
      } finally {
        lock.unlock();
      }
    }
  }

  public static void main(String[] arguments) throws InterruptedException {
    Config config = new Config();
    config.useSingleServer().setAddress("redis://redis:6379");
    RLock lock = Redisson.create(config).getLock("invoices");
    while (true) {
      try {
        attempt(lock);
      } catch (RedisException | IllegalMonitorStateException failure) {
        System.err.println(failure);
      }
      Thread.sleep(5000);
    }
  }
}
