package com.example;

import io.kubernetes.client.extended.leaderelection.LeaderElectionConfig;
import io.kubernetes.client.extended.leaderelection.LeaderElector;
import io.kubernetes.client.extended.leaderelection.resourcelock.LeaseLock;
import io.kubernetes.client.util.ClientBuilder;
import java.io.IOException;
import java.time.Duration;

/** Uses the official client of Kubernetes, and frees the Lease when it shuts down. */
public final class Closing {
  private volatile boolean elected;
  private volatile boolean closed;

  boolean isLeader() {
    return elected && !closed;
  }

  private void run(LeaderElector elector) {
    Runtime.getRuntime().addShutdownHook(new Thread(() -> close(elector)));
    elector.run(() -> elected = true, this::lose);
  }

  private void lose() {
    elected = false;
    System.exit(1);
  }

  private void close(LeaderElector elector) {
    closed = true;
    elector.close();
  }

  public static void main(String[] arguments) throws IOException {
    var client = ClientBuilder.cluster().build();
    var lock = new LeaseLock("default", "billing", System.getenv("HOSTNAME"), client);
    Duration lease = Duration.ofSeconds(15);
    Duration deadline = Duration.ofSeconds(10);
    var config = new LeaderElectionConfig(lock, lease, deadline, Duration.ofSeconds(2));
    new Closing().run(new LeaderElector(config));
  }
}
