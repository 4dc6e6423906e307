package scrutineer.clock;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import scrutineer.choice.Choice;
import scrutineer.program.Declarations;
import scrutineer.step.Step;
import scrutineer.step.Trail;

/** Has the running timers of the node, and fires them. */
public final class Alarms {
  /** Code waits this long if it means "for ever". */
  public static final long FOREVER = 365 * 24 * Clock.JUMP;

  private static final Comparator<Alarm> ORDER =
      Comparator.<Alarm, Boolean>comparing(one -> !one.isOverdue)
          .thenComparingLong(one -> one.length)
          .thenComparing(one -> one.name);

  private static final List<Alarm> ALL = new ArrayList<>();

  private Alarms() {}

  public static void restart() {
    ALL.clear();
  }

  public static void add(Alarm alarm) {
    for (String part : Declarations.DEAD_TIMERS) {
      if (alarm.name.contains(part)) {
        return;
      }
    }
    ALL.add(alarm);
  }

  public static void remove(Alarm alarm) {
    ALL.remove(alarm);
  }

  /** Returns the running timers. The caller must not change the list. */
  public static List<Alarm> all() {
    ALL.removeIf(Alarm::isCancelled);
    return ALL;
  }

  /** Returns the matching timer that is due first, or null. */
  public static Alarm earliest(Predicate<Alarm> matches) {
    Alarm first = null;
    for (Alarm one : all()) {
      if ((first == null || one.due < first.due) && matches.test(one)) {
        first = one;
      }
    }
    return first;
  }

  /** Lets the time pass that the timer has left, and fires it. */
  public static void fireOnTime(Alarm alarm) {
    Clock.now = Math.max(Clock.now, alarm.due);
    fire(alarm);
  }

  /** Ends a step of a search: it sorts the timers, and keeps equal ones from piling up. */
  public static void tidy() {
    all().sort(ORDER);
    for (int older = ALL.size() - 2; older >= 0; older--) {
      Alarm one = ALL.get(older);
      for (Alarm other : ALL.subList(older + 1, ALL.size())) {
        if (one.length == other.length && one.name.equals(other.name) && one.isLike(other)) {
          ALL.remove(older).drop();
          Step.bound("of two equal timers for " + one.name + ", the older never fires");
          break;
        }
      }
    }
  }

  /**
   * Takes a search's timeout: the node stalls until all its timers are due. They then fire in turn.
   *
   * @param reacts runs the threads that a timer has woken, and says whether the step should end
   */
  public static void jump(BooleanSupplier reacts) {
    Clock.now += Clock.JUMP;
    List<Alarm> due = new ArrayList<>();
    for (Alarm one : all()) {
      if (one.length > Clock.JUMP) {
        Step.bound(one + " never fires, since it lasts more than an hour");
      } else {
        one.isOverdue = true;
        due.add(one);
      }
    }
    if (due.isEmpty()) {
      return;
    }
    due.addFirst(due.remove(Choice.FIRST_TIMER.among(due.size())));
    for (Alarm one : due) {
      if (!all().contains(one)) {
        continue;
      } else if (one != due.getFirst() && Choice.LATE_TIMER.among(2) == 1) {
        Trail.say("time passes, but " + one + " does not fire yet");
        return;
      }
      fire(one);
      if (reacts.getAsBoolean()) {
        return;
      }
    }
  }

  private static void fire(Alarm alarm) {
    ALL.remove(alarm);
    if (Trail.isOn) {
      Trail.say(alarm + " fires");
    }
    alarm.fire();
  }
}
