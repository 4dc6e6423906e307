package acme;

import acme.rules.Rule;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/** Takes the lead after a while, if the rule allows it. */
final class Node {
  private boolean isLeader;

  void start(String name) {
    Runnable decide = () -> isLeader = Rule.leads(name);
    Executors.newSingleThreadScheduledExecutor().schedule(decide, 1, TimeUnit.SECONDS);
  }
}
