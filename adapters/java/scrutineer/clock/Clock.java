package scrutineer.clock;

/** Has the node's time. {@code System.nanoTime} counts from 1970 too, so one test finds both. */
public final class Clock {
  public static final long MILLISECOND = 1_000_000;
  public static final long SECOND = 1000 * MILLISECOND;

  /** In a search, each timeout lets this much time pass. Longer timers never fire. */
  public static final long JUMP = 3600 * SECOND;

  /** No program has this odd number as a constant. */
  public static final long START = 1_800_000_123_457L * MILLISECOND;

  private static final long MARGIN = 48 * JUMP;

  /** The cluster starts at this moment. A store's clock begins at a whole second. */
  public static long origin = START;

  public static long now = START;

  /** If true, timers take their real time and random numbers are random, as in a simulation. */
  public static boolean isReal;

  private Clock() {}

  public static void restart() {
    now = origin;
    isReal = false;
  }

  /** Returns the moment that a number means in s, ms, µs or ns, or 0 if it is not a timestamp. */
  public static long momentOf(long number) {
    if (number < (START - MARGIN) / SECOND) {
      return 0;
    }
    for (long unit = SECOND; unit > 0; unit /= 1000) {
      if (number > (START - MARGIN) / unit && number < (now + MARGIN) / unit) {
        return number * unit + START % unit;
      }
    }
    return 0;
  }
}
