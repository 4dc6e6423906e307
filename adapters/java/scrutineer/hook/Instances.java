package scrutineer.hook;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import scrutineer.sched.Scheduler;

/**
 * Keeps the latest object of some classes, so that a view can read what the code's main has made.
 */
public final class Instances {
  /** The constructors of these classes end with a call of {@link #note}. */
  public static final Set<String> NAMES = new HashSet<>();

  private static final Map<String, AtomicReference<Object>> LATEST = new HashMap<>();

  private Instances() {}

  public static void restart() {
    LATEST.clear();
  }

  public static void note(Object made, String className) {
    if (Scheduler.isInThread() && LATEST.containsKey(className)) {
      LATEST.get(className).set(made);
    }
  }

  public static AtomicReference<Object> watch(Class<?> type) {
    return LATEST.computeIfAbsent(type.getName(), _ -> new AtomicReference<>());
  }
}
