import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.local.LocalIoHandler;
import io.netty.util.HashedWheelTimer;
import io.netty.util.Timeout;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import scrutineer.sim.Sim;

/** Sets and cancels random timeouts. Only beside a store does the runtime skip idle ticks. */
final class ScrutineerAdapter {
  private ScrutineerAdapter() {}

  private static void useTimer(int seed, List<String> fired) throws InterruptedException {
    var random = new SplittableRandom(seed);
    var timer = new HashedWheelTimer(100, TimeUnit.MILLISECONDS, 16);
    var loop = new MultiThreadIoEventLoopGroup(1, LocalIoHandler.newFactory());
    long start = System.nanoTime();
    for (int i = 0; i < 40; i++) {
      String name = i + " at ";
      Runnable note = () -> fired.add(name + (System.nanoTime() - start) / 10_000_000);
      Timeout timeout =
          timer.newTimeout(_ -> note.run(), random.nextInt(6000), TimeUnit.MILLISECONDS);
      if (i % 4 == 1) {
        loop.schedule(note, 10 * random.nextInt(600) + 2, TimeUnit.MILLISECONDS);
      }
      // No sleep ends with a tick, where the order of threads would decide.
      Thread.sleep(10 * random.nextInt(300) + (i == 0 ? 5 : 0));
      if (random.nextInt(4) == 0) {
        timeout.cancel();
      }
    }
    Thread.sleep(7000);
    timer.stop();
    fired.add("end");
  }

  public static void main(String[] arguments) {
    if (System.getenv("WITH_STORE") != null) {
      Sim.useStore("redis");
    }
    var seed = Sim.setting("script", 0, "the seed of the timeouts");
    Sim.main(
        "wheel",
        () -> {
          List<String> fired = new ArrayList<>();
          new Thread(
                  () -> {
                    try {
                      useTimer(seed.get(), fired);
                    } catch (InterruptedException failure) {
                      throw new AssertionError(failure);
                    }
                  })
              .start();
          return () -> Sim.object("role", false, "fired", fired.contains("end") ? fired : null);
        });
  }
}
