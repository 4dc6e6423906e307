package scrutineer.standin;

import java.lang.invoke.MethodHandle;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicInteger;
import scrutineer.choice.Choice;
import scrutineer.jvm.Internals;
import scrutineer.jvm.Slot;
import scrutineer.sched.Fiber;
import scrutineer.sched.Preemptions;
import scrutineer.sched.Scheduler;
import scrutineer.state.ThreadParts;

/**
 * Supplies the workers of one ThreadPoolExecutor. The JDK's own code still queues, rejects and
 * shuts down. But it sees only the busy workers, since a state should not depend on the idle ones.
 */
final class Pool {
  /** The low bits of the executor's field ctl count its workers, and the high bits its phase. */
  private static final int COUNT_MASK = (1 << 29) - 1;

  private static final int STOP = 1 << 29;
  private static final int THREADS_OF_ENDLESS_POOL = 1000;
  private static final Slot CONTROL = Slot.of(ThreadPoolExecutor.class, "ctl");
  private static final MethodHandle BEFORE =
      Internals.handle(ThreadPoolExecutor.class, "beforeExecute", Thread.class, Runnable.class);
  private static final MethodHandle AFTER =
      Internals.handle(ThreadPoolExecutor.class, "afterExecute", Runnable.class, Throwable.class);
  private static final MethodHandle TERMINATE =
      Internals.handle(ThreadPoolExecutor.class, "tryTerminate");

  final ThreadPoolExecutor executor;

  /** A scheduled pool keeps all tasks in its queue. The timers of these have fired. */
  final transient Deque<Runnable> due = new ArrayDeque<>(2);

  private final transient AtomicInteger control;
  private final transient List<Worker> idle = new ArrayList<>(2);
  private final transient List<Fiber> busy = new ArrayList<>(2);

  /** A worker keeps its thread, and so its thread locals, from one task to the next. */
  private final class Worker implements Runnable {
    private transient Thread thread;
    private Runnable first;

    @Override
    public void run() {
      Runnable task = first;
      first = null;
      for (; task != null; task = poll()) {
        runTask(task);
      }
    }
  }

  Pool(ThreadPoolExecutor executor) {
    this.executor = executor;
    control = (AtomicInteger) CONTROL.get(executor);
  }

  private int size() {
    boolean grows = executor.getQueue().remainingCapacity() < Integer.MAX_VALUE;
    return grows ? executor.getMaximumPoolSize() : Math.max(1, executor.getCorePoolSize());
  }

  int busyCount() {
    return busy.size();
  }

  boolean isFull() {
    return busy.size() >= Math.max(1, executor.getCorePoolSize()) && !isEndless();
  }

  private boolean isEndless() {
    return executor.getQueue() instanceof SynchronousQueue && size() > THREADS_OF_ENDLESS_POOL;
  }

  boolean has(Fiber fiber) {
    return busy.contains(fiber);
  }

  /** Implements the executor's addWorker. Without a task, it takes one from the queue. */
  boolean addWorker(Runnable given, boolean isCore) {
    int limit = isCore ? executor.getCorePoolSize() : executor.getMaximumPoolSize();
    if (busy.size() >= limit || control.get() >= STOP || given != null && executor.isShutdown()) {
      return false;
    }
    Runnable task = given != null ? given : poll();
    if (task == null) {
      return false;
    }
    Worker worker = takeWorker();
    worker.first = task;
    control.incrementAndGet();
    Fiber fiber = Scheduler.spawn(worker.thread, Tasks.nameOf(task), new Start(worker));
    busy.add(fiber);
    fiber.atEnd.add(() -> release(fiber, worker));
    return true;
  }

  /** The factory's thread may wrap the worker, so the fiber runs the thread. */
  private record Start(Worker worker) implements Runnable {
    @Override
    public void run() {
      worker.thread.run();
    }
  }

  /** Threads without thread locals are all alike. Any other idle thread may get the task. */
  private Worker takeWorker() {
    List<Worker> marked = withLocals();
    boolean mayBeBlank = marked.size() + busy.size() < size();
    int index = Scheduler.policy.choose(Choice.POOL_THREAD, marked.size() + (mayBeBlank ? 1 : 0));
    Worker worker = index < marked.size() ? marked.reversed().get(index) : null;
    for (Worker one : idle) {
      worker = worker == null && !marked.contains(one) ? one : worker;
    }
    if (worker != null) {
      idle.remove(worker);
      return worker;
    }
    Worker fresh = new Worker();
    fresh.thread = executor.getThreadFactory().newThread(fresh);
    Threads.markAlive(fresh.thread);
    return fresh;
  }

  private List<Worker> withLocals() {
    List<Worker> all = new ArrayList<>(idle);
    all.removeIf(one -> !ThreadParts.hasLocals(one.thread));
    return all;
  }

  private void release(Fiber fiber, Worker worker) {
    busy.remove(fiber);
    idle.add(worker);
    control.decrementAndGet();
    if (executor.isShutdown()) {
      Scheduler.spawn("the end of a pool", this::terminate);
    }
  }

  private void terminate() {
    try {
      TERMINATE.invokeExact(executor);
    } catch (Throwable failure) {
      throw Internals.rethrow(failure);
    }
  }

  private Runnable poll() {
    if (control.get() >= STOP) {
      return null;
    } else if (!(executor instanceof ScheduledThreadPoolExecutor)) {
      return executor.getQueue().poll();
    }
    while (!due.isEmpty() && !executor.getQueue().remove(due.getFirst())) {
      due.removeFirst(); // It was cancelled.
    }
    return due.poll();
  }

  /** Says whether a task waits although a thread is free, as after a worker has died. */
  boolean hasIdleWork() {
    return !(executor instanceof ScheduledThreadPoolExecutor ? due : executor.getQueue()).isEmpty()
        && busy.size() < Math.max(1, executor.getCorePoolSize())
        && control.get() < STOP;
  }

  private void runTask(Runnable task) {
    if (control.get() < STOP) {
      Thread.interrupted();
    }
    Preemptions.hasTouched |= task instanceof Future; // From now on, a cancel comes too late.
    try {
      BEFORE.invokeExact(executor, Thread.currentThread(), task);
      try {
        task.run();
      } catch (Throwable failure) {
        AFTER.invokeExact(executor, task, failure);
        throw failure;
      }
      AFTER.invokeExact(executor, task, (Throwable) null);
    } catch (Throwable failure) {
      throw Internals.rethrow(failure);
    }
    if (!(executor instanceof ScheduledThreadPoolExecutor ? due : executor.getQueue()).isEmpty()) {
      Preemptions.afterUnlock();
      Preemptions.offer("the next task of a pool");
    }
  }

  void interruptAll() {
    List.copyOf(busy).forEach(fiber -> fiber.thread.interrupt());
  }

  /** Returns what a state has of the pool, as if the absent fibers had ended. */
  Object parts(List<Fiber> absent) {
    boolean isScheduled = executor instanceof ScheduledThreadPoolExecutor;
    return Arrays.asList(
        control.get() & ~COUNT_MASK,
        size(),
        isEndless() ? 0 : busy.stream().filter(one -> !absent.contains(one)).count(),
        (isScheduled ? due : executor.getQueue()).toArray(),
        withLocals().stream().map(one -> one.thread).toList());
  }
}
