package scrutineer.server;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import scrutineer.clock.Alarm;
import scrutineer.clock.Alarms;
import scrutineer.clock.Clock;
import scrutineer.disk.Disk;
import scrutineer.program.Place;
import scrutineer.sched.Failures;
import scrutineer.sched.SeededPolicy;
import scrutineer.step.Ending;
import scrutineer.step.Step;

/** Runs one incarnation forward, with real timers. The seed of each request decides its chances. */
final class Simulation {
  private final boolean explains;
  private final SeededPolicy policy = new SeededPolicy();

  /** Only the search for the reader of an exception replays these lines. A long run has many. */
  private final List<String> history = new ArrayList<>();

  /** Each kind of exception gets only one such search. */
  private final Set<String> examined = new HashSet<>();

  private Object shownView;
  private List<String> fired;

  Simulation(boolean explains) {
    this.explains = explains;
  }

  Map<String, Object> answer(Request request) {
    if (request.type.equals("timer") && timerOf(request) == null
        || request.type.equals("resume")
            && SeededPolicy.preemptedAs(request.count("thread")) == null) {
      return Map.of("skipped", true);
    }
    Step step = take(request, explains && !request.flag("replay"));
    history.add(request.line);
    if (!Ending.isOver() && hasNewUnread() && !Unread.reportIfNeverRead()) {
      history.forEach(one -> take(new Request(one), false));
    }
    Map<String, Object> answer = RealTimers.report(step);
    Object view = answer.get("view");
    answer.remove("view", shownView);
    shownView = view;
    if (view != null && step.wantsCrashPoints) {
      answer.put("disk", Disk.toWire(false));
    }
    if (Clock.now > RealTimers.momentOf(request)) {
      answer.put("now", RealTimers.toWire(Clock.now));
    }
    if (step.failingWrite > 0) {
      answer.put("faults", Map.of("write", step.writes));
    }
    if (policy.stopped() > 0) {
      answer.put("preempted", policy.stopped());
    }
    if (fired != null) {
      answer.put("fired", fired);
    }
    Answers.addAny(answer, "spins", Waits.spins());
    Answers.addAny(answer, "note", step.notes);
    return answer;
  }

  private static Alarm timerOf(Request request) {
    long key = request.count("timer");
    return Alarms.earliest(one -> one.key() == key && one.length <= Clock.JUMP);
  }

  private boolean hasNewUnread() {
    boolean hasAny = false;
    for (Throwable failure : Failures.unread()) {
      hasAny |=
          examined.add(failure.getClass() + Place.suffix(Place.allOf(failure.getStackTrace())));
    }
    return hasAny;
  }

  private Step take(Request request, boolean isShown) {
    if (request.isStart()) {
      Incarnation.restart(request, policy, true);
    }
    Step step = Incarnation.beginStep(request, isShown);
    step.wantsCrashPoints = request.flag("may_crash");
    policy.beginStep(
        request.number("seed"),
        request.isStart() || request.input.equals("begin") ? 0 : request.count("preempt"),
        request.count("one_in"),
        request.flag("others_first"));
    Clock.now = Math.max(Clock.now, RealTimers.momentOf(request));
    fired = null;
    if (Ending.isOver()) {
      return step;
    }
    switch (request.type) {
      case "start" -> Incarnation.start();
      case "timer" -> Alarms.fireOnTime(timerOf(request));
      case "resume" -> SeededPolicy.resume(request.count("thread"));
      case "long_timers" -> fired = RealTimers.fireLongOnes();
      default -> Incarnation.take(request);
    }
    Incarnation.settle();
    Incarnation.endStep();
    return step;
  }
}
