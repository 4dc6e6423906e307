package scrutineer.server;

import java.util.List;
import java.util.Map;
import scrutineer.clock.Alarm;
import scrutineer.clock.Alarms;
import scrutineer.clock.Clock;
import scrutineer.sched.Scheduler;
import scrutineer.sched.SeededPolicy;
import scrutineer.step.Ending;
import scrutineer.step.Step;

/**
 * Lets a node of a search go on with real timers and real random numbers, until its next start. A
 * search fixes both, which can keep a correct cluster from ever electing a leader.
 */
final class RealTime {
  private final RealTimers timers = new RealTimers(Clock.now);

  RealTime(Request request) {
    SeededPolicy policy = new SeededPolicy();
    policy.beginStep(request.count("seed"), 0, 0);
    Scheduler.policy = policy;
    Clock.isReal = true;
    for (Alarm alarm : Alarms.all()) {
      alarm.due = Clock.now + alarm.length;
    }
  }

  Map<String, Object> answer(Request request) {
    Step step = Incarnation.beginStep(request, false);
    Incarnation.resumeAll();
    long moment = timers.momentOf(request);
    for (Alarm next = RealTimers.next();
        next != null && next.due <= moment && !Ending.isOver();
        next = RealTimers.next()) {
      Alarms.fireOnTime(next);
      Incarnation.settle();
    }
    Clock.now = Math.max(Clock.now, moment);
    List<String> fired = request.type.equals("long_timers") ? RealTimers.fireLongOnes() : null;
    if (!Ending.isOver()) {
      Incarnation.take(request);
    }
    Incarnation.endStep();
    Map<String, Object> answer = timers.report(step);
    if (fired != null) {
      answer.put("fired", fired);
    }
    return answer;
  }
}
