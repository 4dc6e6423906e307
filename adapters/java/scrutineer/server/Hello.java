package scrutineer.server;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import scrutineer.choice.Choice;
import scrutineer.hook.Replacements;
import scrutineer.json.Json;
import scrutineer.network.Bodies;
import scrutineer.network.Calls;
import scrutineer.program.Cluster;
import scrutineer.program.Declarations;

/** Says what the runtime can do, and what its answers rest on. */
public final class Hello {
  /** These are the runtime's own settings. */
  public static final Map<String, Object> SETTINGS =
      Json.object(
          "undo",
          Json.object(
              "default",
              true,
              "for_progress",
              false,
              "sentence",
              "a reply that changes nothing, such as a vote that comes too late, counts as lost;"
                  + " this saves most states"),
          "power_loss",
          Json.object(
              "default", false, "sentence", "a crash may also drop what the files have not synced"),
          "preempt_depth",
          count(1, 1, "events that pass a preempted thread, at most"),
          "max_handlers",
          count(2, 1, "handlers that wait at one node, at most"),
          "max_writes",
          count(1, 0, "writes of a client to the leader of one term, at most"));

  static final List<String> SETTINGS_OF_PEERS =
      List.of("undo", "preempt_depth", "max_handlers", "max_writes");

  private Hello() {}

  private static Map<String, Object> count(int usual, int least, String sentence) {
    return Json.object("default", usual, "min", least, "max", 8, "sentence", sentence);
  }

  static Map<String, Object> answer(String name) {
    List<String> hidden = new ArrayList<>(Bodies.HIDDEN);
    hidden.addAll(Declarations.HIDDEN);
    Map<String, Object> answer =
        Json.object(
            "version",
            1,
            "name",
            name,
            "sentence",
            "ordinary Java",
            "settings",
            Declarations.SETTINGS,
            "assumes",
            assumptions(),
            "hides",
            hidden,
            "coverage",
            "lcov");
    for (String ability : List.of("events", "waits", "digests", "stays", "simulation", "clients")) {
      answer.put(ability, true);
    }
    if (Declarations.store != null) {
      answer.putAll(Declarations.store);
    }
    Answers.addAny(answer, "relies_on", omissions());
    return answer;
  }

  /** Even the short report names these, since the adapter has taken behaviour away. */
  private static List<String> omissions() {
    List<String> all = new ArrayList<>();
    add(all, "these timers never fire: ", Declarations.DEAD_TIMERS);
    add(
        all,
        "these messages are always lost: ",
        Calls.LOST.stream().map(Class::getSimpleName).toList());
    return all;
  }

  private static List<String> assumptions() {
    List<String> all = new ArrayList<>(Declarations.ASSUMPTIONS);
    all.addAll(Choice.assumptions());
    all.add("each write is seen by all threads at once, also without volatile or a lock");
    all.add("the code depends on the order of old timestamps, but not on their ages");
    all.add(
        "the code does not depend on the JDK's static fields, on the names and ids of threads, or"
            + " on how many threads of a pool are idle");
    all.add(
        Cluster.isOn("power_loss")
            ? "a loss of power drops all data that is not synced or none, no write is torn, and"
                + " what a restart finds counts as synced"
            : "a crash keeps all that was written to files, synced or not (power_loss=true drops"
                + " that)");
    add(all, "the code does not depend on what is left out: ", Declarations.LEFT_OUT);
    add(
        all,
        "the adapter replaces ",
        Replacements.ALL.stream()
            .limit(Replacements.ofAdapter)
            .map(one -> one.className() + "." + one.method())
            .toList());
    return all;
  }

  private static void add(List<String> all, String beginning, List<String> names) {
    if (!names.isEmpty()) {
      all.add(beginning + String.join(", ", names));
    }
  }
}
