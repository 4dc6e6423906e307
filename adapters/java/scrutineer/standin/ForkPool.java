package scrutineer.standin;

import java.lang.invoke.MethodHandle;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinTask;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Predicate;
import scrutineer.choice.Choice;
import scrutineer.clock.Clock;
import scrutineer.jvm.Internals;
import scrutineer.jvm.Slot;
import scrutineer.sched.Fiber;
import scrutineer.sched.Preemptions;
import scrutineer.sched.Scheduler;

/**
 * Supplies the workers and the queues of one ForkJoinPool.
 *
 * <p>The pool has as many threads as its parallelism. It knows nothing of a thread that sleeps, or
 * that waits for a socket or a lock. Futures, conditions and joins announce their waits, and the
 * pool then adds a spare thread, but only if too few others are left that it believes to be
 * running.
 */
final class ForkPool {
  private static final Slot CONFIG = Slot.of(ForkJoinPool.class, "config");
  private static final Slot SATURATE = Slot.of(ForkJoinPool.class, "saturate");
  private static final MethodHandle EXECUTE = Internals.handle(ForkJoinTask.class, "doExec");

  // The field config has these two limits at these bits.
  private static final int SPARES_MAX_SHIFT = 32;
  private static final int RUNNING_MIN_SHIFT = 48;

  /** The owner is the worker that has forked the task, or null for a task from outside. */
  record Entry(ForkJoinTask<?> task, Worker owner) {}

  final ForkJoinPool pool;
  final transient int firstParallelism;
  final transient CountDownLatch termination = new CountDownLatch(1);
  transient boolean isShutdown;
  transient boolean isStopped;

  private final transient List<Entry> waiting = new ArrayList<>();
  private final transient List<Worker> busy = new ArrayList<>();
  private transient int spares;

  /** A worker ends when the queues are empty, since a state should not depend on the idle ones. */
  final class Worker implements Runnable {
    private transient Fiber fiber;
    private ForkJoinTask<?> first;
    private boolean hasAnnouncedWait;

    @Override
    public void run() {
      ForkJoinTask<?> task = first;
      first = null;
      for (; task != null; task = takeNext(this)) {
        execute(task);
        if (!waiting.isEmpty()) {
          Thread.interrupted();
          Preemptions.afterUnlock();
          Preemptions.offer("the next task of a pool");
        }
      }
    }
  }

  ForkPool(ForkJoinPool pool) {
    this.pool = pool;
    firstParallelism = pool.getParallelism();
  }

  static void execute(ForkJoinTask<?> task) {
    try {
      EXECUTE.invokeExact(task);
    } catch (Throwable failure) {
      throw Internals.rethrow(failure);
    }
  }

  /**
   * A search gives the common pool the cores of a large machine. Its queue would otherwise grow
   * with each heartbeat while calls are open, and no search would end.
   */
  private boolean isBounded() {
    return Clock.isReal || pool != ForkJoinPool.commonPool();
  }

  private int running() {
    return (int) busy.stream().filter(one -> !one.hasAnnouncedWait).count();
  }

  private boolean hasAllThreadsBusy() {
    return isBounded() && busy.size() >= pool.getParallelism() + spares;
  }

  boolean isFull() {
    return hasAllThreadsBusy() || isBounded() && running() >= pool.getParallelism();
  }

  /** Returns null if the fiber does not work for this pool. */
  Worker workerOf(Fiber fiber) {
    return busy.stream().filter(one -> one.fiber == fiber).findAny().orElse(null);
  }

  void submit(ForkJoinTask<?> task, Worker owner) {
    if (isShutdown && owner == null) {
      throw new RejectedExecutionException();
    }
    if (!isBounded() && busy.size() >= pool.getParallelism()) {
      Choice.COMMON_POOL.meetHere();
    }
    enqueue(new Entry(task, owner));
  }

  void enqueue(Entry entry) {
    if (isStopped) {
      entry.task.cancel(true);
    } else {
      waiting.add(entry);
      startWorkers();
    }
  }

  /** Gives the waiting tasks to the free threads, and says whether there were both. */
  boolean startWorkers() {
    int before = busy.size();
    while (!waiting.isEmpty() && !isFull()) {
      Worker worker = new Worker();
      worker.first = waiting.removeFirst().task;
      Thread thread = ForkJoinPool.defaultForkJoinWorkerThreadFactory.newThread(pool);
      Threads.markAlive(thread);
      worker.fiber = Scheduler.spawn(thread, Tasks.nameOf(worker.first), worker);
      worker.fiber.atEnd.add(() -> release(worker));
      busy.add(worker);
    }
    return busy.size() > before;
  }

  private void release(Worker worker) {
    busy.remove(worker);
    waiting.replaceAll(one -> one.owner == worker ? new Entry(one.task, null) : one);
    if (isTerminated()) {
      Scheduler.spawn("the end of a pool", termination::countDown);
    }
  }

  /** A worker takes the tasks that it has forked, usually the newest first, and then the oldest. */
  private ForkJoinTask<?> takeNext(Worker worker) {
    ForkJoinTask<?> own = take(one -> one.owner == worker, !pool.getAsyncMode());
    return own != null ? own : take(one -> true, false);
  }

  /** Removes a matching task from the queues. Returns null if there is none. */
  ForkJoinTask<?> take(Predicate<Entry> matches, boolean takesNewest) {
    for (int i = 0; i < waiting.size(); i++) {
      int index = takesNewest ? waiting.size() - 1 - i : i;
      if (matches.test(waiting.get(index))) {
        return waiting.remove(index).task;
      }
    }
    return null;
  }

  /** Notes that the running worker will wait. Returns false if the pool goes on counting it. */
  boolean announceWait() {
    long config = (Long) CONFIG.get(pool);
    if (hasAllThreadsBusy() && running() <= (short) (config >>> RUNNING_MIN_SHIFT)) {
      if (spares < (short) (config >>> SPARES_MAX_SHIFT)) {
        spares++;
      } else if (maySaturate()) {
        return false;
      } else {
        throw new RejectedExecutionException("the pool has no spare thread left");
      }
    }
    workerOf(Scheduler.current).hasAnnouncedWait = true;
    startWorkers();
    return true;
  }

  @SuppressWarnings("unchecked")
  private boolean maySaturate() {
    Predicate<ForkJoinPool> test = (Predicate<ForkJoinPool>) SATURATE.get(pool);
    return test != null && test.test(pool);
  }

  void endWait() {
    workerOf(Scheduler.current).hasAnnouncedWait = false;
  }

  void shutDown(boolean stops) {
    isShutdown = true;
    if (stops && !isStopped) {
      isStopped = true;
      while (!waiting.isEmpty()) {
        waiting.removeFirst().task.cancel(true);
      }
      List.copyOf(busy).forEach(one -> one.fiber.thread.interrupt());
    }
    if (isTerminated()) {
      termination.countDown();
    }
  }

  boolean isTerminated() {
    return isShutdown && busy.isEmpty() && waiting.isEmpty();
  }

  /** Returns what a state has of the pool, as if the absent fibers had ended. */
  Object parts(List<Fiber> absent) {
    if (!isBounded()) {
      return null;
    }
    return Arrays.asList(
        pool.getParallelism(),
        spares,
        busy.stream().filter(one -> !absent.contains(one.fiber)).count(),
        busy.size() - running(),
        waiting,
        isShutdown,
        isStopped,
        termination);
  }
}
