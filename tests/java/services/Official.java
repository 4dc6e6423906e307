package com.example;

import io.kubernetes.client.extended.leaderelection.LeaderElectionConfig;
import io.kubernetes.client.extended.leaderelection.LeaderElector;
import io.kubernetes.client.extended.leaderelection.resourcelock.LeaseLock;
import io.kubernetes.client.util.ClientBuilder;
import java.io.IOException;
import java.time.Duration;

/** Uses the official client of Kubernetes, and exits if it loses the Lease. */
public final class Official {
  private static volatile boolean leader;

  private Official() {}

  public static void main(String[] arguments) throws IOException {
    var client = ClientBuilder.cluster().build();
    var lock = new LeaseLock("default", "billing", System.getenv("HOSTNAME"), client);
    Duration lease = Duration.ofSeconds(15);
    Duration deadline = Duration.ofSeconds(10);
    var config = new LeaderElectionConfig(lock, lease, deadline, Duration.ofSeconds(2));
    new LeaderElector(config).run(() -> leader = true, () -> System.exit(1));
  }
}
