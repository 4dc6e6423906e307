package scrutineer.server;

import java.util.Collection;
import java.util.Map;
import scrutineer.disk.Disk;
import scrutineer.step.Ending;
import scrutineer.step.Step;

/** Writes the members that all kinds of answers have. */
final class Answers {
  private Answers() {}

  static void addAny(Map<String, Object> answer, String name, Collection<?> items) {
    if (!items.isEmpty()) {
      answer.put(name, items);
    }
  }

  static void addEnding(Map<String, Object> answer) {
    answer.putAll(Ending.members());
    if (Ending.isExit()) {
      answer.put("disk", Disk.toWire(true));
    }
  }

  static void addEffects(Map<String, Object> answer, Step step) {
    addAny(answer, "send", step.sent);
    if (step.viewAtSend != null && !step.sent.isEmpty()) {
      answer.put("view_at_send", step.viewAtSend);
    }
    addAny(answer, "sockets", step.sockets);
    addAny(answer, "replies", step.replies);
    addAny(answer, "crash_points", step.crashPoints);
    addAny(answer, "gave_up", step.givenUp);
    if (!step.bounds.isEmpty()) {
      answer.put("bound", String.join("; ", step.bounds));
    }
  }
}
