import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;

/** Has what the threads of one generated program share, and what each of them has seen. */
public final class World {
  /** A part is the code of one thread. */
  interface Part {
    void run(World w) throws Exception;
  }

  private static final int RUNS = 300;
  private static boolean isPlain;

  final Lock lock = new ReentrantLock();
  final Semaphore permits = new Semaphore(1);
  final BlockingQueue<Integer> queue = new ArrayBlockingQueue<>(1);
  final AtomicInteger atomic = new AtomicInteger();
  final ConcurrentHashMap<Integer, Integer> map = new ConcurrentHashMap<>();
  final CompletableFuture<Integer> future = new CompletableFuture<>();
  final ExecutorService pool = Executors.newSingleThreadExecutor();
  volatile int flag;
  int count;

  private final String[] seen = {"", "", ""};

  void see(int me, Object value) {
    seen[me] += value;
  }

  /** A plain JVM would mostly take one order, so this delays a thread now and then. */
  static void dawdle() {
    if (isPlain && ThreadLocalRandom.current().nextBoolean()) {
      LockSupport.parkNanos(ThreadLocalRandom.current().nextInt(300_000));
    }
  }

  static String outcomeOf(Part[] parts) throws InterruptedException {
    World world = new World();
    Thread[] threads = new Thread[parts.length];
    for (int i = 0; i < parts.length; i++) {
      Part part = parts[i];
      threads[i] = Thread.ofPlatform().start(() -> world.run(part));
    }
    for (Thread thread : threads) {
      thread.join();
    }
    world.pool.shutdown();
    return String.join("/", world.seen);
  }

  private void run(Part part) {
    try {
      part.run(this);
    } catch (Exception failure) {
      throw new AssertionError(failure);
    }
  }

  /** Prints the outcomes of each program, on one line. */
  public static void main(String[] arguments) throws InterruptedException {
    isPlain = true;
    for (Part[] parts : Programs.ALL) {
      Set<String> outcomes = new HashSet<>();
      for (int i = 0; i < RUNS; i++) {
        outcomes.add(outcomeOf(parts));
      }
      System.out.println(String.join(" ", outcomes));
    }
  }
}
