package scrutineer.standin;

import java.util.ArrayList;
import java.util.List;
import java.util.Timer;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinTask;
import java.util.concurrent.ThreadPoolExecutor;
import scrutineer.jvm.Patch;
import scrutineer.sched.Fiber;
import scrutineer.sched.Scheduler;
import scrutineer.step.Ending;

/** Runs the tasks of executors in fibers. */
public final class Pools {
  private static final List<Pool> ALL = new ArrayList<>();

  private Pools() {}

  public static void restart() {
    ALL.clear();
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
    ThreadPoolExecutor executor =
        owner instanceof ThreadPoolExecutor given ? given : Timers.executorOf((Timer) owner);
    return of(executor).parts(absent);
  }

  /** Says whether this fiber's wait would hold up the next task of its pool. */
  public static boolean isHoldingUp(Fiber fiber) {
    return ALL.stream().anyMatch(one -> one.has(fiber) && one.isFull());
  }

  /** Starts the tasks that wait for no reason, and says whether there were any. */
  public static boolean startIdleWork() {
    boolean hasAny = false;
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

  /** Each task of a ForkJoinPool gets a thread, as on a machine with many cores. */
  @Patch.Instead("java.util.concurrent.ForkJoinTask.fork")
  public static ForkJoinTask<?> fork(ForkJoinTask<?> task) {
    if (Threads.mayBegin("gives a pool a task")) {
      Scheduler.spawn(Tasks.nameOf(task), task::quietlyInvoke);
    }
    return task;
  }

  @Patch.Instead("java.util.concurrent.ForkJoinPool.externalSubmit")
  public static ForkJoinTask<?> submit(ForkJoinPool pool, ForkJoinTask<?> task) {
    if (pool != ForkJoinPool.commonPool() && (pool.getParallelism() == 1 || pool.isShutdown())) {
      unsupported();
    }
    return fork(task);
  }

  @Patch.Instead("java.util.concurrent.ForkJoinPool.poolSubmit")
  public static ForkJoinTask<?> submit(ForkJoinPool pool, boolean signals, ForkJoinTask<?> task) {
    return submit(pool, task);
  }

  @Patch.Before({
    "java.util.concurrent.ForkJoinPool.awaitTermination",
    "java.util.concurrent.ForkJoinPool.awaitQuiescence",
    "java.util.concurrent.ForkJoinPool.invokeAny"
  })
  public static void unsupported() {
    throw Ending.refuse(
        "the code relies on the size or the end of a ForkJoinPool", "use a pool of Executors");
  }
}
