package scrutineer.hook;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Locale;
import scrutineer.jvm.Mode;
import scrutineer.program.Declarations;
import scrutineer.sched.Scheduler;
import scrutineer.statics.LibraryStatics;
import scrutineer.step.Trail;

/** Takes the place of loggers, which have their own threads, locks and files. */
public final class Logs {
  private static final Deque<Scheduler.Outside> SETUPS = new ArrayDeque<>();

  private Logs() {}

  /** Only a trace shows a line. The first text among the arguments is its pattern. */
  public static void log(String level, Object[] arguments) {
    if (!Trail.isOn || !Scheduler.isInThread()) {
      return;
    }
    // The details of a store's client would hide its errors, and the lines of the user.
    String named = level.startsWith("log") ? String.valueOf(arguments[0]) : level;
    if (Declarations.store != null && named.matches("(?i)trace|debug|fine.*|config")) {
      return;
    }
    StringBuilder line = new StringBuilder(level.toUpperCase(Locale.ROOT));
    for (Object argument : arguments) {
      for (Object one : argument instanceof Object[] more ? more : new Object[] {argument}) {
        int gap = line.indexOf("{}");
        String text = textOf(one);
        if (gap < 0) {
          line.append(' ').append(text);
        } else {
          line.replace(gap, gap + 2, text);
        }
      }
    }
    System.out.println(line);
  }

  /** A search skips these calls of toString, so they must not preempt, draw or fail. */
  private static String textOf(Object value) {
    try {
      return Scheduler.outside(() -> String.valueOf(value));
    } catch (RuntimeException failure) {
      return "?";
    }
  }

  /** The first logger reads its settings and opens its files, which belong to no node. */
  public static void beginSetup() {
    if (Mode.isOn()) {
      SETUPS.push(new Scheduler.Outside());
      LibraryStatics.loggersInSetup++;
    }
  }

  public static void endSetup() {
    if (Mode.isOn()) {
      LibraryStatics.loggersInSetup--;
      SETUPS.pop().leave();
    }
  }
}
