package com.example;

import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.leader.LeaderSelector;
import org.apache.curator.framework.recipes.leader.LeaderSelectorListenerAdapter;
import org.apache.curator.retry.ExponentialBackoffRetry;

/** Works until Curator interrupts it. */
public final class Selector extends LeaderSelectorListenerAdapter {
  @Override
  public void takeLeadership(CuratorFramework client) {
    while (true) {
      try {
        Thread.sleep(5000);
      } catch (InterruptedException lost) {
        return;
      }
    }
  }

  public static void main(String[] arguments) throws InterruptedException {
    CuratorFramework client =
        CuratorFrameworkFactory.newClient(
            "zookeeper:2181", 15_000, 5000, new ExponentialBackoffRetry(1000, 3));
    client.start();
    LeaderSelector selector = new LeaderSelector(client, "/billing/leader", new Selector());
    selector.autoRequeue();
    selector.start();
    Thread.currentThread().join();
  }
}
