import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;

/**
 * Runs scripts whose results do not depend on the order of threads, on a plain JVM or as a node.
 */
public final class Primitives {
  private static final List<String> SEEN = Collections.synchronizedList(new ArrayList<>());

  private Primitives() {}

  static void see(Object... values) {
    SEEN.add(Arrays.toString(values));
  }

  /** Notes the result, or the exception and its cause. */
  static void attempt(Callable<?> work) {
    try {
      see(work.call());
    } catch (Exception failure) {
      Throwable cause = failure.getCause();
      see(
          failure.getClass().getSimpleName(),
          cause == null ? "" : cause.getClass().getSimpleName());
    }
  }

  static List<String> runAll(boolean hasRealTimers) throws Exception {
    Waiting.run();
    Pooling.run();
    Forking.run();
    Storing.run();
    if (hasRealTimers) {
      see("with real timers");
      Timing.run();
    }
    return SEEN;
  }

  public static void main(String[] arguments) throws Exception {
    runAll(true).forEach(System.out::println);
    System.exit(0);
  }
}
