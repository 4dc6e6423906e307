package scrutineer.standin;

import java.util.ArrayList;
import java.util.List;
import scrutineer.jvm.Mode;
import scrutineer.jvm.Patch;
import scrutineer.program.Declarations;
import scrutineer.program.Place;
import scrutineer.sched.Failures;
import scrutineer.sched.Scheduler;
import scrutineer.step.Ending;

/** Has the node's process: its shutdown hooks and its exit. It may start no other one. */
public final class Machine {
  /** This is a root of the state. */
  public static final List<Thread> HOOKS = new ArrayList<>();

  public static boolean isShuttingDown;

  private Machine() {}

  public static void restart() {
    HOOKS.clear();
    isShuttingDown = false;
  }

  @Patch.Before("java.lang.ProcessBuilder.start")
  public static void startProcess() {
    throw Ending.refuse("the code starts a process", "replace that method with Sim.replace");
  }

  /** The hook of a logger, or of another library's initialiser, belongs to no node. */
  @Patch.Instead("java.lang.Runtime.addShutdownHook")
  public static void addShutdownHook(Runtime runtime, Thread hook) {
    if (Scheduler.isInThread() && !Mode.off(Machine::isInInitialiser)) {
      requireRunning();
      HOOKS.add(hook);
    }
  }

  /** The JDK's initialisers run in the thread that first needs them, and only once a process. */
  private static boolean isInInitialiser() {
    return StackWalker.getInstance()
        .walk(frames -> frames.anyMatch(one -> one.getMethodName().equals("<clinit>")));
  }

  @Patch.Instead("java.lang.Runtime.removeShutdownHook")
  public static boolean removeShutdownHook(Runtime runtime, Thread hook) {
    requireRunning();
    return HOOKS.remove(hook);
  }

  private static void requireRunning() {
    if (isShuttingDown) {
      throw new IllegalStateException("Shutdown in progress");
    }
  }

  /**
   * An exception ends the process, since a supervisor would restart a service that cannot start.
   */
  public static void runMain(Runnable main) {
    Threads.makeJoinable(Scheduler.current); // Many a shutdown hook waits for this thread.
    try {
      main.run();
    } catch (Throwable failure) {
      Failures.uncaught(Thread.currentThread(), failure);
      if (!Ending.isOver()) {
        runHooks();
        Ending.exit("the start has failed with " + Failures.describe(failure));
      }
    }
  }

  /** Takes SIGTERM. A node without hooks would only crash, so it does not get the signal. */
  public static void terminate() {
    Ending.hasHadFault = true;
    Scheduler.spawn(
        "SIGTERM",
        () -> {
          runHooks();
          Ending.exit("SIGTERM has ended the process");
        });
  }

  /** The other threads go on meanwhile. A second caller waits for ever, as in the JDK. */
  private static void runHooks() {
    while (isShuttingDown) {
      Threads.park();
      Thread.interrupted();
    }
    isShuttingDown = true;
    HOOKS.forEach(Thread::start);
    for (Thread hook : HOOKS) {
      while (hook.isAlive()) {
        try {
          hook.join();
        } catch (InterruptedException ignored) {
          // The JDK goes on waiting too.
        }
      }
    }
  }

  @Patch.Instead("java.lang.Runtime.exit")
  public static void exit(Runtime runtime, int status) {
    if (Scheduler.isInThread() && isIntended(status)) {
      runHooks();
    }
    halt(runtime, status);
  }

  @Patch.Instead("java.lang.Runtime.halt")
  public static void halt(Runtime runtime, int status) {
    String text = "System.exit(" + status + ")";
    throw isIntended(status)
        ? Ending.exit(text + Place.suffix(Place.here()))
        : Ending.panic(text, Place.here());
  }

  /**
   * Many a service exits if it loses its lease. Scrutineer notices one that exits without cause.
   */
  private static boolean isIntended(int status) {
    return status == 0 || Ending.hasHadFault || Declarations.store != null;
  }
}
