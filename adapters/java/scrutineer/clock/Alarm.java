package scrutineer.clock;

/** An alarm is a running timer. The state has its fields, except the transient ones. */
public abstract class Alarm {
  /** This names the code that waits, and is the same in every process. */
  public final transient String name;

  public final long length;

  /** Only a real clock reads this. */
  public transient long due;

  /** An earlier timeout has ended before this timer's turn, so it goes first in the next one. */
  public boolean isOverdue;

  protected Alarm(String name, long length) {
    this.name = name;
    this.length = length;
    due = Clock.now + length;
  }

  public abstract void fire();

  public abstract boolean isCancelled();

  /** Says whether firing the other alarm would do the same as firing this one. */
  public abstract boolean isLike(Alarm other);

  /** Is called if this alarm will never fire, because an equal one is running. */
  public abstract void drop();

  /** Returns the number by which a simulation names this timer. */
  public int key() {
    return Math.floorMod(name.hashCode(), Integer.MAX_VALUE - 1) + 1;
  }

  @Override
  public String toString() {
    return "the timer of " + length / Clock.MILLISECOND + " ms for " + name;
  }
}
