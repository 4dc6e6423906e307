package scrutineer.sched;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import scrutineer.choice.Choice;
import scrutineer.clock.Alarms;
import scrutineer.jvm.Internals;
import scrutineer.jvm.Patch;

/** Implements {@code synchronized}, {@code wait} and {@code notify}. */
public final class Monitors {
  /** A monitor exists only while a thread holds it or waits for it. */
  public static final class Monitor {
    public final Object object;
    private Fiber owner;
    private int depth;
    private final List<Fiber> entering = new ArrayList<>(0);
    private final List<Fiber> waiting = new ArrayList<>(0);

    private Monitor(Object object) {
      this.object = object;
    }
  }

  private static final List<Monitor> ALL = new ArrayList<>();
  private static final Map<Fiber, Object> BEHIND_JDK = new LinkedHashMap<>();

  private Monitors() {}

  static void restart() {
    ALL.clear();
    BEHIND_JDK.clear();
  }

  public static List<Monitor> all() {
    return ALL;
  }

  private static Monitor find(Object object) {
    for (Monitor one : ALL) {
      if (one.object == object) {
        return one;
      }
    }
    return null;
  }

  /** Returns the thread that holds the object's monitor, or null. */
  public static Fiber ownerOf(Object object) {
    Monitor monitor = find(object);
    return monitor == null ? null : monitor.owner;
  }

  static boolean holdsAny(Predicate<Object> matches) {
    return ALL.stream().anyMatch(one -> one.owner == Scheduler.current && matches.test(one.object));
  }

  public static void enter(Object object, String site) {
    if (ownerOf(Objects.requireNonNull(object)) != Scheduler.current) {
      Preemptions.offer(site);
    }
    acquire(object, 1);
    Preemptions.afterLock();
  }

  /** The JDK's synchronized collections share their monitors with the user's code. */
  @Patch.Entering(in = "java.util.Collections$Synchronized*")
  public static void awaitFree(Object object) {
    Fiber me = Scheduler.current;
    while (me != null && ownerOf(object) != null && ownerOf(object) != me) {
      find(object).entering.add(me);
      me.wantedLock = object;
      Scheduler.await(Fiber.Status.BLOCKED, Alarms.FOREVER);
      me.wantedLock = null;
    }
  }

  /**
   * A thread may wait for a socket inside a monitor of the JDK, as in a BufferedReader. A second
   * thread would then block the one real thread for ever, so it waits here instead.
   */
  @Patch.Entering(
      in = {"java.io.BufferedReader", "sun.nio.ch.SelectorImpl", "sun.nio.cs.StreamDecoder"})
  public static void awaitFreeInJdk(Object object) {
    while (Scheduler.current != null && Internals.isLockedByOther(object)) {
      BEHIND_JDK.put(Scheduler.current, object);
      Scheduler.await(Fiber.Status.BLOCKED, Alarms.FOREVER);
      BEHIND_JDK.remove(Scheduler.current);
    }
  }

  static void endTurn() {
    BEHIND_JDK.forEach(
        (fiber, object) -> {
          if (!Internals.isLockedByOther(object)) {
            fiber.wake();
          }
        });
  }

  private static void acquire(Object object, int depth) {
    awaitFree(object);
    Monitor monitor = find(object);
    if (monitor == null) {
      monitor = new Monitor(object);
      ALL.add(monitor);
    }
    monitor.owner = Scheduler.current;
    monitor.depth += depth;
  }

  public static void exit(Object object) {
    release(owned(object), 1);
    Preemptions.afterUnlock();
  }

  /** Java lets any waiter enter next. So all of them wake, and the scheduler picks one. */
  private static void release(Monitor monitor, int depth) {
    monitor.depth -= depth;
    if (monitor.depth == 0) {
      monitor.owner = null;
      monitor.entering.forEach(Fiber::wake);
      monitor.entering.clear();
      if (monitor.waiting.isEmpty()) {
        ALL.remove(monitor);
      }
    }
  }

  private static Monitor owned(Object object) {
    Monitor monitor = find(Objects.requireNonNull(object));
    if (monitor == null || monitor.owner != Scheduler.current) {
      throw new IllegalMonitorStateException("current thread is not owner");
    }
    return monitor;
  }

  public static void await(Object object, long nanoseconds) throws InterruptedException {
    Monitor monitor = owned(object);
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    Choice.SPURIOUS_WAKEUP.meetHere();
    int depth = monitor.depth;
    monitor.waiting.add(Scheduler.current);
    release(monitor, depth);
    Scheduler.await(Fiber.Status.WAITING, nanoseconds);
    acquire(object, depth);
    // A notification must not get lost, so a notified thread keeps its interrupt for later.
    if (monitor.waiting.remove(Scheduler.current) && Thread.interrupted()) {
      throw new InterruptedException();
    }
  }

  public static void wakeOne(Object object) {
    List<Fiber> waiting = owned(object).waiting;
    if (!waiting.isEmpty()) {
      waiting.remove(Scheduler.policy.choose(Choice.NOTIFIED_WAITER, waiting.size())).wake();
    }
  }

  public static void wakeAll(Object object) {
    List<Fiber> waiting = owned(object).waiting;
    waiting.forEach(Fiber::wake);
    waiting.clear();
  }
}
