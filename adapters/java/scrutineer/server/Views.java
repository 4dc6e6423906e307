package scrutineer.server;

import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import scrutineer.hook.Work;
import scrutineer.json.Json;
import scrutineer.program.Cluster;
import scrutineer.program.Declarations;
import scrutineer.program.Place;
import scrutineer.sched.Scheduler;
import scrutineer.step.Ending;

/** Reads the adapter's view, and gives it the form of the wire. */
final class Views {
  private Views() {}

  /** Returns null if the node has ended. A failing view is the adapter's fault, and no finding. */
  static Map<String, Object> read() {
    if (Ending.isOver()) {
      return null;
    }
    try {
      return Scheduler.outside(() -> converted(Node.current.view.call()));
    } catch (Throwable failure) {
      Ending.refuse(
          "the adapter's view throws "
              + failure
              + Place.suffix(Place.allOf(failure.getStackTrace())));
      return null;
    }
  }

  /** Returns null if the view cannot be read now, as in the middle of a change. */
  static Map<String, Object> peek() {
    if (Node.current.view == null || Ending.isOver()) {
      return null;
    }
    Map<String, Object> view = read();
    Ending.takeBack();
    return view;
  }

  /**
   * This only decides the names of inputs, and who gets a write. Scrutineer reads the role itself.
   */
  static boolean leads(Map<String, Object> view) {
    String role = String.valueOf(view.get("role")).toLowerCase(Locale.ROOT);
    int at = role.indexOf("leader");
    return at >= 0 && !role.substring(0, at).matches(".*no[nt].*");
  }

  /** Is false if the view cannot be read now. */
  static boolean isStandby() {
    Map<String, Object> view = peek();
    return view != null && !leads(view);
  }

  private static Map<String, Object> converted(Map<String, Object> given) {
    Map<String, Object> view = new TreeMap<>();
    given.forEach((name, value) -> view.put(name, plain(value)));
    if (Declarations.store != null && Work.isUnderWay()) {
      view.put("role", "leader");
    } else if (Declarations.store != null) {
      view.putIfAbsent("role", false);
    }
    if (view.get("role") instanceof Boolean leads) {
      view.put("role", leads ? "leader" : "peer");
    } else if (view.get("role") instanceof Number number) {
      throw Ending.refuse(
          "the view's role is "
              + number
              + ", which has no name; give it a text, an enum, or true for a leader");
    }
    if (view.get("term") instanceof Long term && term < 0) {
      view.put("term", 0L); // Some code begins at -1.
    }
    Object vote = view.get("voted_for");
    if ("".equals(vote)) {
      view.put("voted_for", null);
    } else if (vote != null && !Cluster.nodes.contains(vote)) {
      if (Node.current.hasFoundDisk) { // Its first vote would have shown a mistake of the adapter.
        throw Ending.panic(
            "after its restart the node has voted for " + Json.text(vote) + ", which is not a node",
            List.of());
      }
      throw Ending.refuse(
          "the view's voted_for is "
              + Json.text(vote)
              + "; accepted: null, or a name such as n1, which Sim.name(1) returns");
    }
    return view;
  }

  private static Object plain(Object value) {
    return switch (value) {
      case null -> null;
      case Boolean _ -> value;
      case Double _, Float _ -> value.toString();
      case Number number -> number.longValue();
      case Enum<?> constant -> constant.name();
      case AtomicBoolean flag -> flag.get();
      case AtomicReference<?> reference -> plain(reference.get());
      case Optional<?> optional -> plain(optional.orElse(null));
      case Collection<?> items -> items.stream().map(Views::plain).toList();
      case Map<?, ?> members -> {
        Map<String, Object> copy = new TreeMap<>();
        members.forEach((name, one) -> copy.put(String.valueOf(name), plain(one)));
        yield copy;
      }
      default -> value.toString();
    };
  }
}
