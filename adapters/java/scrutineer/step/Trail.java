package scrutineer.step;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import scrutineer.json.Json;
import scrutineer.program.Declarations;
import scrutineer.program.Place;

/** Writes the notes of a trace: which line has changed the view or the disk, or has sent. */
public final class Trail {
  private static final int CALLERS_MAX = 2;

  /** This is true only in the steps that a trace shows. */
  public static boolean isOn;

  private static Supplier<Map<String, Object>> reader;
  private static Map<String, Object> view;

  private Trail() {}

  /** The supplier returns null if it cannot read the view, as in the middle of a change. */
  public static void watch(Supplier<Map<String, Object>> viewReader) {
    reader = viewReader;
    view = reader.get();
  }

  public static void say(String text) {
    if (isOn) {
      Step.current.notes.add(text);
    }
  }

  /** Adds a text that helps to explain a finding. */
  public static void explain(String text) {
    if (isOn) {
      Step.current.notes.add(Json.object("text", text, "why", true));
    }
  }

  /** Notes that the running line changes something, such as {@code (disk)}. */
  public static void addHere(String text, String change) {
    if (isOn) {
      add(text, Place.here(), List.of(change));
    }
  }

  /** Names the project's line behind a client's frames. A client's own thread has no such line. */
  public static void addInProject(String text, String change) {
    if (isOn) {
      add(text, fromProjectOn(Place.here()), List.of(change));
    }
  }

  public static List<Place> fromProjectOn(List<Place> places) {
    return places.stream().dropWhile(one -> !one.isInProject()).toList();
  }

  /** Is called after each write of the user's code, and notes it if the view has changed. */
  public static void afterWrite() {
    Map<String, Object> now = view == null ? null : reader.get();
    if (now == null || now.equals(view)) {
      return;
    }
    List<String> names = new ArrayList<>();
    List<String> phrases = new ArrayList<>();
    now.forEach(
        (name, value) -> {
          if (!Objects.equals(value, view.get(name))) {
            names.add(name);
            phrases.add(name + " = " + (value instanceof String word ? word : Json.text(value)));
          }
        });
    view = now;
    List<Place> places = Place.here();
    List<Place> own = Declarations.store == null ? List.of() : fromProjectOn(places);
    add("sets " + String.join(", ", phrases), own.isEmpty() ? places : own, names);
  }

  public static void add(String text, List<Place> places, List<String> changes) {
    if (isOn && !places.isEmpty()) {
      Map<String, Object> note = noteAt(text, places);
      note.putAll(Json.object("changes", changes, "quiet", true));
      Step.current.notes.add(note);
    }
  }

  public static Map<String, Object> noteAt(String text, List<Place> places) {
    Map<String, Object> note = Json.object("text", text);
    if (!places.isEmpty()) {
      note.putAll(places.getFirst().toWire());
      note.put("callers", places.stream().skip(1).limit(CALLERS_MAX).map(Place::toWire).toList());
    }
    return note;
  }
}
