import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinTask;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.IntStream;

/** Finds out how many threads a pool has, and uses the rest of ForkJoinPool. */
final class Forking {
  private static final TimeUnit MS = TimeUnit.MILLISECONDS;
  private static final long LONG = 20_000;

  /** Each way to wait ends once the future is complete. A pool never hears of a latch. */
  static final Function<CompletableFuture<?>, Callable<?>> LATCH =
      gate -> {
        CountDownLatch latch = new CountDownLatch(1);
        gate.thenRun(latch::countDown);
        return () -> latch.await(LONG, MS);
      };

  static final Function<CompletableFuture<?>, Callable<?>> FUTURE = gate -> gate::get;

  static final Function<CompletableFuture<?>, Callable<?>> QUEUE =
      gate -> {
        LinkedBlockingQueue<String> queue = new LinkedBlockingQueue<>();
        gate.thenRun(() -> queue.add("open"));
        return queue::take;
      };

  private Forking() {}

  static void run() throws Exception {
    fill(new ForkJoinPool(1), 1, List.of(LATCH, LATCH));
    fill(Executors.newWorkStealingPool(2), 2, List.of(LATCH, LATCH, LATCH));
    fill(new ForkJoinPool(2), 4, List.of(FUTURE, QUEUE, FUTURE, FUTURE));
    // The pool takes the first thread for a running one, and so adds none for the second.
    fill(new ForkJoinPool(2), 2, List.of(LATCH, FUTURE, FUTURE));
    fill(Executors.newFixedThreadPool(2), 2, List.of(FUTURE, FUTURE, FUTURE));
    fill(Executors.newScheduledThreadPool(2), 2, List.of(FUTURE, FUTURE, FUTURE));
    fill(Executors.newCachedThreadPool(), 3, List.of(LATCH, LATCH, LATCH));
    joins();
    ends();
  }

  /** Sees that the first tasks begin, and that no other does until they end. */
  static void fill(
      ExecutorService pool, int count, List<Function<CompletableFuture<?>, Callable<?>>> waits)
      throws Exception {
    CompletableFuture<String> gate = new CompletableFuture<>();
    Semaphore begun = new Semaphore(0);
    List<Future<?>> tasks = new ArrayList<>();
    List<Boolean> seen = new ArrayList<>();
    for (var wait : waits) {
      Callable<?> rest = wait.apply(gate);
      tasks.add(
          pool.submit(
              () -> {
                begun.release();
                return rest.call();
              }));
      seen.add(begun.tryAcquire(tasks.size() <= count ? LONG : 50, MS));
    }
    gate.complete("open");
    for (Future<?> task : tasks) {
      task.get();
    }
    Primitives.see(seen);
    pool.close();
  }

  private static int fibonacci(int number) {
    if (number < 2) {
      return number;
    }
    ForkJoinTask<Integer> half = ForkJoinTask.adapt(() -> fibonacci(number - 1)).fork();
    return fibonacci(number - 2) + half.join();
  }

  /** One thread without a spare is enough, since it runs what it waits for. */
  private static void joins() {
    try (ForkJoinPool pool =
        new ForkJoinPool(
            1,
            ForkJoinPool.defaultForkJoinWorkerThreadFactory,
            null,
            false,
            0,
            1,
            1,
            null,
            1,
            TimeUnit.MINUTES)) {
      Primitives.attempt(pool.submit(() -> fibonacci(6))::get);
      Primitives.attempt(pool.submit(() -> IntStream.range(0, 100).parallel().sum())::get);
      Primitives.attempt(
          pool.submit(() -> CompletableFuture.supplyAsync(() -> 7, pool).get())::get);
      Primitives.attempt(pool.submit(() -> ForkJoinTask.getPool() == pool)::get);
      Primitives.attempt(pool.submit(() -> new CompletableFuture<>().get(LONG, MS))::get);
      Primitives.attempt(pool.schedule(() -> ForkJoinTask.getPool() == pool, 5, MS)::get);
    }
  }

  private static void ends() throws Exception {
    ForkJoinPool pool = new ForkJoinPool(1);
    Semaphore begun = new Semaphore(0);
    pool.execute(
        () -> {
          begun.release();
          try {
            Thread.sleep(LONG);
          } catch (InterruptedException stopped) {
            begun.release();
          }
        });
    begun.acquire();
    Future<Integer> late = pool.submit(() -> 1);
    pool.shutdown();
    Primitives.attempt(() -> pool.submit(() -> 2));
    Primitives.see(pool.isShutdown(), pool.isTerminated(), pool.awaitTermination(10, MS));
    pool.shutdownNow();
    Primitives.see(pool.awaitTermination(LONG, MS), late.isCancelled(), begun.tryAcquire());
  }
}
