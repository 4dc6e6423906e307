package scrutineer.sched;

import java.util.List;
import java.util.function.Function;
import scrutineer.clock.Alarm;

/** A sleep is the timer of a thread that waits for a limited time. */
public final class Sleep extends Alarm {
  /** The state, which lies above the scheduler, supplies this reader of a fiber's frames. */
  public static Function<Fiber, List<Object>> framesOf;

  public final Fiber fiber;

  Sleep(Fiber fiber, long length) {
    super(fiber.name, length);
    this.fiber = fiber;
  }

  @Override
  public void fire() {
    fiber.wake();
  }

  @Override
  public boolean isCancelled() {
    return !fiber.isWaiting();
  }

  /** Two threads are alike if they sleep at one place, and their variables have the same values. */
  @Override
  public boolean isLike(Alarm other) {
    if (!(other instanceof Sleep sleep) || fiber.status != Fiber.Status.WAITING) {
      return false;
    }
    List<Object> mine = framesOf.apply(fiber);
    List<Object> theirs = framesOf.apply(sleep.fiber);
    boolean isSame = mine.size() == theirs.size();
    for (int i = 0; isSame && i < mine.size(); i++) {
      Object value = mine.get(i);
      isSame =
          value == theirs.get(i)
              || value instanceof Fiber
              || value instanceof Sleep
              || value instanceof Number && value.equals(theirs.get(i));
    }
    return isSame;
  }

  @Override
  public void drop() {
    Scheduler.end(fiber);
  }
}
