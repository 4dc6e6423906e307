import java.util.List;
import java.util.Timer;
import java.util.TimerTask;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/** Grants one vote in each term, to the first request that has a higher term than its own. */
class Node {
  /** A call blocks, as on a socket. It returns false after a failure, or after its timeout. */
  interface Transport {
    boolean call(String peer, String method, int term, int timeoutMs);
  }

  final List<String> peers;
  final Transport transport;
  final String beats;
  final String loop;
  volatile boolean isDone;
  volatile boolean leads;
  int rounds;
  String role;
  int term;
  int votes;
  long deadline;

  Node(List<String> peers, Transport transport, int term, String beats, String loop) {
    this.beats = beats;
    this.loop = loop;
    this.peers = peers;
    this.transport = transport;
    become("follower", term);
  }

  void start() {
    if (beats.equals("timer")) {
      // A frozen peer holds a round up for 200 ms, and yet a round begins every 200 ms.
      new Timer()
          .schedule(
              new TimerTask() {
                @Override
                public void run() {
                  sendHeartbeats().forEach(CompletableFuture::join);
                }
              },
              200,
              200);
    } else {
      every(100, this::sendHeartbeats);
    }
    every(50, this::campaign);
    if (loop.equals("message")) {
      every(100, () -> peers.forEach(peer -> ask(peer, "ping", 0)));
    }
  }

  static void every(int milliseconds, Runnable task) {
    Executors.newSingleThreadScheduledExecutor()
        .scheduleWithFixedDelay(task, milliseconds, milliseconds, TimeUnit.MILLISECONDS);
  }

  List<CompletableFuture<Boolean>> sendHeartbeats() {
    if (loop.equals("unlocked") && leads) {
      while (!isDone) {} // unlocked
    }
    while (loop.equals("office") && leads) {}
    int own;
    synchronized (this) {
      if (!role.equals("leader")) {
        return List.of();
      }
      isDone |= loop.equals("flag");
      own = term;
    }
    return peers.stream().map(peer -> ask(peer, "heartbeat", own)).toList();
  }

  /** Calls to one frozen peer soon hold all threads of the common pool. */
  CompletableFuture<Boolean> ask(String peer, String method, int own) {
    int timeoutMs = beats.equals("timer") || !loop.equals("none") ? 200 : 5000;
    Supplier<Boolean> call = () -> transport.call(peer, method, own, timeoutMs);
    return beats.equals("common")
        ? CompletableFuture.supplyAsync(call)
        : CompletableFuture.supplyAsync(call, task -> new Thread(task).start());
  }

  synchronized void campaign() {
    if (!role.equals("leader") && System.nanoTime() - deadline > 0) {
      become("candidate", term + 1);
      int own = term;
      peers.forEach(peer -> ask(peer, "vote", own).thenAccept(isGranted -> count(own, isGranted)));
    }
  }

  synchronized void count(int ofTerm, boolean isGranted) {
    if (isGranted
        && role.equals("candidate")
        && term == ofTerm
        && 2 * (++votes + 1) > peers.size() + 1) {
      become("leader", term);
      takeOffice();
    }
  }

  /** Runs under the lock. */
  void takeOffice() {
    isDone = false;
    switch (loop) {
      case "locked" -> {
        while (votes < peers.size()) {} // locked
      }
      case "sleeping" -> {
        while (votes < peers.size()) {
          LockSupport.parkNanos(20_000_000); // sleeping
        }
      }
      case "counting" -> {
        while (votes < peers.size()) {
          rounds++; // counting
        }
      }
      case "flag", "thread", "message" -> {
        if (loop.equals("thread")) {
          CompletableFuture.delayedExecutor(30, TimeUnit.MILLISECONDS).execute(this::finish);
        }
        while (!isDone) {} // flag
      }
      case "clock" -> {
        long end = System.currentTimeMillis() + 30;
        while (System.currentTimeMillis() < end) {}
      }
      case "work" -> {
        for (rounds = 0; rounds < 200_000; rounds++) {}
      }
      case "idle" -> {
        if (++rounds == 1) {
          new Thread(
                  () -> {
                    while (!isDone) {}
                  })
              .start();
        }
      }
      default -> {}
    }
  }

  void finish() {
    isDone = true;
  }

  /** Needs no lock. */
  public boolean ping(int unused) {
    finish();
    return true;
  }

  public synchronized boolean vote(int ofTerm) {
    boolean isNew = ofTerm > term;
    if (isNew) {
      become("follower", ofTerm);
    }
    return isNew;
  }

  public synchronized boolean heartbeat(int ofTerm) {
    if (ofTerm >= term) {
      become("follower", ofTerm);
    }
    return true;
  }

  void become(String newRole, int newTerm) {
    role = newRole;
    leads = role.equals("leader");
    term = newTerm;
    votes = 0;
    deadline =
        System.nanoTime()
            + ThreadLocalRandom.current().nextInt(260, beats.equals("timer") ? 360 : 600)
                * 1_000_000L;
  }
}
