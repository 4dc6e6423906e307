import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Calendar;
import java.util.Collections;
import java.util.Date;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.LinkedBlockingDeque;
import java.util.concurrent.LinkedTransferQueue;
import java.util.concurrent.PriorityBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.LongSupplier;

/** Uses threads, monitors, locks, queues and clocks. */
final class Waiting {
  private static final TimeUnit MS = TimeUnit.MILLISECONDS;
  private static final InheritableThreadLocal<String> INHERITED = new InheritableThreadLocal<>();
  private static final ThreadLocal<String> LOCAL = ThreadLocal.withInitial(() -> "initial");

  private Waiting() {}

  static void run() throws Exception {
    threads(Thread.ofPlatform());
    threads(Thread.ofVirtual());
    monitors();
    synchronizedList();
    locks();
    queues();
    clocks();
  }

  static Thread soon(Callable<?> work) {
    return Thread.ofPlatform()
        .start(
            () -> {
              try {
                Thread.sleep(20);
                work.call();
              } catch (Exception failure) {
                Primitives.see(failure);
              }
            });
  }

  private static void threads(Thread.Builder builder) throws Exception {
    INHERITED.set("inherited");
    LOCAL.set("of the parent");
    CountDownLatch begun = new CountDownLatch(1);
    Thread sleeper =
        builder
            .name("sleeper")
            .unstarted(
                () -> {
                  Thread me = Thread.currentThread();
                  Primitives.see(me.getName(), me.isVirtual(), INHERITED.get(), LOCAL.get());
                  begun.countDown();
                  Primitives.attempt(() -> sleep(60_000));
                  Primitives.see(me.isInterrupted());
                });
    Primitives.see(sleeper.isAlive(), sleeper.getState());
    sleeper.start();
    begun.await();
    sleeper.join(10);
    Primitives.see(sleeper.isAlive());
    sleeper.interrupt();
    Primitives.see(sleeper.join(Duration.ofSeconds(20)), sleeper.getState(), LOCAL.get());
    Primitives.attempt(() -> start(sleeper));
    Thread.currentThread().interrupt();
    LockSupport.park();
    Primitives.attempt(() -> sleep(60_000));
    LockSupport.unpark(Thread.currentThread());
    LockSupport.park();
  }

  private static String sleep(long milliseconds) throws InterruptedException {
    Thread.sleep(milliseconds);
    return "slept";
  }

  private static String start(Thread thread) {
    thread.start();
    return "started";
  }

  private static synchronized String ring() {
    Waiting.class.notifyAll();
    return "rung";
  }

  private static synchronized String fail() {
    throw new IllegalStateException();
  }

  private static String await(Object monitor, long milliseconds) throws InterruptedException {
    monitor.wait(milliseconds);
    return "woken";
  }

  private static void monitors() {
    synchronized (Waiting.class) {
      synchronized (Waiting.class) {
        soon(Waiting::ring);
        Primitives.attempt(() -> await(Waiting.class, 0));
      }
      Primitives.attempt(() -> await(Waiting.class, 5));
      Thread me = Thread.currentThread();
      soon(() -> List.of(me).stream().peek(Thread::interrupt).toList());
      Primitives.attempt(() -> await(Waiting.class, 0));
      Primitives.see(Thread.holdsLock(Waiting.class));
    }
    Primitives.attempt(Waiting::fail);
    Primitives.see(Thread.holdsLock(Waiting.class));
    Primitives.attempt(() -> await(Waiting.class, 5));
  }

  /** The list's own methods take the monitor that this thread holds while it waits. */
  private static void synchronizedList() throws InterruptedException {
    List<String> list = Collections.synchronizedList(new ArrayList<>());
    Thread adder;
    synchronized (list) {
      adder = soon(() -> list.add("late"));
      Thread.sleep(60);
      Runnable reference = list::notifyAll;
      reference.run();
      Primitives.see(list.size());
    }
    adder.join();
    Primitives.see(list);
  }

  private static void locks() throws Exception {
    ReentrantLock lock = new ReentrantLock();
    Condition condition = lock.newCondition();
    lock.lock();
    soon(
        () -> {
          Primitives.see(lock.tryLock(20, TimeUnit.SECONDS), lock.isHeldByCurrentThread());
          condition.signal();
          lock.unlock();
          return null;
        });
    condition.await();
    Primitives.see(
        condition.await(5, MS),
        condition.awaitUntil(new Date(System.currentTimeMillis() + 5)),
        lock.getHoldCount());
    soon(() -> {
          Primitives.see(lock.tryLock(), lock.tryLock(5, MS));
          return null;
        })
        .join();
    lock.unlock();
    Primitives.attempt(
        () -> {
          lock.unlock();
          return null;
        });
    ReentrantReadWriteLock shared = new ReentrantReadWriteLock();
    shared.readLock().lock();
    soon(() -> {
          Primitives.see(shared.writeLock().tryLock(), shared.readLock().tryLock());
          return null;
        })
        .join();
    Semaphore permits = new Semaphore(0);
    CountDownLatch latch = new CountDownLatch(1);
    CyclicBarrier barrier = new CyclicBarrier(2);
    soon(
        () -> {
          permits.release();
          latch.countDown();
          return barrier.await();
        });
    permits.acquire();
    Primitives.see(
        latch.await(20, TimeUnit.SECONDS), permits.tryAcquire(5, MS), barrier.await() < 2);
  }

  private static void queues() throws Exception {
    for (BlockingQueue<String> queue :
        List.<BlockingQueue<String>>of(
            new ArrayBlockingQueue<>(1),
            new LinkedBlockingDeque<>(),
            new PriorityBlockingQueue<>(),
            new SynchronousQueue<>(),
            new LinkedTransferQueue<>())) {
      soon(() -> queue.offer("item", 20, TimeUnit.SECONDS));
      Primitives.see(queue.take(), queue.poll(5, MS));
    }
  }

  private static void clocks() throws Exception {
    LongSupplier reference = System::nanoTime;
    long nanoseconds = reference.getAsLong();
    long milliseconds = System.currentTimeMillis();
    Instant instant = Instant.now();
    MS.sleep(30);
    Primitives.see(
        System.nanoTime() - nanoseconds >= MS.toNanos(30),
        new Date().getTime() - milliseconds >= 29,
        Math.abs(Calendar.getInstance().getTimeInMillis() - System.currentTimeMillis()) < 60_000,
        Duration.between(instant, Instant.now()).toMillis() >= 29);
  }
}
