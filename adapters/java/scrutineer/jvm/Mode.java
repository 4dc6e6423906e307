package scrutineer.jvm;

import java.lang.invoke.MethodHandle;
import java.util.concurrent.Callable;

/**
 * Says whether the patches of the JDK apply. They apply only while the user's code runs, so the
 * runtime itself and the JVM's own threads get the real clock, locks and files.
 */
public final class Mode {
  private static Thread patched;
  private static long ownerOfMonitors;

  /** This class is loaded later, since the patches ask for the mode while handles are made. */
  private static final class Carrier {
    static final Thread THREAD = Thread.currentThread();
    static final long ID = Internals.UNSAFE.objectFieldOffset(Thread.class, "tid");
    static final MethodHandle MOUNT =
        Internals.handle(Thread.class, "setCurrentThread", Thread.class);
  }

  private Mode() {}

  public static boolean isOn() {
    return Thread.currentThread() == patched;
  }

  /** Returns the one real thread, on which all threads of a node run. */
  public static Thread carrier() {
    return Carrier.THREAD;
  }

  /**
   * Makes {@code Thread.currentThread()} return this object, as the JDK does for a virtual thread.
   * Thread locals, interrupts and the owners of locks then work by themselves.
   */
  public static void become(Thread thread, boolean isOn) {
    ownerOfMonitors = thread.threadId();
    mount(thread, isOn);
  }

  /**
   * Does the same, but the real monitors that the caller holds stay its own. The JVM knows their
   * owner by the id that the thread had when it became the current one.
   */
  public static void poseAs(Thread thread, boolean isOn) {
    long id = thread.threadId();
    Internals.UNSAFE.putLong(thread, Carrier.ID, ownerOfMonitors);
    mount(thread, isOn);
    Internals.UNSAFE.putLong(thread, Carrier.ID, id);
  }

  private static void mount(Thread thread, boolean isOn) {
    try {
      Carrier.MOUNT.invokeExact(Carrier.THREAD, thread);
    } catch (Throwable failure) {
      throw Internals.rethrow(failure);
    }
    patched = isOn ? thread : null;
  }

  /** Runs code of the runtime without the patches. */
  public static <T> T off(Callable<T> work) {
    boolean wasOn = isOn();
    if (wasOn) {
      patched = null;
    }
    try {
      return work.call();
    } catch (Exception failure) {
      throw Internals.rethrow(failure);
    } finally {
      if (wasOn) {
        patched = Thread.currentThread();
      }
    }
  }
}
