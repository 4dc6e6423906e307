package scrutineer.sched;

import java.util.List;
import jdk.internal.vm.Continuation;
import scrutineer.choice.Choice;
import scrutineer.clock.Clock;
import scrutineer.jvm.Patch;
import scrutineer.program.Declarations;
import scrutineer.program.Place;
import scrutineer.step.Ending;

/** Interrupts a loop that polls without waiting, since no other thread would ever run. */
public final class Loops {
  private static final int POLLS_MAX = 300_000;
  private static final int POLLS_OF_KNOWN_LOOP = 100;
  private static final int POLLS_OF_TRACE = 10_000;

  /** A library may also be at work on a large buffer, which frequent rests would slow down. */
  private static final int ROUNDS_OF_KNOWN_LIBRARY_LOOP = 10_000;

  /** Two loops that both wait in vain would give way to each other for ever. */
  private static final int GIVINGS_MAX = 4;

  private static final long REST = 10 * Clock.MILLISECOND;

  /**
   * Each rest of a simulation costs a request. So after this many, a loop that reads no clock takes
   * several rests as one, which any event of the node ends.
   */
  private static final int SHORT_RESTS_MAX = 20;

  private static final int RESTS_AS_ONE = 10;

  /** The running thread has read the clock in this turn. */
  public static boolean hasReadClock;

  private static int polls;
  private static int libraryRounds;
  private static int passiveRounds;
  private static int givings;

  private Loops() {}

  static void beginEvent() {
    givings = 0;
  }

  static void beginTurn() {
    polls = 0;
    libraryRounds = 0;
    passiveRounds = 0;
    hasReadClock = false;
  }

  /** Is called in each round of a loop of the project, and at each operation. */
  public static void poll() {
    passiveRounds = 0;
    count();
  }

  /** A trace leaves out the writes of such a loop, since it would read the view after each one. */
  public static boolean isDeepInLoop() {
    return polls > (Scheduler.current.hasPolled ? POLLS_OF_KNOWN_LOOP : POLLS_OF_TRACE);
  }

  /** The start of a framework has many loops, and more in a process whose caches are empty. */
  private static int pollsMax() {
    return Declarations.store == null ? POLLS_MAX : 20 * POLLS_MAX;
  }

  private static void count() {
    Fiber me = Scheduler.current;
    if (++polls >= (me.hasPolled ? POLLS_OF_KNOWN_LOOP * restsAtOnce(me) : pollsMax())) {
      rest();
    }
  }

  public static void pollInLibrary() {
    if (++libraryRounds
        >= (Scheduler.current.hasPolled ? ROUNDS_OF_KNOWN_LIBRARY_LOOP : pollsMax())) {
      rest();
    }
  }

  /**
   * Is called in each round of a loop that only reads plain fields. If it holds a lock, no other
   * thread can change the fields that the lock guards, and Java need never show it another change.
   */
  public static void pollPassively() {
    if (++passiveRounds > POLLS_MAX / 2
        && (Scheduler.current.locks > 0 || Monitors.holdsAny(any -> true))) {
      throw Ending.panic("a loop spins for ever while it holds a lock", Place.here());
    }
    count();
  }

  /** Other threads may change these lists without the caller's lock. */
  @Patch.Before({
    "java.util.Collections$SynchronizedCollection.size",
    "java.util.Vector.size",
    "java.util.concurrent.CopyOnWriteArrayList.size"
  })
  public static void readSharedList() {
    passiveRounds = 0;
  }

  private static int restsAtOnce(Fiber fiber) {
    return fiber.rests > SHORT_RESTS_MAX ? RESTS_AS_ONE : 1;
  }

  static void endLongRests() {
    for (Fiber one : Scheduler.all()) {
      if (one.isResting && restsAtOnce(one) > 1) {
        one.wake();
      }
    }
  }

  private static void rest() {
    Fiber me = Scheduler.current;
    if (!Clock.isReal && giveWay()) {
      return;
    } else if (!Clock.isReal) {
      Ending.refuseSearch(
          "a loop polls without waiting" + Place.suffix(Place.here()) + "; let it sleep");
    }
    me.isResting = true;
    if (!me.hasPolled || hasReadClock) {
      me.spin = null;
      me.rests = 0;
    } else if (me.rests++ == 0) {
      me.spin = Place.here();
    }
    Scheduler.await(Fiber.Status.BLOCKED, REST * restsAtOnce(me));
    me.isResting = false;
    me.hasPolled = true;
  }

  /** A search lets the other threads go on, since the loop probably waits for one of them. */
  private static boolean giveWay() {
    List<Fiber> preempted = List.copyOf(Scheduler.preempted());
    if (!Scheduler.hasReady() && preempted.isEmpty() || ++givings > GIVINGS_MAX) {
      return false;
    }
    Choice.DELAY.meetHere();
    preempted.forEach(Scheduler::resume);
    Scheduler.makeReady(Scheduler.current);
    if (!Continuation.yield(Fiber.SCOPE)) {
      throw Ending.refuse("a thread spins below native code", "replace it with Sim.replace");
    }
    return true;
  }
}
