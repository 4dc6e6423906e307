package scrutineer.standin;

import java.time.Instant;
import scrutineer.clock.Clock;
import scrutineer.jvm.Patch;
import scrutineer.sched.Loops;
import scrutineer.statics.LibraryStatics;

/** Lets the JDK read the node's clock. */
public final class Times {
  private Times() {}

  @Patch.Call(
      to = "java.lang.System.nanoTime",
      in = {"java.util.concurrent.", "java.util.Random", "sun.nio.ch."})
  public static long nanoTime() {
    Loops.hasReadClock = true;
    // Netty counts from a time that it reads once, in whichever run first uses it.
    return LibraryStatics.initialising() == null ? Clock.now : Clock.origin;
  }

  @Patch.Call(
      to = "java.lang.System.currentTimeMillis",
      in = {
        "java.net.SocksSocketImpl",
        "java.util.concurrent.locks.",
        "java.util.Date",
        "java.util.GregorianCalendar",
        "java.util.Timer",
        "java.time.Clock$SystemClock",
        "java.time.Clock$SystemInstantSource",
        "sun.util.locale.provider.CalendarProviderImpl"
      })
  public static long currentTimeMillis() {
    return nanoTime() / Clock.MILLISECOND;
  }

  @Patch.Instead("java.time.Clock.currentInstant")
  public static Instant currentInstant() {
    Threads.poll();
    return Instant.ofEpochSecond(0, nanoTime());
  }
}
