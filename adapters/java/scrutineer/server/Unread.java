package scrutineer.server;

import java.util.List;
import scrutineer.clock.Alarm;
import scrutineer.clock.Alarms;
import scrutineer.clock.Clock;
import scrutineer.network.Calls;
import scrutineer.sched.Failures;
import scrutineer.step.Ending;
import scrutineer.step.Step;
import scrutineer.step.Trail;

/** An exception in a future is a panic, unless the node will read it when it runs on alone. */
final class Unread {
  private static final int ROUNDS = 4;

  private Unread() {}

  /** Returns true if the node has ended. Otherwise it has run on, and the caller must replay. */
  static boolean reportIfNeverRead() {
    List<Throwable> pending = List.copyOf(Failures.unread());
    Step step = Step.current;
    boolean wasShown = Trail.isOn;
    Step.current = new Step();
    Trail.isOn = false;
    for (int round = 0; round < ROUNDS && !Ending.isOver(); round++) {
      Incarnation.resumeAll();
      Calls.fail(call -> true);
      Incarnation.settle();
      for (Alarm alarm : List.copyOf(Alarms.all())) {
        if (alarm.length <= Clock.JUMP && Alarms.all().contains(alarm)) {
          Alarms.fireOnTime(alarm);
          Incarnation.settle();
        }
      }
    }
    Step.current = step;
    Trail.isOn = wasShown;
    for (Throwable failure : pending) {
      if (Failures.unread().contains(failure)) {
        Ending.takeBack();
        Failures.report("no code reads the exception of a task: ", failure);
        return true;
      }
    }
    return false;
  }
}
