package scrutineer.disk;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import scrutineer.clock.Clock;
import scrutineer.json.Json;
import scrutineer.jvm.Mode;
import scrutineer.program.Cluster;
import scrutineer.program.Place;
import scrutineer.step.Step;
import scrutineer.step.Trail;

/** Has what survives a crash: the files, and the value that the adapter has stored. */
public final class Disk {
  private static final String STORED = "(stored)";
  private static final int POINTS_MAX = 15;

  /** The folder has these files, unless it is dirty. */
  private static TreeMap<String, String> image = new TreeMap<>();

  private static boolean isDirty = true;
  private static Object stored;

  /** This is null unless a crash may lose what is not synced. */
  private static Durability durability;

  /** The next crash point comes right after this change. It is null if there has been none. */
  private static Map<String, Object> lastChange;

  private Disk() {}

  /** Gives a new process its disk, as the wire has it. */
  public static void mount(Object disk) {
    TreeMap<String, String> wanted = new TreeMap<>();
    stored = null;
    lastChange = null;
    durability = null;
    for (Map.Entry<String, Object> one :
        (disk == null ? Map.<String, Object>of() : Json.members(disk)).entrySet()) {
      if (one.getKey().equals(STORED)) {
        stored = one.getValue();
      } else {
        wanted.put(one.getKey(), (String) one.getValue());
      }
    }
    Folder.write(files(), wanted);
    image = wanted;
    durability = Cluster.isOn("power_loss") ? new Durability(wanted) : null;
  }

  private static TreeMap<String, String> files() {
    if (isDirty) {
      image = Mode.off(Folder::read);
      isDirty = false;
      if (durability != null) {
        durability.follow(image);
      }
    }
    return image;
  }

  public static Object stored() {
    return stored;
  }

  public static void store(Object value) {
    beforeChange("stores its state");
    stored = value;
  }

  /** Lets a crash come here, and notes the change that follows. */
  static void beforeChange(String what) {
    noteCrashPoint();
    if (durability != null) {
      files();
    }
    lastChange = Map.of();
    if (Trail.isOn) {
      Trail.addHere(what, "(disk)");
      lastChange =
          Trail.noteAt("the crash comes right after " + Cluster.me + " " + what, Place.here());
      lastChange.put("why", true);
    }
  }

  static void beforeWrite(String what) {
    beforeChange(what);
    isDirty = true;
  }

  static void beforeRename(String from, String to) {
    beforeWrite("renames " + from + " to " + to);
    if (durability != null) {
      durability.rename(from, to);
    }
  }

  static void sync(String path) {
    if (durability != null) {
      beforeChange("syncs " + path);
      syncUnseen(path);
    }
  }

  /** Syncs without a crash point before it. */
  static void syncUnseen(String path) {
    if (durability != null) {
      durability.sync(path, files());
    }
  }

  /** Returns the disks that a crash may leave now, the worst first. */
  private static List<Object> afterCrash() {
    TreeMap<String, String> whole = files();
    List<Object> all = new ArrayList<>();
    for (Map<String, String> one :
        durability == null
            ? List.of(whole)
            : List.of(durability.afterLoss(true), durability.afterLoss(false), whole)) {
      Map<String, Object> disk = new LinkedHashMap<>(one);
      if (stored != null) {
        disk.put(STORED, stored);
      }
      all.add(disk.isEmpty() ? null : disk);
    }
    return all;
  }

  /** Returns the wire's member {@code disk}. An exit loses nothing. */
  public static Object toWire(boolean isExit) {
    return isExit ? afterCrash().getLast() : afterCrash().getFirst();
  }

  /** Returns the files as the node sees them, if those are more than a crash would leave. */
  public static Object unsynced() {
    return durability == null ? null : Json.text(afterCrash());
  }

  /** Lets a crash come here. The later of two points with one disk covers both. */
  public static void noteCrashPoint() {
    FilePatches.finishWrite();
    Step step = Step.current;
    for (Object disk : step.wantsCrashPoints ? afterCrash() : List.of()) {
      Map<String, Object> point = Json.object("sent", step.sent.size(), "disk", disk);
      if (!step.replies.isEmpty()) {
        point.put("replied", step.replies.size());
      }
      if (lastChange != null && !lastChange.isEmpty()) {
        point.put("note", lastChange);
      }
      step.crashPoints.removeIf(one -> Objects.equals(one.get("disk"), disk));
      step.crashPoints.add(point);
    }
  }

  /** The wire has one disk for a crash between two steps, so milder losses become crash points. */
  public static void endStep() {
    FilePatches.finishWrite();
    Step step = Step.current;
    if (durability != null && step.wantsCrashPoints) {
      noteCrashPoint();
      if (lastChange != null && !durability.afterLoss(false).equals(files())) {
        Trail.explain(Cluster.me + " has not synced what it has written");
      }
    }
    lastChange = null;
    if (!step.crashPoints.isEmpty()) {
      Object last = toWire(false);
      step.crashPoints.removeIf(one -> Objects.equals(one.get("disk"), last));
    }
    if (step.crashPoints.size() > POINTS_MAX) {
      step.crashPoints.subList(POINTS_MAX, step.crashPoints.size()).clear();
      if (!Clock.isReal) { // A simulation tries only some crashes anyway.
        Step.bound("a step has only its first " + POINTS_MAX + " crash points");
      }
    }
  }
}
