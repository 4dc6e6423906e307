import java.util.Date;
import java.util.List;
import java.util.Timer;
import java.util.TimerTask;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** These scripts need real timers, which a search does not have. */
final class Timing {
  private static final TimeUnit MS = TimeUnit.MILLISECONDS;
  private static final int PERIOD = 100;

  private Timing() {}

  static void run() throws Exception {
    Forking.fill(
        ForkJoinPool.commonPool(),
        3,
        List.of(Forking.LATCH, Forking.LATCH, Forking.LATCH, Forking.LATCH));
    fixedDelay();
    fixedRate();
    timeouts();
  }

  private static TimerTask task(Runnable work) {
    return new TimerTask() {
      @Override
      public void run() {
        work.run();
      }
    };
  }

  /** A Timer runs its tasks in the order of their times, however slow the machine is. */
  private static void fixedDelay() throws Exception {
    Timer timer = new Timer();
    BlockingQueue<String> runs = new LinkedBlockingQueue<>();
    timer.schedule(
        new TimerTask() {
          private boolean isFirst = true;

          @Override
          public void run() {
            runs.add("repeated");
            if (isFirst) {
              isFirst = false;
              timer.schedule(
                  task(() -> runs.add("once")),
                  new Date(scheduledExecutionTime() + PERIOD + PERIOD / 4));
              Primitives.attempt(() -> new CountDownLatch(1).await(PERIOD / 2, MS));
            }
          }
        },
        5,
        PERIOD);
    Primitives.see(runs.take(), runs.take(), runs.take());
    timer.cancel();
  }

  private static void fixedRate() throws Exception {
    Timer timer = new Timer();
    BlockingQueue<Long> times = new LinkedBlockingQueue<>();
    long first = System.currentTimeMillis() - PERIOD - PERIOD / 2;
    timer.scheduleAtFixedRate(
        new TimerTask() {
          @Override
          public void run() {
            times.add(scheduledExecutionTime() - first);
          }
        },
        new Date(first),
        PERIOD);
    Primitives.see(times.take(), times.take(), times.take());
    timer.cancel();
  }

  /** A stage that waits after a timeout holds up all other timeouts. */
  private static void timeouts() throws Exception {
    CountDownLatch begun = new CountDownLatch(1);
    CountDownLatch gate = new CountDownLatch(1);
    CompletableFuture<String> first = new CompletableFuture<>();
    first.thenRun(
        () -> {
          begun.countDown();
          Primitives.attempt(() -> gate.await(20_000, MS));
        });
    first.completeOnTimeout("first", 1, MS);
    begun.await();
    var second = new CompletableFuture<String>().completeOnTimeout("second", 1, MS);
    Primitives.attempt(() -> second.get(50, MS));
    gate.countDown();
    Primitives.attempt(second::get);
  }
}
