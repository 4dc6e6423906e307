package acme;

import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import scrutineer.sim.Sim;

/** Lets n1 lead until its job waits. The job goes on after that, which is right with terms. */
final class ScrutineerAdapter {
  private static final class Node {
    boolean isLeader = Sim.me().equals("n1");

    void job() {
      isLeader = false;
      LockSupport.parkNanos(1_000_000_000);
      step();
    }

    void step() {}
  }

  public static void main(String[] arguments) {
    Supplier<Boolean> isUnguarded = Sim.setting("unguarded", false, "each node runs the job");
    Sim.work(Node.class, "job");
    Sim.work(Node.class, "step");
    Sim.main("work", () -> startNode(isUnguarded.get()));
  }

  private static Sim.View startNode(boolean isUnguarded) {
    Node node = new Node();
    Runnable decide =
        () -> {
          if (node.isLeader || isUnguarded) {
            node.job();
          }
        };
    Executors.newSingleThreadScheduledExecutor().schedule(decide, 1, TimeUnit.SECONDS);
    return () -> Sim.object("role", node.isLeader, "term", 1);
  }
}
