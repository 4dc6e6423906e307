package scrutineer.standin;

import static scrutineer.clock.Clock.MILLISECOND;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Timer;
import java.util.TimerTask;
import java.util.concurrent.Delayed;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinTask;
import java.util.concurrent.Future;
import java.util.concurrent.RunnableScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import scrutineer.clock.Alarm;
import scrutineer.clock.Alarms;
import scrutineer.clock.Clock;
import scrutineer.jvm.Internals;
import scrutineer.jvm.Patch;
import scrutineer.jvm.Slot;
import scrutineer.sched.Failures;
import scrutineer.sched.Fiber;
import scrutineer.sched.Scheduler;
import scrutineer.step.Ending;

/** Gives each scheduled task an alarm. A java.util.Timer runs on a scheduled pool of one thread. */
public final class Timers {
  // These are values of the field state of a TimerTask.
  private static final int SCHEDULED = 1;
  private static final int EXECUTED = 2;

  private static final Class<?> TASK =
      Internals.type("java.util.concurrent.ScheduledThreadPoolExecutor$ScheduledFutureTask");
  private static final Slot TIME = Slot.of(TASK, "time");
  private static final Slot PERIOD = Slot.of(TASK, "period");
  private static final Slot STATE = Slot.of(TimerTask.class, "state");

  /** The task's own field period stays 0, so scheduledExecutionTime returns this field as it is. */
  private static final Slot SCHEDULED_AT = Slot.of(TimerTask.class, "nextExecutionTime");

  private static final Map<Timer, ScheduledThreadPoolExecutor> EXECUTORS = new IdentityHashMap<>();

  /** The JDK has one thread for all timeouts of futures, and for the stages that follow them. */
  private static final Deque<ForkJoinTask<?>> DUE_TIMEOUTS = new ArrayDeque<>();

  private static Fiber lastTimeout;

  private Timers() {}

  static void restart() {
    EXECUTORS.clear();
    DUE_TIMEOUTS.clear();
    lastTimeout = null;
  }

  /** Starts the next due timeout, and says whether it could. A search lets timeouts overlap. */
  static boolean startTimeout() {
    boolean isBusy = Clock.isReal && Scheduler.all().contains(lastTimeout);
    if (DUE_TIMEOUTS.isEmpty() || isBusy) {
      return false;
    }
    ForkJoinTask<?> task = DUE_TIMEOUTS.removeFirst();
    lastTimeout = Scheduler.spawn(Tasks.nameOf(task), task::quietlyInvoke);
    return true;
  }

  /** Without a pool, the task is one of a ForkJoinPool, such as a future's timeout. */
  private static final class TaskAlarm extends Alarm {
    private final Pool pool;
    private final Future<?> task;

    TaskAlarm(Pool pool, Future<?> task, long length) {
      super(Tasks.nameOf(task), length);
      this.pool = pool;
      this.task = task;
    }

    @Override
    public void fire() {
      if (pool != null) {
        pool.due.add((Runnable) task);
      } else if ((Boolean) Slot.of(task.getClass(), "isImmediate").get(task)) {
        DUE_TIMEOUTS.add((ForkJoinTask<?>) task);
        startTimeout();
      } else {
        ForkPools.of((ForkJoinPool) Slot.of(task.getClass(), "pool").get(task))
            .enqueue(new ForkPool.Entry((ForkJoinTask<?>) task, null));
      }
    }

    @Override
    public boolean isCancelled() {
      boolean isOver =
          task.isDone() || Tasks.unwrapped(task) instanceof TimerTask chore && !isScheduled(chore);
      if (isOver && pool != null) {
        pool.executor.getQueue().remove(task); // A long simulation would fill the queue otherwise.
      }
      return isOver || pool != null && !pool.executor.getQueue().contains(task);
    }

    @Override
    public boolean isLike(Alarm other) {
      return other instanceof TaskAlarm alarm
          && pool == alarm.pool
          && Tasks.areAlike(task, alarm.task);
    }

    @Override
    public void drop() {}
  }

  @Patch.Before("java.util.concurrent.ScheduledThreadPoolExecutor.delayedExecute")
  public static void schedule(
      ScheduledThreadPoolExecutor executor, RunnableScheduledFuture<?> task) {
    if (!TASK.isInstance(task)) {
      throw Ending.refuse(
          "a scheduled pool decorates its tasks", "replace decorateTask with Sim.replace");
    } else if (Threads.mayBegin("schedules a task")) {
      long delay = task.getDelay(TimeUnit.NANOSECONDS);
      if (delay <= 0) {
        Pools.of(executor).due.add(task);
      } else if (delay < Alarms.FOREVER) {
        Alarms.add(new TaskAlarm(Pools.of(executor), task, delay));
      }
    }
  }

  /** A Timer knows a run by the time at which it was due, or, with a fixed delay, has begun. */
  @Patch.Before("java.util.concurrent.ScheduledThreadPoolExecutor$ScheduledFutureTask.run")
  public static void noteRun(Object task) {
    if (Tasks.unwrapped(task) instanceof TimerTask chore) {
      boolean countsFromNow = !Clock.isReal || (Long) PERIOD.get(task) < 0;
      SCHEDULED_AT.set(chore, (countsFromNow ? Clock.now : (Long) TIME.get(task)) / MILLISECOND);
    }
  }

  /** After a pause, a fixed rate makes up for each missed run. A search's pause skips them. */
  @Patch.Before("java.util.concurrent.ScheduledThreadPoolExecutor.reExecutePeriodic")
  public static void repeat(ScheduledThreadPoolExecutor executor, RunnableScheduledFuture<?> task) {
    Alarm alarm = new TaskAlarm(Pools.of(executor), task, Math.abs((Long) PERIOD.get(task)));
    // A pool counts a fixed delay from the end of a run, but a Timer from its start.
    if (Tasks.unwrapped(task) instanceof TimerTask chore) {
      TIME.set(task, (Long) SCHEDULED_AT.get(chore) * MILLISECOND + alarm.length);
    }
    if (Clock.isReal && (Long) TIME.get(task) > Clock.now - Clock.JUMP / 2) {
      alarm.due = Math.max(Clock.now, (Long) TIME.get(task));
    } else {
      TIME.set(task, alarm.due);
    }
    Alarms.add(alarm);
  }

  @Patch.Instead("java.util.concurrent.ForkJoinPool.scheduleDelayedTask")
  public static Object delay(ForkJoinPool pool, Object task) {
    if ((Long) Slot.of(task.getClass(), "nextDelay").get(task) != 0) {
      throw Ending.refuse("a ForkJoinPool repeats a task", "use a ScheduledThreadPoolExecutor");
    } else if (Threads.mayBegin("schedules a task")) {
      long length = ((Delayed) task).getDelay(TimeUnit.NANOSECONDS);
      Alarms.add(new TaskAlarm(null, (Future<?>) task, Math.max(0, length)));
    }
    return task;
  }

  /** The JDK counts from its first use, which would not look like a timestamp. */
  @Patch.Instead("java.util.concurrent.DelayScheduler.now")
  public static long now() {
    return Clock.now;
  }

  static ScheduledThreadPoolExecutor executorOf(Timer timer) {
    return EXECUTORS.computeIfAbsent(
        timer,
        unknown -> {
          ScheduledThreadPoolExecutor executor = new ScheduledThreadPoolExecutor(1);
          executor.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
          return executor;
        });
  }

  private static boolean isScheduled(TimerTask task) {
    return (Integer) STATE.get(task) == SCHEDULED;
  }

  private record Chore(Timer timer, TimerTask task, boolean repeats) implements Runnable {
    @Override
    public void run() {
      if (!isScheduled(task) || executorOf(timer).isShutdown()) {
        return;
      } else if (!repeats) {
        STATE.set(task, EXECUTED);
      }
      try {
        task.run();
      } catch (Throwable failure) { // This ends the timer's thread.
        cancel(timer);
        Failures.uncaught(Thread.currentThread(), failure);
      }
    }
  }

  @Patch.Instead("java.util.Timer.sched")
  public static void schedule(Timer timer, TimerTask task, long time, long period) {
    ScheduledThreadPoolExecutor executor = executorOf(timer);
    if (executor.isShutdown()) {
      throw new IllegalStateException("Timer already cancelled.");
    } else if ((Integer) STATE.get(task) != 0) {
      throw new IllegalStateException("Task already scheduled or cancelled");
    }
    STATE.set(task, SCHEDULED);
    Chore chore = new Chore(timer, task, period != 0);
    long delay = time - Times.currentTimeMillis();
    Future<?> future;
    if (period == 0) {
      future = executor.schedule(chore, delay, TimeUnit.MILLISECONDS);
    } else if (period > 0) {
      future = executor.scheduleAtFixedRate(chore, delay, period, TimeUnit.MILLISECONDS);
    } else {
      future = executor.scheduleWithFixedDelay(chore, delay, -period, TimeUnit.MILLISECONDS);
    }
    if (delay < 0) { // A fixed rate also makes up for the runs before now.
      TIME.set(future, time * MILLISECOND);
    }
  }

  @Patch.Instead("java.util.Timer.cancel")
  public static void cancel(Timer timer) {
    executorOf(timer).shutdown();
  }
}
