package scrutineer.sched;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import jdk.internal.vm.Continuation;
import scrutineer.choice.Choice;
import scrutineer.jvm.Mode;
import scrutineer.program.Place;
import scrutineer.step.Ending;
import scrutineer.step.Trail;

/**
 * Stops a thread before a lock, a send or another operation, while the node goes on.
 *
 * <p>Properties read the view while the thread stands. Between {@code term = 2} and {@code role =
 * FOLLOWER} they would see a false leader of term 2. So a thread that has changed the view is not
 * stopped until it has waited, or has freed the lock under which it began that change.
 */
public final class Preemptions {
  /** These classes call the user's code while they hold a real monitor, which blocks the JVM. */
  private static final List<String> SYNCHRONIZED_CLASSES =
      List.of(
          "java.util.concurrent.ConcurrentHashMap",
          "java.util.concurrent.CopyOnWrite",
          "java.io.PrintStream",
          "java.util.Collections$Synchronized",
          "java.util.Hashtable",
          "java.util.Vector");

  /** This returns the view, or null if it cannot be read. */
  public static Supplier<Object> viewReader;

  /** This runs when a thread has freed the lock under which it has changed the view. */
  public static Runnable afterChange;

  /** No thread is preempted while this is above 0, as in a static initialiser. */
  public static int bans;

  /**
   * The running thread has used data that others may change. Until then, stopping it would only
   * repeat a run in which it wakes later. The rewritten code sets this field directly.
   */
  public static boolean hasTouched;

  /** The view was like this when the running thread last had no change under way. */
  private static Object steadyView;

  /** For each lock that the thread has taken in this turn: was the view steady then? */
  private static final Deque<Boolean> LOCKS = new ArrayDeque<>();

  private Preemptions() {}

  static void beginTurn() {
    if (Scheduler.policy.mayPreempt()) {
      steadyView = viewReader.get();
      LOCKS.clear();
    }
    hasTouched = false;
  }

  public static void afterLock() {
    if (Scheduler.policy.mayPreempt()) {
      LOCKS.push(isSteady());
    }
  }

  public static void afterUnlock() {
    if (Scheduler.policy.mayPreempt() && (LOCKS.isEmpty() || LOCKS.pop())) {
      Object before = steadyView;
      steadyView = viewReader.get();
      if (!Objects.equals(before, steadyView)) {
        afterChange.run();
      }
    }
  }

  private static boolean isSteady() {
    return steadyView != null && steadyView.equals(viewReader.get());
  }

  /** Offers a preemption of the running thread. */
  public static void offer(String site) {
    Fiber me = Scheduler.current;
    me.site = site;
    Loops.poll();
    boolean matters = hasTouched && bans == 0;
    hasTouched = true;
    if (matters && Scheduler.policy.wantsToStop(me, site) && mayStop(site)) {
      if (Trail.isOn) {
        Trail.explain(me + " is preempted" + Place.suffix(Place.here()));
      }
      Scheduler.policy.noteStop(me);
      Scheduler.hold(me);
      if (!Continuation.yield(Fiber.SCOPE)) {
        throw Ending.refuse("a thread is preempted below native code", "set max_preemptions=0");
      }
    }
  }

  private static boolean mayStop(String site) {
    if (!isSteady()) {
      Choice.HALF_DONE.meet(site);
      return false;
    } else if (Mode.off(Preemptions::isInsideJdk)) {
      Choice.PLAIN_ACCESS.meet(site);
      return false;
    }
    return true;
  }

  /** Says whether the JVM holds something for this thread that the scheduler does not see. */
  private static boolean isInsideJdk() {
    for (StackTraceElement frame : new Throwable().getStackTrace()) {
      if (frame.getClassName().equals(Fiber.class.getName())) {
        break;
      } else if (isSynchronized(frame.getClassName())
          || frame.isNativeMethod()
          || frame.getMethodName().equals("<clinit>")) {
        return true;
      }
    }
    return Monitors.holdsAny(object -> isSynchronized(object.getClass().getName()));
  }

  private static boolean isSynchronized(String className) {
    return SYNCHRONIZED_CLASSES.stream().anyMatch(className::startsWith);
  }
}
