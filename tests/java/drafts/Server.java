package acme;

import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

/** Has numbers for ids, a transport, a loop, and its own word for a leader. */
final class Server implements Runnable {
  enum Mode {
    BACKUP,
    PRIMARY
  }

  interface Transport {
    void send(int to, Ballot ballot);
  }

  static final class Ballot {
    long term;
    int leaderId;
  }

  static final class Memory {
    final AtomicLong currentTerm = new AtomicLong(1);
    Integer votedFor;
    Mode mode = Mode.BACKUP;
  }

  private final Memory memory = new Memory();
  private final Set<Integer> voters = new HashSet<>();
  private final int id;
  private final List<Integer> members;
  private final Transport transport;
  private final long timeoutMillis;

  Server(int id, List<Integer> members, Transport transport, Path data, long timeoutMillis) {
    this.id = id;
    this.members = members;
    this.transport = transport;
    this.timeoutMillis = timeoutMillis;
  }

  @Override
  public void run() {
    try {
      Thread.sleep(timeoutMillis);
    } catch (InterruptedException stopped) {
      return;
    }
    Ballot ballot = new Ballot();
    ballot.leaderId = id;
    memory.votedFor = members.get(0);
    if (id != memory.votedFor) {
      transport.send(memory.votedFor, ballot);
    }
  }

  synchronized void onBallot(Ballot ballot) {
    voters.add(ballot.leaderId);
    if (2 * (voters.size() + 1) > members.size()) {
      memory.mode = Mode.PRIMARY;
    }
  }
}
