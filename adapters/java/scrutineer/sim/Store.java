package scrutineer.sim;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import scrutineer.clock.Clock;
import scrutineer.json.Json;
import scrutineer.program.Declarations;
import scrutineer.step.Ending;

/** Checks the adapter's words for its store, since Scrutineer would ignore a misspelt one. */
final class Store {
  private static final Map<String, List<String>> OPTIONS =
      new TreeMap<>(
          Map.of(
              "kubernetes", List.of("files"),
              "postgres", List.of("migrations", "schema", "view"),
              "redis", List.of("lease"),
              "zookeeper", List.of("lease")));

  private Store() {}

  static void declare(String name, Map<String, Object> options) {
    require("store", name, List.copyOf(OPTIONS.keySet()));
    options.keySet().forEach(one -> require("option", one, OPTIONS.get(name)));
    options.computeIfPresent("files", (_, one) -> one instanceof String ? List.of(one) : one);
    Clock.origin = Clock.START - Clock.START % Clock.SECOND;
    options.put("epoch", Clock.origin / Clock.SECOND);
    Declarations.store =
        Json.object("service", "store", "tick", "1s", "sockets", true, name, options);
  }

  private static void require(String kind, String word, List<String> known) {
    if (!known.contains(word)) {
      throw Ending.refuse(
          "Sim.useStore gets the unknown " + kind + " '" + word + "'",
          "accepted: " + String.join(", ", known));
    }
  }
}
