import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import scrutineer.sim.Sim;

/** This is the election of tests/green/halves. halves_test.py there explains the settings. */
final class Node {
  record Message(String kind, int term, String from) {}

  record Ballot(int term, String vote) {}

  private final String order;
  private final String store;
  private final Object storeLock = new Object();
  private final Object innerLock = new Object();
  private final BlockingQueue<Message> inbox = new LinkedBlockingQueue<>();
  private final BlockingQueue<Ballot> jobs = new LinkedBlockingQueue<>();
  private final BlockingQueue<Integer> results = new LinkedBlockingQueue<>();
  private final Set<String> votes = new TreeSet<>();
  private Ballot saved = Sim.load(new Ballot(0, null));
  private boolean owes;

  String role = "follower";
  int term = saved.term();
  String vote = saved.vote();

  Node(String order, String store) {
    this.order = order;
    this.store = store;
  }

  private int access(Ballot next) {
    synchronized (storeLock) {
      if (store.equals("nested")) {
        synchronized (innerLock) {
          return write(next);
        }
      }
      return write(next);
    }
  }

  private int write(Ballot next) {
    if (next != null) {
      Sim.store(next);
      saved = next;
    }
    return saved.term();
  }

  private void save(String savedVote) throws InterruptedException {
    if (store.equals("worker")) {
      jobs.add(new Ballot(term, savedVote));
      results.take();
    } else {
      access(new Ballot(term, savedVote));
    }
  }

  void work() throws InterruptedException {
    results.add(access(jobs.take()));
  }

  void receive(Message message) {
    if (message.term() >= access(null)) {
      inbox.add(message);
    }
    if (order.equals("acks") && message.kind().equals("ask")) {
      Sim.send(message.from(), new Message("ack", 0, Sim.me()));
    }
  }

  void takeEvent() throws InterruptedException {
    long wait = role.equals("leader") || owes ? 50 : ThreadLocalRandom.current().nextLong(150, 300);
    Message message = inbox.poll(wait, TimeUnit.MILLISECONDS);
    if (message == null) {
      timeout();
    } else {
      handle(message);
    }
  }

  private void broadcast(String kind, int itsTerm) {
    for (String peer : Sim.peers()) {
      Sim.send(peer, new Message(kind, itsTerm, Sim.me()));
    }
  }

  void beat() {
    if (role.equals("leader")) {
      broadcast("heartbeat", term);
    }
  }

  private void stand() {
    role = "candidate";
    term++;
    vote = Sim.me();
    votes.clear();
  }

  private void timeout() throws InterruptedException {
    if (role.equals("leader")) {
      beat();
    } else if (order.equals("tells_first")) {
      broadcast("ask", term + 1);
      stand();
    } else if (order.equals("lazy") && !owes) {
      broadcast("bye", term);
      stand();
      owes = true;
    } else {
      if (!owes) {
        stand();
      }
      owes = false;
      if (!order.equals("unsaved")) {
        save(vote);
      }
      broadcast("ask", term);
    }
  }

  private void begin(int next) {
    term = next;
    vote = null;
    owes = false;
  }

  private void enter(int next) throws InterruptedException {
    switch (order) {
      case "one_lock" -> {
        synchronized (this) {
          begin(next);
          save(null);
          role = "follower";
        }
      }
      case "two_locks" -> {
        synchronized (this) {
          begin(next);
        }
        synchronized (this) {
          role = "follower";
        }
        save(null);
      }
      case "role_first" -> {
        role = "follower";
        begin(next);
        save(null);
      }
      case "vote_last" -> {
        role = "follower";
        term = next;
        save(null);
        vote = null;
      }
      default -> {
        begin(next);
        save(null);
        if (order.equals("sends")) {
          beat();
        } else if (order.equals("sleeps")) {
          Thread.sleep(1);
        }
        role = order.equals("stays") ? role : "follower";
      }
    }
  }

  private void handle(Message message) throws InterruptedException {
    if (message.term() > term) {
      enter(message.term());
    }
    String kind = message.term() < term ? "stale" : message.kind();
    if (kind.equals("heartbeat")) {
      role = "follower";
    } else if (kind.equals("ask") && (vote == null || vote.equals(message.from()))) {
      vote = message.from();
      save(vote);
      Sim.send(vote, new Message("vote", term, Sim.me()));
    } else if (kind.equals("vote") && role.equals("candidate")) {
      votes.add(message.from());
      if (2 * votes.size() + 1 > Sim.peers().size()) {
        role = "leader";
      }
    }
  }
}
