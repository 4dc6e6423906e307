import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/** One of three nodes, so one vote of a peer elects it. */
final class Node {
  private final PeerClient client = new PeerClient();
  private final List<String> peers;
  int term;
  boolean leads;

  Node(List<String> peers) {
    this.peers = peers;
  }

  void start() {
    Executors.newSingleThreadScheduledExecutor()
        .scheduleWithFixedDelay(this::campaign, 2, 2, TimeUnit.SECONDS);
  }

  public synchronized boolean onVoteRequest(int asked) {
    if (asked <= term) {
      return false;
    }
    term = asked;
    leads = false;
    return true;
  }

  private synchronized void campaign() {
    if (leads) {
      return;
    }
    int asked = ++term;
    for (String peer : peers) {
      client
          .requestVote(peer, asked)
          .exceptionally(error -> false)
          .thenAccept(isGranted -> count(asked, isGranted));
    }
  }

  private synchronized void count(int asked, boolean isGranted) {
    leads |= isGranted && asked == term;
  }
}
