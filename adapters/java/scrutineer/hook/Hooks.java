package scrutineer.hook;

import java.lang.management.ManagementFactory;
import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import javax.management.MBeanServer;
import scrutineer.clock.Alarms;
import scrutineer.coverage.Coverage;
import scrutineer.jvm.Mode;
import scrutineer.program.Declarations;
import scrutineer.sched.Loops;
import scrutineer.sched.Monitors;
import scrutineer.sched.Preemptions;
import scrutineer.sched.Scheduler;
import scrutineer.standin.Threads;
import scrutineer.standin.Times;
import scrutineer.statics.LibraryStatics;
import scrutineer.statics.ProjectStatics;
import scrutineer.step.Ending;
import scrutineer.step.Trail;

/**
 * The rewritten classes of the project and its libraries call these methods. A site is a text such
 * as {@code Node.java:12}. Outside the node's threads, as in the view, no lock blocks.
 */
public final class Hooks {
  private Hooks() {}

  public static long nanoTime() {
    Threads.poll();
    return Mode.isOn() ? Times.nanoTime() : System.nanoTime();
  }

  public static long currentTimeMillis() {
    Threads.poll();
    return Mode.isOn() ? Times.currentTimeMillis() : System.currentTimeMillis();
  }

  public static void enter(Object object, String site) {
    if (Scheduler.isInThread()) {
      Monitors.enter(object, site);
    }
  }

  public static void exit(Object object) {
    if (Scheduler.isInThread()) {
      Monitors.exit(object);
    }
  }

  public static boolean holdsLock(Object object) {
    return !Scheduler.isInThread() || Monitors.ownerOf(object) == Scheduler.current;
  }

  public static void await(Object object) throws InterruptedException {
    await(object, 0, 0);
  }

  public static void await(Object object, long milliseconds) throws InterruptedException {
    await(object, milliseconds, 0);
  }

  public static void await(Object object, long milliseconds, int nanoseconds)
      throws InterruptedException {
    if (milliseconds < 0) {
      throw new IllegalArgumentException("timeout value is negative");
    }
    long length =
        Math.min(TimeUnit.MILLISECONDS.toNanos(milliseconds), Alarms.FOREVER) + nanoseconds;
    Monitors.await(object, length == 0 ? Alarms.FOREVER : length);
  }

  public static void timedWait(TimeUnit unit, Object object, long timeout)
      throws InterruptedException {
    if (timeout > 0) {
      Monitors.await(object, unit.toNanos(timeout));
    }
  }

  public static void wakeOne(Object object) {
    if (Scheduler.isInThread()) {
      Monitors.wakeOne(object);
    }
  }

  public static void wakeAll(Object object) {
    if (Scheduler.isInThread()) {
      Monitors.wakeAll(object);
    }
  }

  public static void lock(Lock lock, String site) {
    if (beforeLock(lock, site)) {
      lock.lock();
      Scheduler.current.locks++;
      afterLock();
    }
  }

  public static void lockInterruptibly(Lock lock, String site) throws InterruptedException {
    if (beforeLock(lock, site)) {
      try {
        lock.lockInterruptibly();
        Scheduler.current.locks++;
      } finally {
        afterLock();
      }
    }
  }

  private static boolean beforeLock(Lock lock, String site) {
    if (Scheduler.isInThread()) {
      Preemptions.offer(site);
      Scheduler.current.wantedLock = lock;
    }
    return Scheduler.isInThread();
  }

  private static void afterLock() {
    Scheduler.current.wantedLock = null;
    Preemptions.afterLock();
  }

  public static boolean tryLock(Lock lock, String site) {
    operation(site);
    return !Scheduler.isInThread() || counted(lock.tryLock());
  }

  public static boolean tryLock(Lock lock, long time, TimeUnit unit, String site)
      throws InterruptedException {
    operation(site);
    return !Scheduler.isInThread() || counted(lock.tryLock(time, unit));
  }

  private static boolean counted(boolean hasLocked) {
    Scheduler.current.locks += hasLocked ? 1 : 0;
    return hasLocked;
  }

  public static void unlock(Lock lock, String site) {
    if (Scheduler.isInThread()) {
      lock.unlock();
      Scheduler.current.locks--;
      Preemptions.afterUnlock();
    }
  }

  public static void signal(Condition condition) {
    if (Scheduler.isInThread()) {
      condition.signal();
    }
  }

  public static void signalAll(Condition condition) {
    if (Scheduler.isInThread()) {
      condition.signalAll();
    }
  }

  /** Comes before a call into java.util.concurrent, and before a use of a volatile field. */
  public static void operation(String site) {
    if (Scheduler.isInThread()) {
      Preemptions.offer(site);
    }
  }

  /** Comes after all that may change the view. */
  public static void wrote() {
    if (Trail.isOn && Scheduler.isInThread() && !Loops.isDeepInLoop()) {
      Trail.afterWrite();
    }
  }

  /** Comes at the end of each round of a loop of the project. */
  public static void loop() {
    if (Scheduler.isInThread()) {
      Loops.poll();
    }
  }

  /** Comes instead if the loop only reads plain fields. */
  public static void passiveLoop() {
    if (Scheduler.isInThread()) {
      Loops.pollPassively();
    }
  }

  /** Comes at the end of each round of a library's loop, unless that loop counts. */
  public static void libraryLoop() {
    if (Scheduler.isInThread()) {
      Loops.pollInLibrary();
    }
  }

  public static void ran(int block) {
    if (Scheduler.isInThread()) {
      Coverage.mark(block);
    }
  }

  public static void use(int restartedClass) {
    if (Mode.isOn()) {
      ProjectStatics.use(restartedClass);
    }
  }

  public static void beginInitialiser(Class<?> type) {
    if (Mode.isOn()) {
      LibraryStatics.beginInitialiser(type);
    }
  }

  public static void endInitialiser(Class<?> type) {
    if (Mode.isOn()) {
      LibraryStatics.endInitialiser(type);
    }
  }

  /** The real server would keep the pools of all earlier nodes, and takes long to make. */
  public static MBeanServer getPlatformMBeanServer() {
    if (Declarations.store == null) {
      return ManagementFactory.getPlatformMBeanServer();
    }
    Map<Class<?>, Object> nothing = Map.of(boolean.class, false, int.class, 0, Set.class, Set.of());
    return (MBeanServer)
        Proxy.newProxyInstance(
            ClassLoader.getSystemClassLoader(),
            new Class<?>[] {MBeanServer.class},
            (_, method, _) -> nothing.get(method.getReturnType()));
  }

  /** Native code would write files, start threads and keep state where no search sees them. */
  public static void loadNativeCode() {
    if (Mode.isOn() && !LibraryStatics.isInLeftOutInitialiser()) {
      throw Ending.refuse(
          "the code loads a native library", "replace the class that uses it with Sim.replace");
    }
  }
}
