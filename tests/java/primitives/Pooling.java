import java.util.List;
import java.util.Timer;
import java.util.TimerTask;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/** Uses executors, timers and futures. */
final class Pooling {
  private static final TimeUnit MS = TimeUnit.MILLISECONDS;
  private static final long LONG = 20_000;

  private Pooling() {}

  static void run() throws Exception {
    limits();
    for (ExecutorService pool :
        List.of(
            Executors.newSingleThreadExecutor(),
            Executors.newCachedThreadPool(),
            Executors.newScheduledThreadPool(2),
            Executors.newVirtualThreadPerTaskExecutor())) {
      tasks(pool);
    }
    identity();
    schedules();
    timer();
    stages();
  }

  /** One task runs, one queues, one gets the second thread, and the fourth is rejected. */
  private static void limits() throws Exception {
    AtomicInteger before = new AtomicInteger();
    AtomicInteger after = new AtomicInteger();
    CountDownLatch gate = new CountDownLatch(1);
    Semaphore begun = new Semaphore(0);
    ThreadPoolExecutor pool =
        new ThreadPoolExecutor(1, 2, 1, TimeUnit.MINUTES, new ArrayBlockingQueue<>(1)) {
          @Override
          protected void beforeExecute(Thread thread, Runnable task) {
            before.incrementAndGet();
            begun.release();
          }

          @Override
          protected void afterExecute(Runnable task, Throwable failure) {
            after.incrementAndGet();
          }
        };
    for (int i = 0; i < 4; i++) {
      Primitives.attempt(() -> pool.submit(() -> gate.await(LONG, MS)).isDone());
    }
    begun.acquire(2);
    Primitives.see(pool.getActiveCount(), pool.getQueue().size(), before, after);
    pool.setRejectedExecutionHandler(new ThreadPoolExecutor.CallerRunsPolicy());
    Thread me = Thread.currentThread();
    Primitives.see(pool.submit(() -> Thread.currentThread() == me).get());
    pool.shutdown();
    Primitives.see(pool.isShutdown(), pool.awaitTermination(10, MS));
    gate.countDown();
    Primitives.see(pool.awaitTermination(LONG, MS), before, after);
  }

  private static void tasks(ExecutorService pool) throws Exception {
    Primitives.attempt(() -> pool.submit(() -> 1 / Integer.parseInt("0")).get());
    Primitives.see(pool.invokeAll(List.<Callable<Integer>>of(() -> 1, () -> 2)).getLast().get());
    Primitives.see(pool.invokeAny(List.<Callable<Integer>>of(() -> 3)));
    Semaphore progress = new Semaphore(0);
    Runnable sleeps =
        () -> {
          progress.release();
          Primitives.attempt(() -> new CountDownLatch(1).await(LONG, MS));
          progress.release();
        };
    Future<?> slow = pool.submit(sleeps);
    progress.acquire();
    Primitives.attempt(() -> slow.get(5, MS));
    boolean isCancelled = slow.cancel(true);
    progress.acquire();
    Primitives.see(isCancelled);
    Primitives.attempt(slow::get);
    pool.execute(sleeps);
    progress.acquire();
    Primitives.see(pool.shutdownNow().size(), pool.awaitTermination(LONG, MS));
    Primitives.attempt(() -> pool.submit(() -> 4));
  }

  private static void identity() throws Exception {
    ThreadLocal<String> local = new ThreadLocal<>();
    try (ExecutorService pool =
        Executors.newSingleThreadExecutor(task -> new Thread(task, "own"))) {
      Thread first = pool.submit(Thread::currentThread).get();
      pool.submit(() -> local.set("kept")).get();
      Primitives.see(
          first.getName(),
          first.isAlive(),
          pool.submit(Thread::currentThread).get() == first,
          pool.submit(local::get).get());
    }
  }

  private static void schedules() throws Exception {
    ScheduledExecutorService pool = Executors.newScheduledThreadPool(1);
    ScheduledFuture<?> never = pool.schedule(() -> Primitives.see("cancelled"), LONG, MS);
    pool.schedule(() -> Primitives.see("second"), 200, MS);
    pool.schedule(() -> Primitives.see("first"), 0, MS).get();
    boolean isFar = never.getDelay(MS) > LONG / 2;
    boolean isCancelled = never.cancel(false);
    pool.schedule(() -> Primitives.see("third", isFar, isCancelled), 220, MS).get();
    AtomicInteger runs = new AtomicInteger();
    Primitives.attempt(
        () ->
            pool.scheduleAtFixedRate(() -> Math.floorDiv(1, 3 - runs.incrementAndGet()), 1, 5, MS)
                .get());
    ScheduledFuture<?> periodic = pool.scheduleWithFixedDelay(() -> {}, 5, 5, MS);
    ScheduledFuture<String> delayed = pool.schedule(() -> "after the shutdown", 100, MS);
    pool.shutdown();
    Primitives.see(runs, delayed.get(), periodic.isCancelled(), pool.awaitTermination(LONG, MS));
  }

  private static void timer() throws Exception {
    Timer timer = new Timer();
    CountDownLatch rounds = new CountDownLatch(3);
    TimerTask task =
        new TimerTask() {
          @Override
          public void run() {
            if (rounds.getCount() == 1) {
              Primitives.see(cancel(), cancel());
            }
            rounds.countDown();
          }
        };
    timer.schedule(task, 5, 5);
    rounds.await();
    Callable<String> again =
        () -> {
          timer.schedule(task, 5);
          return "scheduled";
        };
    Primitives.attempt(again);
    timer.cancel();
    Primitives.attempt(again);
  }

  private static void stages() {
    Primitives.attempt(
        CompletableFuture.supplyAsync(() -> "a").thenApplyAsync(text -> text + "b")::get);
    Primitives.attempt(
        CompletableFuture.supplyAsync(() -> Integer.parseInt("x")).thenApply(n -> n + 1)::join);
    Primitives.attempt(
        CompletableFuture.supplyAsync(() -> Integer.parseInt("y")).exceptionally(failure -> -1)
            ::get);
    Primitives.attempt(
        CompletableFuture.supplyAsync(() -> Integer.parseInt("z"))
                .exceptionallyCompose(failure -> CompletableFuture.completedFuture(-2))
            ::get);
    Primitives.attempt(new CompletableFuture<>().orTimeout(5, MS)::get);
    Primitives.attempt(new CompletableFuture<>().completeOnTimeout("late", 5, MS)::get);
    Primitives.attempt(
        CompletableFuture.supplyAsync(() -> "delayed", CompletableFuture.delayedExecutor(5, MS))
            ::get);
    Primitives.attempt(() -> new CompletableFuture<>().get(5, MS));
    Primitives.see(IntStream.range(0, 100).parallel().sum());
  }
}
