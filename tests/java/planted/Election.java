import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import scrutineer.sim.Sim;

/** This election has one term, and is correct if its ballot gives each node only one vote. */
final class Election {
  record Ask(String candidate) {}

  record Grant() {}

  /** A ballot remembers the node's vote. It returns whether the candidate has that vote. */
  interface Ballot {
    boolean cast(String candidate) throws Exception;
  }

  private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
  private final Ballot ballot;
  volatile String role = "follower";

  Election(Ballot ballot) {
    this.ballot = ballot;
    timer.schedule(this::campaign, 100 * Sim.number(Sim.me()), TimeUnit.MILLISECONDS);
  }

  private Void campaign() throws Exception {
    if (ballot.cast(Sim.me())) {
      role = "candidate";
      Sim.peers().forEach(peer -> Sim.send(peer, new Ask(Sim.me())));
    }
    return null;
  }

  Object receive(String sender, Object message) throws Exception {
    if (message instanceof Ask ask && ballot.cast(ask.candidate)) {
      Sim.send(sender, new Grant());
    } else if (message instanceof Grant && role.equals("candidate")) {
      role = "leader";
    }
    return null;
  }
}
