package scrutineer.standin;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.CountedCompleter;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinTask;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import scrutineer.jvm.Internals;
import scrutineer.jvm.Patch;
import scrutineer.jvm.Slot;
import scrutineer.program.Place;
import scrutineer.sched.Fiber;
import scrutineer.sched.Scheduler;
import scrutineer.step.Ending;

/** Hands the JDK's work on each ForkJoinPool to its {@link ForkPool}. */
public final class ForkPools {
  // These are bits of the JDK's runState, and a result of its tryCompensate.
  private static final long STOP = 1;
  private static final long TERMINATED = 1 << 3;
  private static final int UNCOMPENSATE = 1 << 16;

  private static final Slot PARALLELISM = Slot.of(ForkJoinPool.class, "parallelism");

  /** No thread outside the pool runs a task of this class while it joins. */
  private static final Class<?> INTERRUPTIBLE =
      Internals.type("java.util.concurrent.ForkJoinTask$InterruptibleTask");

  private static final List<ForkPool> ALL = new ArrayList<>();

  private ForkPools() {}

  static void restart() {
    ALL.forEach(one -> PARALLELISM.set(one.pool, one.firstParallelism));
    ALL.clear();
  }

  static ForkPool of(ForkJoinPool pool) {
    for (ForkPool one : ALL) {
      if (one.pool == pool) {
        return one;
      }
    }
    ALL.add(new ForkPool(pool));
    // A real process reads this once, at its first use of the pool.
    int wanted = Integer.getInteger(ForkJoinPool.class.getName() + ".common.parallelism", 0);
    if (wanted > 0 && pool == ForkJoinPool.commonPool()) {
      PARALLELISM.set(pool, wanted);
    }
    return ALL.getLast();
  }

  static boolean isHoldingUp(Fiber fiber) {
    return ALL.stream().anyMatch(one -> one.workerOf(fiber) != null && one.isFull());
  }

  static boolean startIdleWork() {
    return ALL.stream().anyMatch(one -> Scheduler.outside(one::startWorkers));
  }

  /** A pool may outlive the node, whose restart must then undo the change. */
  @Patch.Before("java.util.concurrent.ForkJoinPool.setParallelism")
  public static void remember(ForkJoinPool pool) {
    of(pool);
  }

  @Patch.Instead("java.util.concurrent.ForkJoinTask.fork")
  public static ForkJoinTask<?> fork(ForkJoinTask<?> task) {
    ForkJoinPool own = ForkJoinTask.getPool();
    return submit(own != null ? own : ForkJoinPool.commonPool(), true, task);
  }

  @Patch.Instead("java.util.concurrent.ForkJoinPool.externalSubmit")
  public static ForkJoinTask<?> submit(ForkJoinPool pool, ForkJoinTask<?> task) {
    if (Threads.mayBegin("gives a pool a task")) {
      of(pool).submit(task, null);
    }
    return task;
  }

  @Patch.Instead("java.util.concurrent.ForkJoinPool.poolSubmit")
  public static ForkJoinTask<?> submit(ForkJoinPool pool, boolean signals, ForkJoinTask<?> task) {
    if (Threads.mayBegin("gives a pool a task")) {
      of(pool).submit(task, of(pool).workerOf(Scheduler.current));
    }
    return task;
  }

  /** A worker runs a forked task that it joins. Another thread runs one that it has submitted. */
  @Patch.Instead("java.util.concurrent.ForkJoinPool.helpJoin")
  public static int join(ForkJoinPool pool, ForkJoinTask<?> task, Object queue, boolean isWorker) {
    if (isWorker || !INTERRUPTIBLE.isInstance(task)) {
      help(pool, one -> one.task() == task && isWorker == (one.owner() != null), task::isDone);
    }
    return beforeJoin(pool, task, isWorker);
  }

  /** A thread that waits for a parallel stream works on its parts. */
  @Patch.Instead("java.util.concurrent.ForkJoinPool.helpComplete")
  public static int complete(
      ForkJoinPool pool, ForkJoinTask<?> whole, Object queue, boolean isWorker) {
    help(pool, one -> isPartOf(whole, one.task()), whole::isDone);
    return beforeJoin(pool, whole, isWorker);
  }

  private static boolean isPartOf(ForkJoinTask<?> whole, ForkJoinTask<?> task) {
    return task == whole
        || task instanceof CountedCompleter<?> part && isPartOf(whole, part.getCompleter());
  }

  /** A worker that waits for a CompletableFuture runs the stages that it has submitted itself. */
  @Patch.Instead("java.util.concurrent.ForkJoinPool.helpAsyncBlocker")
  public static void runOwnStages(Executor executor, ForkJoinPool.ManagedBlocker blocker) {
    ForkPool pool = of((ForkJoinPool) executor);
    ForkPool.Worker me = pool.workerOf(Scheduler.current);
    while (!blocker.isReleasable()
        && !isReadOfSocket()
        && pool.take(one -> one.owner() == me && isStage(one.task()), false)
            instanceof ForkJoinTask<?> stage) {
      ForkPool.execute(stage);
    }
  }

  private static boolean isStage(ForkJoinTask<?> task) {
    return task instanceof CompletableFuture.AsynchronousCompletionTask;
  }

  private static void help(
      ForkJoinPool pool, Predicate<ForkPool.Entry> matches, BooleanSupplier isDone) {
    while (!isDone.getAsBoolean() && of(pool).take(matches, true) instanceof ForkJoinTask<?> task) {
      ForkPool.execute(task);
    }
  }

  /** With a result that is not negative, the JDK goes on to wait if the task is not done. */
  private static int beforeJoin(ForkJoinPool pool, ForkJoinTask<?> task, boolean isWorker) {
    return isWorker && !task.isDone() ? announceWait(pool, 0) : 0;
  }

  @Patch.Instead("java.util.concurrent.ForkJoinPool.tryCompensate")
  public static int announceWait(ForkJoinPool pool, long counts) {
    return !isReadOfSocket() && of(pool).announceWait() ? UNCOMPENSATE : 0;
  }

  /** An adapter that waits for the future of its call plays a transport that blocks. */
  private static boolean isReadOfSocket() {
    return Scheduler.current.hasJustCalled
        && Place.allOf(new Throwable().getStackTrace()).stream()
            .limit(1)
            .anyMatch(Place::isInAdapter);
  }

  /** The JDK calls this only to count a worker again after its wait. */
  @Patch.Instead("java.util.concurrent.ForkJoinPool.getAndAddCtl")
  public static long endWait(ForkJoinPool pool, long change) {
    of(pool).endWait();
    return 0;
  }

  @Patch.Instead("java.util.concurrent.ForkJoinPool.tryTerminate")
  public static long terminate(ForkJoinPool pool, boolean stops, boolean shutsDown) {
    ForkPool own = of(pool);
    if (shutsDown) {
      own.shutDown(stops);
    }
    return own.isTerminated() ? STOP | TERMINATED : own.isStopped ? STOP : 0;
  }

  @Patch.Instead("java.util.concurrent.ForkJoinPool.isShutdown")
  public static boolean isShutdown(ForkJoinPool pool) {
    return of(pool).isShutdown;
  }

  @Patch.Instead("java.util.concurrent.ForkJoinPool.terminationSignal")
  public static CountDownLatch termination(ForkJoinPool pool) {
    return of(pool).termination;
  }

  @Patch.Before({
    "java.util.concurrent.ForkJoinPool.helpQuiescePool",
    "java.util.concurrent.ForkJoinPool.invokeAny"
  })
  public static void unsupported() {
    throw Ending.refuse(
        "the code waits until a ForkJoinPool is idle, or for any of its tasks",
        "use another pool of Executors");
  }
}
