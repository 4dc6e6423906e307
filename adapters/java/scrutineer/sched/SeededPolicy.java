package scrutineer.sched;

import java.util.List;
import scrutineer.choice.Choice;
import scrutineer.step.Trail;

/** Lets a seed decide the order of threads. A step may preempt one thread, at a picked place. */
public final class SeededPolicy implements Policy {
  private final Stream stream = new Stream();
  private long pick;
  private long oneIn;

  /** Each thread stops once it has woken another. All that stop in a step share a number. */
  private boolean othersFirst;

  private int readyAtTurn;
  private int stopped;

  /** The number {@code newPick} picks about one in {@code newOneIn} places, and 0 picks none. */
  public void beginStep(Long seed, long newPick, long newOneIn, boolean newOthersFirst) {
    if (seed != null) {
      stream.reseed(~seed);
    }
    pick = newPick;
    oneIn = Math.max(1, newOneIn);
    othersFirst = newOthersFirst;
    stopped = 0;
  }

  /** Returns the number of the thread that this step has preempted, or 0. */
  public int stopped() {
    return stopped;
  }

  /** Returns the preempted thread with this number, or null. */
  public static Fiber preemptedAs(long number) {
    for (Fiber one : Scheduler.preempted()) {
      if (one.number == number) {
        return one;
      }
    }
    return null;
  }

  /** Lets all threads with this number go on. */
  public static void resume(long number) {
    while (preemptedAs(number) != null) {
      Scheduler.resume(preemptedAs(number));
    }
  }

  @Override
  public int next(List<Fiber> ready) {
    readyAtTurn = ready.size() - 1;
    return othersFirst ? 0 : choose(Choice.NEXT_THREAD, ready.size());
  }

  @Override
  public int choose(Choice kind, int candidates) {
    return candidates < 2 ? 0 : (int) stream.below(candidates);
  }

  @Override
  public boolean delays(Fiber fiber) {
    if (othersFirst || !wantsToStop(fiber, fiber.name)) {
      return false;
    }
    Trail.explain(fiber + " is preempted before it runs");
    noteStop(fiber);
    return true;
  }

  @Override
  public boolean mayPreempt() {
    return pick != 0;
  }

  /** Every fourth thread passes, so that the second one at a place gets its turn too. */
  @Override
  public boolean wantsToStop(Fiber fiber, String site) {
    if (othersFirst) {
      return pick != 0 && Scheduler.readyCount() > readyAtTurn;
    }
    return pick != 0
        && Long.remainderUnsigned(Stream.mix(pick, site.hashCode()), oneIn) == 0
        && stream.below(4) != 0;
  }

  /** The number depends on the thread's code, so it survives if a replay omits earlier steps. */
  @Override
  public void noteStop(Fiber fiber) {
    if (stopped == 0) {
      int number = (fiber.name.hashCode() >>> 2) + 1;
      while (preemptedAs(number) != null) {
        number++;
      }
      stopped = number;
    }
    fiber.number = stopped;
    if (!othersFirst) {
      pick = 0;
    }
  }
}
