package scrutineer.sched;

import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import jdk.internal.vm.Continuation;
import scrutineer.clock.Alarms;
import scrutineer.jvm.Internals;
import scrutineer.jvm.Mode;
import scrutineer.step.Ending;

/** Runs the node's threads on one real thread. Each runs until it waits or is preempted. */
public final class Scheduler {
  private static final int TURNS_MAX = 100_000;

  /** This is null while the view, a library's initialiser or the runtime runs. */
  public static Fiber current;

  public static Policy policy;

  private static final List<Fiber> ALL = new ArrayList<>();
  private static final List<Fiber> READY = new ArrayList<>();
  private static final List<Fiber> PREEMPTED = new ArrayList<>();
  private static final Map<Thread, Fiber> OF_THREAD = new IdentityHashMap<>();

  private Scheduler() {}

  public static void restart(Policy newPolicy) {
    policy = newPolicy;
    ALL.clear();
    READY.clear();
    PREEMPTED.clear();
    OF_THREAD.clear();
    Monitors.restart();
    Failures.restart();
  }

  /** Says whether a thread of the node is calling, and not the view or a thread of the JVM. */
  public static boolean isInThread() {
    return current != null && Mode.isOn();
  }

  public static List<Fiber> all() {
    return ALL;
  }

  public static List<Fiber> preempted() {
    return PREEMPTED;
  }

  /** Returns null if the thread has not started, has ended, or is an idle thread of a pool. */
  public static Fiber fiberOf(Thread thread) {
    return OF_THREAD.get(thread);
  }

  public static Fiber spawn(Thread thread, String name, Runnable body) {
    Fiber fiber = new Fiber(thread, name, body);
    fiber.client = current == null ? 0 : current.client;
    ALL.add(fiber);
    READY.add(fiber);
    OF_THREAD.put(thread, fiber);
    return fiber;
  }

  /** Starts a thread that the user's code has not made. */
  public static Fiber spawn(String name, Runnable body) {
    Fiber fiber = spawn(new Thread(null, null, name, 0, false), name, body);
    fiber.isOfEvent = current == null;
    return fiber;
  }

  static boolean hasReady() {
    return !READY.isEmpty();
  }

  static int readyCount() {
    return READY.size();
  }

  static void makeReady(Fiber fiber) {
    fiber.status = Fiber.Status.READY;
    READY.add(fiber);
  }

  /** Ends a fiber. If it has not returned, it never runs again. */
  public static void end(Fiber fiber) {
    fiber.status = Fiber.Status.ENDED;
    ALL.remove(fiber);
    READY.remove(fiber);
    PREEMPTED.remove(fiber);
    OF_THREAD.remove(fiber.thread, fiber);
    fiber.atEnd.forEach(Runnable::run);
  }

  /** Runs the ready threads until none is left. */
  public static void settle() {
    Loops.beginEvent();
    if (!READY.isEmpty()) {
      runReady();
      Loops.endLongRests();
      runReady();
    }
  }

  private static void runReady() {
    for (int turns = 0; !READY.isEmpty() && !Ending.isOver(); turns++) {
      if (turns == TURNS_MAX) {
        Ending.refuse(
            "the node never comes to rest, since its threads keep waking each other, such as "
                + READY.getFirst()
                + "; let that loop sleep");
        return;
      }
      Fiber next = READY.remove(policy.next(READY));
      if (!next.isOfEvent && policy.delays(next)) {
        hold(next);
      } else {
        run(next);
      }
    }
  }

  private static void run(Fiber fiber) {
    fiber.frames = null;
    fiber.isOfEvent = false;
    Loops.beginTurn();
    Preemptions.beginTurn();
    current = fiber;
    Mode.become(fiber.thread, true);
    try {
      fiber.stack.run();
    } finally {
      Mode.become(Mode.carrier(), false);
      current = null;
    }
    Monitors.endTurn();
  }

  static void hold(Fiber fiber) {
    fiber.status = Fiber.Status.PREEMPTED;
    PREEMPTED.add(fiber);
  }

  public static void resume(Fiber fiber) {
    PREEMPTED.remove(fiber);
    fiber.isOfEvent = true;
    makeReady(fiber);
  }

  /** Lets the running thread wait until something wakes it, or the time has passed. */
  public static void await(Fiber.Status status, long nanoseconds) {
    Fiber me = current;
    if (me == null) {
      throw Ending.refuse("the view or a static initialiser waits", "only the node's threads can");
    }
    Sleep sleep = nanoseconds < Alarms.FOREVER ? new Sleep(me, nanoseconds) : null;
    if (sleep != null) {
      Alarms.add(sleep);
    }
    me.status = status;
    me.hasPolled = false;
    me.hasJustCalled = false;
    if (!Continuation.yield(Fiber.SCOPE)) {
      throw Ending.refuse(
          "a thread waits below native code", "replace that method with Sim.replace");
    }
    if (sleep != null) {
      Alarms.remove(sleep);
    }
  }

  /** Runs the user's code outside any thread of the node. It cannot wait, and locks let it pass. */
  public static <T> T outside(Callable<T> work) {
    Outside visit = new Outside();
    try {
      return work.call();
    } catch (Exception failure) {
      throw Internals.rethrow(failure);
    } finally {
      visit.leave();
    }
  }

  /** This does the same as {@link Scheduler#outside}, from its construction to {@link #leave}. */
  public static final class Outside {
    private final Fiber fiber = current;
    private final Thread thread = Thread.currentThread();
    private final boolean wasOn = Mode.isOn();
    private final boolean hadTouched = Preemptions.hasTouched;

    public Outside() {
      current = null;
      Mode.poseAs(Mode.carrier(), true);
    }

    public void leave() {
      current = fiber;
      Preemptions.hasTouched = hadTouched;
      Mode.poseAs(thread, wasOn);
    }
  }
}
