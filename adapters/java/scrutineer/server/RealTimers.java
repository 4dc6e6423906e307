package scrutineer.server;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import scrutineer.clock.Alarm;
import scrutineer.clock.Alarms;
import scrutineer.clock.Clock;
import scrutineer.hook.Work;
import scrutineer.json.Json;
import scrutineer.program.Declarations;
import scrutineer.step.Ending;
import scrutineer.step.Step;

/** Has the timers of a simulation, whose requests count in microseconds since the first start. */
final class RealTimers {
  private static final long MICROSECOND = 1000;

  private RealTimers() {}

  static long momentOf(Request request) {
    return Clock.origin + request.count("now") * MICROSECOND;
  }

  static long toWire(long moment) {
    return Math.ceilDiv(moment - Clock.origin, MICROSECOND);
  }

  /** Takes the request {@code long_timers}, and returns the names of those that have fired. */
  static List<String> fireLongOnes() {
    List<String> names = new ArrayList<>();
    for (Alarm alarm : List.copyOf(Alarms.all())) {
      if (alarm.length > Clock.JUMP && Alarms.all().contains(alarm)) {
        names.add(alarm.toString());
        alarm.due = Clock.now;
        Alarms.fireOnTime(alarm);
        Incarnation.settle();
      }
    }
    return names;
  }

  static Map<String, Object> report(Step step) {
    Map<String, Object> view = Ballots.shownView();
    Map<String, Object> answer = Json.object();
    if (view == null) {
      Answers.addEnding(answer);
    } else {
      answer.put("view", view);
      answer.put("inputs", inputs(view));
      if (Node.current.put != null) {
        answer.put("clients", true);
      }
      Operations.addOffers(answer);
      Work.report(answer);
      addTimers(answer);
    }
    if (view != null || Ending.isExit()) {
      Answers.addEffects(answer, step);
    }
    return answer;
  }

  private static List<String> inputs(Map<String, Object> view) {
    if (Declarations.store != null) {
      return Node.current.isWaiting ? List.of("begin") : List.of();
    }
    return Clients.takesWrite(view, false) ? List.of("write") : List.of();
  }

  private static void addTimers(Map<String, Object> answer) {
    Alarm next = Alarms.earliest(one -> one.length <= Clock.JUMP);
    if (next != null) {
      long longest = 0;
      for (Alarm one : Alarms.all()) {
        longest = one.length > Clock.JUMP ? longest : Math.max(longest, one.length);
      }
      answer.put("next", toWire(next.due));
      answer.put("timer", next.key());
      answer.put("longest", Math.ceilDiv(longest, MICROSECOND));
    }
  }
}
