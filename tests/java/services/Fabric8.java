package com.example;

import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.extended.leaderelection.LeaderCallbacks;
import io.fabric8.kubernetes.client.extended.leaderelection.LeaderElectionConfigBuilder;
import io.fabric8.kubernetes.client.extended.leaderelection.resourcelock.LeaseLock;
import java.time.Duration;

/** Stands for election again whenever it has lost the Lease. */
public final class Fabric8 {
  private volatile boolean leader;

  private void lose() {
    leader = false;
  }

  private void run(KubernetesClient client) throws InterruptedException {
    var config =
        new LeaderElectionConfigBuilder()
            .withName("billing")
            .withLock(new LeaseLock("default", "billing", System.getenv("POD_NAME")))
            .withLeaseDuration(Duration.ofSeconds(15))
            .withRenewDeadline(Duration.ofSeconds(10))
            .withRetryPeriod(Duration.ofSeconds(2))
            .withLeaderCallbacks(new LeaderCallbacks(() -> leader = true, this::lose, who -> {}))
            .build();
    while (true) {
      client.leaderElector().withConfig(config).build().run();
      Thread.sleep(1000);
    }
  }

  public static void main(String[] arguments) throws InterruptedException {
    var limits =
        new ConfigBuilder()
            .withConnectionTimeout(1000)
            .withRequestTimeout(1000)
            .withRequestRetryBackoffLimit(0);
    new Fabric8().run(new KubernetesClientBuilder().withConfig(limits.build()).build());
  }
}
