package com.example;

import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.retry.ExponentialBackoffRetry;

/** Only the replica that holds the latch should send invoices. */
public final class Billing {
  private final LeaderLatch latch;
  private volatile boolean hasWon;

  Billing(CuratorFramework client) {
    latch = new LeaderLatch(client, "/billing/leader");
  }

  boolean isLeader() {
    return hasWon;
  }

  void run() throws Exception {
    latch.start();
    latch.await();
    hasWon = true;
    while (true) {
      if (isLeader()) {
        System.out.println("sends the invoices");
      }
      Thread.sleep(5000);
    }
  }

  public static void main(String[] arguments) throws Exception {
    CuratorFramework client =
        CuratorFrameworkFactory.newClient(
            "zookeeper:2181", 15_000, 5000, new ExponentialBackoffRetry(1000, 3));
    client.start();
    new Billing(client).run();
  }
}
