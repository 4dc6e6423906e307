package scrutineer.hook;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import scrutineer.program.Declarations;
import scrutineer.program.Place;
import scrutineer.sched.Fiber;
import scrutineer.sched.Scheduler;
import scrutineer.step.Ending;
import scrutineer.step.Trail;

/**
 * Watches the methods that only a leader may run. Beside a store, a node leads while a thread is
 * inside one. Among peers, a deposed leader may rightly still be inside, so only an entry is
 * judged.
 */
public final class Work {
  /** Each name is that of a class, a dot, and a method. */
  public static final Set<String> NAMES = new HashSet<>();

  /** A thread is listed once for each call that it is in. */
  private static final List<Fiber> INSIDE = new ArrayList<>();

  private static BooleanSupplier isStandby;

  /** No test of the role can have passed before the entries of this step. */
  private static boolean wasStandby;

  private static boolean hasEntered;

  private Work() {}

  public static void restart() {
    INSIDE.clear();
  }

  public static void beginStep(BooleanSupplier test) {
    isStandby = test;
    hasEntered = false;
    boolean judgesEntries = !NAMES.isEmpty() && Declarations.store == null;
    wasStandby = judgesEntries && Scheduler.preempted().isEmpty() && test.getAsBoolean();
  }

  /** A call that has begun and ended in this step counts too. */
  public static boolean isUnderWay() {
    return hasEntered || !INSIDE.isEmpty();
  }

  /** Lets a simulation see a leader that does not do its work. */
  public static void report(Map<String, Object> answer) {
    if (hasEntered) {
      answer.put("enters_work", true);
    }
    if (!INSIDE.isEmpty()) {
      answer.put("works", true);
    }
  }

  /** Each of the methods begins with this call. */
  public static void enter(String method) {
    if (!Scheduler.isInThread()) {
      return;
    }
    boolean isOutermost = !INSIDE.contains(Scheduler.current);
    INSIDE.add(Scheduler.current);
    hasEntered = true;
    Trail.say("enters " + method + "()");
    if (wasStandby && isOutermost && isStandby.getAsBoolean()) {
      throw Ending.panic("a node that does not lead enters " + method + "()", Place.here());
    }
    Hooks.wrote();
  }

  /** Each of the methods ends with this call, also if it throws. */
  public static void leave() {
    INSIDE.remove(Scheduler.current);
    Hooks.wrote();
  }
}
