package scrutineer.sched;

import java.util.List;
import scrutineer.choice.Choice;
import scrutineer.step.Trail;

/** Lets a seed decide the order of threads. A step may preempt one thread, at a picked place. */
public final class SeededPolicy implements Policy {
  private final Stream stream = new Stream();
  private long pick;
  private long oneIn;
  private int stopped;

  /** The number {@code newPick} picks about one in {@code newOneIn} places, and 0 picks none. */
  public void beginStep(Long seed, long newPick, long newOneIn) {
    if (seed != null) {
      stream.reseed(~seed);
    }
    pick = newPick;
    oneIn = Math.max(1, newOneIn);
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

  @Override
  public int next(List<Fiber> ready) {
    return choose(Choice.NEXT_THREAD, ready.size());
  }

  @Override
  public int choose(Choice kind, int candidates) {
    return candidates < 2 ? 0 : (int) stream.below(candidates);
  }

  @Override
  public boolean delays(Fiber fiber) {
    if (!wantsToStop(fiber, fiber.name)) {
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
    return pick != 0
        && Long.remainderUnsigned(Stream.mix(pick, site.hashCode()), oneIn) == 0
        && stream.below(4) != 0;
  }

  /** The number depends on the thread's code, so it survives if a replay omits earlier steps. */
  @Override
  public void noteStop(Fiber fiber) {
    int number = (fiber.name.hashCode() >>> 2) + 1;
    while (preemptedAs(number) != null) {
      number++;
    }
    fiber.number = number;
    stopped = number;
    pick = 0;
  }
}
