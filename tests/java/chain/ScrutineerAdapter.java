import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import scrutineer.sim.Sim;

/**
 * A new round interrupts the last round's counter of votes, which takes that for a lost round and
 * starts another. The chain goes on while each woken thread runs before its waker.
 */
class ScrutineerAdapter {
  static Supplier<Boolean> fixed;
  static Supplier<Boolean> resigns;

  record Ask(int term) {}

  record Beat(int term) {}

  final ScheduledExecutorService timers = Executors.newScheduledThreadPool(2);
  volatile String role = "follower";
  volatile int term = Sim.load(0);
  ScheduledFuture<?> timer;
  Thread counter;

  void wakeLater() {
    if (timer != null) {
      timer.cancel(false);
    }
    int delay = role.equals("leader") ? 100 : ThreadLocalRandom.current().nextInt(300, 600);
    timer = timers.schedule(this::wake, delay, TimeUnit.MILLISECONDS);
  }

  synchronized void wake() {
    if (!role.equals("leader")) {
      campaign();
      return;
    }
    Sim.peers().forEach(peer -> Sim.send(peer, new Beat(term)));
    wakeLater();
  }

  synchronized void campaign() {
    if (counter != null) {
      counter.interrupt();
    }
    role = "candidate";
    int round = ++term;
    Sim.store(term);
    Semaphore votes = new Semaphore(0);
    for (String peer : Sim.peers()) {
      Sim.<Boolean>callAsync(peer, new Ask(round))
          .whenComplete(
              (yes, error) -> {
                if (error == null && yes) {
                  votes.release();
                }
              });
    }
    counter = new Thread(() -> count(votes, round));
    counter.start();
    wakeLater();
  }

  void count(Semaphore votes, int round) {
    try {
      votes.acquire(Sim.nodes().size() / 2);
      synchronized (this) {
        if (term != round) {
          return;
        }
        role = "leader";
        wake();
      }
    } catch (InterruptedException lost) {
      if (fixed.get() || term != round || !role.equals("candidate")) {
        return;
      }
      synchronized (this) {
        if (role.equals("candidate")) {
          campaign();
        }
      }
    }
  }

  synchronized void resign() {
    if (role.equals("leader")) {
      role = "follower";
      term = 0;
    }
  }

  /** A node votes only for the first request of a term, so the stored term is its vote. */
  synchronized Object receive(String sender, Object message) {
    int theirs = message instanceof Ask ask ? ask.term : ((Beat) message).term;
    if (theirs < term || (theirs == term && message instanceof Ask)) {
      return false;
    }
    role = "follower";
    term = theirs;
    Sim.store(term);
    wakeLater();
    return true;
  }

  public static void main(String[] arguments) {
    fixed = Sim.setting("fixed", false, "only the timer starts a new round");
    resigns = Sim.setting("resigns", false, "an operator may call resign, which forgets the term");
    var fails = Sim.setting("stop_fails", false, "an operator may call stop, which throws");
    Sim.main(
        "restart-chain",
        () -> {
          var node = new ScrutineerAdapter();
          Sim.onMessage(node::receive);
          if (resigns.get()) {
            Sim.operation("resign", node::resign);
          }
          if (fails.get()) {
            Sim.operation(
                "stop",
                () -> {
                  throw new IllegalStateException("the log is closed");
                });
          }
          node.wakeLater();
          return () -> Sim.object("role", node.role, "term", node.term);
        });
  }
}
