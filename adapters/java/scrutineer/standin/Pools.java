package scrutineer.standin;

import java.util.ArrayList;
import java.util.List;
import java.util.Timer;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ThreadPoolExecutor;
import scrutineer.jvm.Patch;
import scrutineer.sched.Fiber;
import scrutineer.sched.Scheduler;

/** Runs the tasks of executors in fibers. */
public final class Pools {
  private static final List<Pool> ALL = new ArrayList<>();

  private Pools() {}

  public static void restart() {
    ALL.clear();
    ForkPools.restart();
    Timers.restart();
  }

  static Pool of(ThreadPoolExecutor executor) {
    for (Pool one : ALL) {
      if (one.executor == executor) {
        return one;
      }
    }
    ALL.add(new Pool(executor));
    return ALL.getLast();
  }

  /** Returns what a state has of an executor or a Timer, as if the absent fibers had ended. */
  public static Object partsOf(Object owner, List<Fiber> absent) {
    if (owner instanceof ForkJoinPool pool) {
      return ForkPools.of(pool).parts(absent);
    }
    ThreadPoolExecutor executor =
        owner instanceof ThreadPoolExecutor given ? given : Timers.executorOf((Timer) owner);
    return of(executor).parts(absent);
  }

  /** Says whether this fiber's wait would hold up the next task of its pool. */
  public static boolean isHoldingUp(Fiber fiber) {
    return ALL.stream().anyMatch(one -> one.has(fiber) && one.isFull())
        || ForkPools.isHoldingUp(fiber);
  }

  /** Starts the tasks that wait for no reason, and says whether there were any. */
  public static boolean startIdleWork() {
    boolean hasAny = ForkPools.startIdleWork() | Timers.startTimeout();
    for (int i = 0; i < ALL.size(); i++) {
      Pool pool = ALL.get(i);
      hasAny |= pool.hasIdleWork() && Scheduler.outside(() -> pool.addWorker(null, false));
    }
    return hasAny;
  }

  @Patch.Instead("java.util.concurrent.ThreadPoolExecutor.addWorker")
  public static boolean addWorker(ThreadPoolExecutor executor, Runnable task, boolean isCore) {
    if (task != null && !Threads.mayBegin("gives a pool a task")) {
      return true;
    }
    return Scheduler.isInThread() && of(executor).addWorker(task, isCore);
  }

  @Patch.Instead("java.util.concurrent.ThreadPoolExecutor.interruptWorkers")
  public static void interruptWorkers(ThreadPoolExecutor executor) {
    of(executor).interruptAll();
  }

  @Patch.Instead({
    "java.util.concurrent.ThreadPoolExecutor.getActiveCount",
    "java.util.concurrent.ThreadPoolExecutor.getPoolSize"
  })
  public static int busyCount(ThreadPoolExecutor executor) {
    return of(executor).busyCount();
  }
}
