package scrutineer.statics;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import scrutineer.jvm.Patch;
import scrutineer.sched.Scheduler;
import scrutineer.state.Dump;

/** Keeps the system properties apart between nodes, since code often passes its settings there. */
public final class SystemProperties {
  /** This has the old value of each property that the node has changed. */
  private static final Map<String, Optional<String>> BEFORE = new TreeMap<>();

  private SystemProperties() {}

  @Patch.Before({"java.lang.System.setProperty", "java.lang.System.clearProperty"})
  public static void beforeChange(String name) {
    if (Scheduler.isInThread()) {
      BEFORE.putIfAbsent(name, Optional.ofNullable(System.getProperty(name)));
    }
  }

  @Patch.Before("java.lang.System.getProperty")
  public static void beforeRead(String name) {
    if (name != null && BEFORE.containsKey(name)) {
      LibraryStatics.requireUnread("property " + name);
    }
  }

  public static void restart() {
    BEFORE.forEach(
        (name, old) -> System.getProperties().compute(name, (key, now) -> old.orElse(null)));
    BEFORE.clear();
  }

  public static void addTo(Dump dump) {
    BEFORE.keySet().forEach(name -> dump.add("(property " + name + ")", System.getProperty(name)));
  }
}
