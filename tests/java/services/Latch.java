package com.example;

import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.framework.recipes.leader.LeaderLatchListener;
import org.apache.curator.retry.ExponentialBackoffRetry;

/** Follows a LeaderLatch by its listener. */
public final class Latch implements LeaderLatchListener {
  private volatile boolean leader;

  @Override
  public void isLeader() {
    leader = true;
  }

  @Override
  public void notLeader() {
    leader = false;
  }

  private void tick() {
    if (leader) {
      System.out.println("sends the invoices");
    }
  }

  public static void main(String[] arguments) throws Exception {
    CuratorFramework client =
        CuratorFrameworkFactory.newClient(
            "zookeeper:2181", 15_000, 5000, new ExponentialBackoffRetry(1000, 3));
    Latch service = new Latch();
    LeaderLatch latch = new LeaderLatch(client, "/billing/leader", System.getenv("POD_NAME"));
    latch.addListener(service);
    client.start();
    latch.start();
    Executors.newSingleThreadScheduledExecutor()
        .scheduleWithFixedDelay(service::tick, 5, 5, TimeUnit.SECONDS);
  }
}
