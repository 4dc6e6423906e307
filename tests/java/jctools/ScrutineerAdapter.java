import java.util.Queue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jctools.queues.atomic.MpscGrowableAtomicArrayQueue;
import scrutineer.sim.Sim;

/** The consumer of the inbox spins inside JCTools while a producer is preempted there. */
class ScrutineerAdapter {
  record Ask(int term) {}

  record Yes(int term) {}

  record Beat(int term) {}

  record Letter(String sender, Object body) {}

  final Queue<Letter> inbox = new MpscGrowableAtomicArrayQueue<>(16, 1024);
  final Semaphore bell = new Semaphore(0);
  String role = "follower";
  int term = Sim.load(0);

  /** A node votes only for the first request of a term, so the stored term is its vote. */
  void enter(String newRole, int newTerm) {
    role = newRole;
    term = newTerm;
    Sim.store(term);
  }

  /**
   * Returns whether the election timer starts anew. Three nodes need one vote besides their own.
   */
  boolean handle(Letter letter) {
    switch (letter.body) {
      case Ask ask when ask.term > term -> {
        enter("follower", ask.term);
        Sim.send(letter.sender, new Yes(term));
      }
      case Beat beat when beat.term >= term -> enter("follower", beat.term);
      case Yes yes when yes.term == term && role.equals("candidate") -> role = "leader";
      default -> {
        return false;
      }
    }
    return true;
  }

  long due() {
    return System.currentTimeMillis()
        + (role.equals("leader") ? 100 : ThreadLocalRandom.current().nextInt(300, 600));
  }

  void loop() {
    try {
      for (long due = due(); ; ) {
        bell.tryAcquire(Math.max(0, due - System.currentTimeMillis()), TimeUnit.MILLISECONDS);
        for (Letter letter; (letter = inbox.poll()) != null; ) {
          if (handle(letter)) {
            due = due();
          }
        }
        if (System.currentTimeMillis() < due) {
          continue;
        }
        if (!role.equals("leader")) {
          enter("candidate", term + 1);
        }
        for (String peer : Sim.peers()) {
          Sim.send(peer, role.equals("leader") ? new Beat(term) : new Ask(term));
        }
        due = due();
      }
    } catch (InterruptedException stopped) {
      // The node ends.
    }
  }

  public static void main(String[] arguments) {
    Sim.main(
        "spin-in-a-library",
        () -> {
          var node = new ScrutineerAdapter();
          Sim.onMessage(
              (sender, body) -> {
                node.inbox.offer(new Letter(sender, body));
                node.bell.release();
                return null;
              });
          new Thread(node::loop).start();
          return () -> Sim.object("role", node.role, "term", node.term);
        });
  }
}
