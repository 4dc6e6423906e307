package scrutineer.standin;

import java.lang.invoke.MethodHandle;
import java.lang.reflect.Constructor;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import scrutineer.clock.Alarms;
import scrutineer.clock.Clock;
import scrutineer.jvm.Internals;
import scrutineer.jvm.Mode;
import scrutineer.jvm.Patch;
import scrutineer.jvm.Slot;
import scrutineer.sched.Fiber;
import scrutineer.sched.Loops;
import scrutineer.sched.Scheduler;
import scrutineer.state.ThreadParts;
import scrutineer.statics.LibraryStatics;
import scrutineer.step.Ending;

/**
 * Runs each thread as a fiber. Locks, latches, queues and futures stay the JDK's own, because they
 * all wait in LockSupport.
 */
public final class Threads {
  // These are values of the JDK's threadStatus.
  private static final int RUNNABLE = 5;
  private static final int TERMINATED = 2;

  /** The JVM's own threads have lower ids. */
  private static final long FIRST_ID = 30;

  private static final Class<?> HOLDER_TYPE = Internals.type("java.lang.Thread$FieldHolder");
  private static final Slot HOLDER = Slot.of(Thread.class, "holder");
  private static final Slot STATUS = Slot.of(HOLDER_TYPE, "threadStatus");
  private static final MethodHandle START = Internals.handle(Thread.class, "start0");

  private static final Constructor<?> NEW_VIRTUAL =
      ThreadParts.VIRTUAL.getDeclaredConstructors()[0];

  static {
    NEW_VIRTUAL.setAccessible(true);
  }

  private static final Map<Thread, Long> IDS = new IdentityHashMap<>();

  private Threads() {}

  public static void restart() {
    IDS.clear();
  }

  /**
   * Each start counts its threads anew, as a new process does. The JVM's own id depends on earlier
   * runs, and would hide that a thread of another node has the same one.
   */
  public static long idOf(Thread thread) {
    if (!Clock.isReal || !Mode.isOn() || thread == Mode.carrier()) {
      return thread.threadId();
    }
    return IDS.computeIfAbsent(thread, _ -> FIRST_ID + IDS.size());
  }

  /** Refuses work that no node would own, unless the adapter or a logger has no need for it. */
  static boolean mayBegin(String what) {
    if (Scheduler.isInThread()) {
      return true;
    } else if (LibraryStatics.isInLeftOutInitialiser()) {
      return false;
    }
    Class<?> type = LibraryStatics.initialising();
    throw type == null
        ? Ending.refuse("the view or the adapter's main " + what, "do that in the start of a node")
        : Ending.refuse(
            "the static initialiser of " + type.getName() + ", which runs only once, " + what,
            "if no node needs that, name the class in Sim.leaveOut");
  }

  static void markAlive(Thread thread) {
    STATUS.set(HOLDER.get(thread), RUNNABLE);
  }

  @Patch.Call(to = "java.lang.Thread.start0", in = "java.lang.Thread")
  public static void start(Thread thread) throws Throwable {
    String type = thread.getClass().getName();
    if (type.startsWith("jdk.internal.")) { // The JDK's cleaners belong to no node.
      START.invokeExact(thread);
    } else if (!type.equals("java.util.TimerThread") && mayBegin("starts a thread")) {
      Object task = ThreadParts.taskOf(thread);
      makeJoinable(Scheduler.spawn(thread, Tasks.nameOf(task == null ? thread : task), thread));
    }
  }

  static void makeJoinable(Fiber fiber) {
    markAlive(fiber.thread);
    fiber.atEnd.add(
        () -> {
          STATUS.set(HOLDER.get(fiber.thread), TERMINATED);
          fiber.joiners.forEach(Fiber::wake);
        });
  }

  /** The JDK has this class for JVMs without continuations. It starts as any other thread does. */
  @Patch.Instead("java.lang.ThreadBuilders.newVirtualThread")
  public static Thread newVirtualThread(Object scheduler, String name, int flags, Runnable task)
      throws ReflectiveOperationException {
    return (Thread) NEW_VIRTUAL.newInstance(name, flags, task);
  }

  @Patch.Instead("java.lang.Thread.alive")
  public static boolean isAlive(Thread thread) {
    Object holder = HOLDER.get(thread);
    int status = holder == null ? 0 : (Integer) STATUS.get(holder);
    return status != 0 && status != TERMINATED;
  }

  @Patch.Instead("java.lang.Thread.join")
  public static void join(Thread thread, long milliseconds) throws InterruptedException {
    if (milliseconds < 0) {
      throw new IllegalArgumentException("timeout value is negative");
    }
    if (isAlive(thread)) {
      Fiber other = Scheduler.fiberOf(thread);
      if (other != null) {
        other.joiners.add(Scheduler.current);
      }
      try {
        waitFor(milliseconds == 0 ? Alarms.FOREVER : TimeUnit.MILLISECONDS.toNanos(milliseconds));
      } finally {
        if (other != null) {
          other.joiners.remove(Scheduler.current);
        }
      }
    }
  }

  @Patch.Instead("java.lang.Thread.sleepNanos")
  public static void waitFor(long nanoseconds) throws InterruptedException {
    if (nanoseconds == 0) {
      poll();
    } else if (!Thread.currentThread().isInterrupted()) {
      Scheduler.await(Fiber.Status.WAITING, nanoseconds);
    }
    if (Thread.interrupted()) {
      throw new InterruptedException("sleep interrupted");
    }
  }

  @Patch.Call(to = "java.lang.Thread.interrupt0", in = "java.lang.Thread")
  public static void interrupt(Thread thread) {
    Fiber fiber = Scheduler.fiberOf(thread);
    if (fiber != null && fiber.status != Fiber.Status.BLOCKED) {
      fiber.wake();
    }
  }

  @Patch.Instead("java.lang.Thread.yield")
  public static void poll() {
    if (Scheduler.isInThread()) {
      Loops.poll();
    }
  }

  @Patch.Instead("java.util.concurrent.locks.LockSupport.park")
  public static void park() {
    park(null, Alarms.FOREVER);
  }

  @Patch.Instead("java.util.concurrent.locks.LockSupport.park")
  public static void park(Object blocker) {
    park(blocker, Alarms.FOREVER);
  }

  @Patch.Instead("java.util.concurrent.locks.LockSupport.parkNanos")
  public static void park(long nanoseconds) {
    park(null, nanoseconds);
  }

  @Patch.Instead("java.util.concurrent.locks.LockSupport.parkNanos")
  public static void park(Object blocker, long nanoseconds) {
    Fiber me = Scheduler.current;
    if (nanoseconds <= 0 || Thread.currentThread().isInterrupted()) {
      poll();
    } else if (me != null && me.hasPermit) {
      me.hasPermit = false;
    } else {
      Scheduler.await(Fiber.Status.PARKED, nanoseconds);
    }
  }

  @Patch.Instead("java.util.concurrent.locks.LockSupport.parkUntil")
  public static void parkUntil(long deadline) {
    parkUntil(null, deadline);
  }

  @Patch.Instead("java.util.concurrent.locks.LockSupport.parkUntil")
  public static void parkUntil(Object blocker, long deadline) {
    park(blocker, TimeUnit.MILLISECONDS.toNanos(deadline - Clock.now / Clock.MILLISECOND));
  }

  @Patch.Instead("java.util.concurrent.locks.LockSupport.unpark")
  public static void unpark(Thread thread) {
    Fiber fiber = Scheduler.fiberOf(thread);
    if (fiber == null) {
      Internals.UNSAFE.unpark(thread); // It may be a thread of the JVM.
    } else if (fiber.status == Fiber.Status.PARKED) {
      fiber.wake();
    } else {
      fiber.hasPermit = true;
    }
  }
}
