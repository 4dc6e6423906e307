package scrutineer.step;

import java.util.List;
import java.util.Map;
import scrutineer.json.Json;
import scrutineer.program.Place;

/** Says why the node has stopped. The first reason counts, and lasts until the next start. */
public final class Ending {
  /** These members of an answer give the reason. They are null while the node runs. */
  private static Map<String, Object> members;

  /** After a failed write, an exit with any status is intended. */
  public static boolean hasHadFault;

  /** This error unwinds the user's code. The node has ended even if that code catches it. */
  public static final class Stop extends Error {
    private static final long serialVersionUID = 1;

    Stop(String text) {
      super(text, null, false, false); // From the adapter's main, a stack would hide the text.
    }

    @Override
    public String toString() {
      return getMessage();
    }
  }

  /** A static initialiser has been refused for this reason, or for none if it is null. */
  private static Map<String, Object> ofInitialiser;

  private Ending() {}

  /** Is called at the end of an initialiser that runs only once. */
  public static void endInitialiser() {
    if (members != null && members.containsKey("unsupported")) {
      ofInitialiser = members;
    }
  }

  /** The JVM never runs a failed initialiser again, so later nodes only miss its class. */
  public static void refuseMissingClass(String text) {
    end(text, ofInitialiser != null ? ofInitialiser : Json.object("unsupported", text));
  }

  public static void restart() {
    members = null;
    hasHadFault = false;
  }

  /** Lets the node go on, after an attempt that was allowed to fail. */
  public static void takeBack() {
    members = null;
  }

  public static boolean isOver() {
    return members != null;
  }

  public static boolean isExit() {
    return members != null && members.containsKey("exit");
  }

  public static Map<String, Object> members() {
    return members;
  }

  /** Refuses what the runtime cannot imitate. The text gets the user's line. */
  public static Stop refuse(String what, String advice) {
    return refuse(what + Place.suffix(Place.here()) + "; " + advice);
  }

  public static Stop refuse(String text) {
    return end(text, Json.object("unsupported", text));
  }

  /** Refuses what only a simulation can run. A sweep then goes on, and proves nothing. */
  public static Stop refuseSearch(String text) {
    return end(text, Json.object("unsupported", text, "search_only", true));
  }

  /** Violates {@code no_panic}. */
  public static Stop panic(String text, List<Place> places) {
    if (!isOver()) {
      Trail.add(text, places, List.of());
    }
    return end(text, Json.object("panic", text + Place.suffix(places)));
  }

  public static Stop exit(String text) {
    return end(text, Json.object("exit", text));
  }

  private static Stop end(String text, Map<String, Object> reason) {
    if (members == null) {
      members = reason;
    }
    return new Stop(text);
  }
}
