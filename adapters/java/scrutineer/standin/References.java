package scrutineer.standin;

import java.lang.ref.Cleaner;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import scrutineer.clock.Alarms;
import scrutineer.jvm.Mode;
import scrutineer.jvm.Patch;
import scrutineer.program.Declarations;

/** Keeps the garbage collector from deciding anything in a run. */
public final class References {
  private References() {}

  /** A thread that waits for a dead object never gets one. */
  @Patch.Instead("java.lang.ref.ReferenceQueue.remove")
  public static Object awaitReference(Object queue) throws InterruptedException {
    return awaitReference(queue, 0);
  }

  @Patch.Instead("java.lang.ref.ReferenceQueue.remove")
  public static Object awaitReference(Object queue, long milliseconds) throws InterruptedException {
    Threads.waitFor(
        milliseconds == 0 ? Alarms.FOREVER : TimeUnit.MILLISECONDS.toNanos(milliseconds));
    return null;
  }

  /**
   * The JVM's thread would run a library's action at any time, even for a node that has crashed.
   */
  @Patch.Instead("java.lang.ref.Cleaner.register")
  public static Cleaner.Cleanable register(Cleaner cleaner, Object object, Runnable action) {
    if (Declarations.store == null || action.getClass().getClassLoader() == null) {
      return Mode.off(() -> cleaner.register(object, action));
    }
    AtomicBoolean hasRun = new AtomicBoolean();
    return () -> {
      if (!hasRun.getAndSet(true)) {
        action.run();
      }
    };
  }
}
