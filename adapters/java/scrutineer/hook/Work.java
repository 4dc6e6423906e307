package scrutineer.hook;

import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import java.util.function.BooleanSupplier;
import scrutineer.program.Place;
import scrutineer.sched.Scheduler;
import scrutineer.step.Ending;
import scrutineer.step.Trail;

/**
 * Watches the methods that only a leader may run. A deposed leader may rightly still be inside one,
 * so only an entry is judged.
 */
public final class Work {
  /** Each name is that of a class, a dot, and a method. */
  public static final Set<String> NAMES = new HashSet<>();

  private static BooleanSupplier isStandby;

  /** No test of the role can have passed before the entries of this step. */
  private static boolean wasStandby;

  private Work() {}

  public static void beginStep(BooleanSupplier test) {
    isStandby = test;
    wasStandby = !NAMES.isEmpty() && Scheduler.preempted().isEmpty() && test.getAsBoolean();
  }

  /** Each of the methods begins with this call. */
  public static void enter(String method) {
    if (!Scheduler.isInThread()) {
      return;
    }
    Trail.say("enters " + method + "()");
    if (wasStandby && isStandby.getAsBoolean() && depth() == 1) {
      throw Ending.panic("a node that does not lead enters " + method + "()", Place.here());
    }
  }

  private static long depth() {
    return Arrays.stream(new Throwable().getStackTrace())
        .filter(one -> NAMES.contains(one.getClassName() + "." + one.getMethodName()))
        .count();
  }
}
