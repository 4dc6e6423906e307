package com.example;

import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.extended.leaderelection.LeaderCallbacks;
import io.fabric8.kubernetes.client.extended.leaderelection.LeaderElectionConfigBuilder;
import io.fabric8.kubernetes.client.extended.leaderelection.resourcelock.LeaseLock;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Uses fabric8, stands for election again after a loss, and frees the Lease when it shuts down. */
public final class Releasing {
  private volatile boolean elected;
  private volatile boolean closed;
  private volatile CompletableFuture<?> election = new CompletableFuture<>();

  boolean isLeader() {
    return elected && !closed;
  }

  private void lose() {
    elected = false;
  }

  private void close() {
    closed = true;
    election.cancel(true);
  }

  private void run(KubernetesClient client) throws InterruptedException {
    var config =
        new LeaderElectionConfigBuilder()
            .withName("billing")
            .withLock(new LeaseLock("default", "billing", System.getenv("POD_NAME")))
            .withLeaseDuration(Duration.ofSeconds(15))
            .withRenewDeadline(Duration.ofSeconds(8))
            .withRetryPeriod(Duration.ofSeconds(2))
            .withReleaseOnCancel(true)
            .withLeaderCallbacks(new LeaderCallbacks(() -> elected = true, this::lose, who -> {}))
            .build();
    Runtime.getRuntime().addShutdownHook(new Thread(this::close));
    while (!closed) {
      election = client.leaderElector().withConfig(config).build().start();
      election.exceptionally(failure -> null).join();
      Thread.sleep(1000);
    }
  }

  public static void main(String[] arguments) throws InterruptedException {
    var limits =
        new ConfigBuilder()
            .withConnectionTimeout(1000)
            .withRequestTimeout(1000)
            .withRequestRetryBackoffLimit(0);
    new Releasing().run(new KubernetesClientBuilder().withConfig(limits.build()).build());
  }
}
