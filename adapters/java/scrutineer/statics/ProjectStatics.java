package scrutineer.statics;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import scrutineer.jvm.Internals;
import scrutineer.jvm.Slot;
import scrutineer.program.Declarations;
import scrutineer.program.Plan;
import scrutineer.sched.Preemptions;
import scrutineer.state.Dump;
import scrutineer.state.Kind;
import scrutineer.state.Shape;

/**
 * Initialises the project's classes anew after each start, as a new process would. The rewriter
 * turns the initialiser into a method, and calls {@link #use} wherever the JVM would run it.
 */
public final class ProjectStatics {
  public static final String INITIALISER = "scrutineer$initialise";

  private record Entry(Class<?> type, Method initialiser, List<Slot> slots) {}

  private static final Entry[] ENTRIES = new Entry[Plan.RESTARTED_CLASSES.size()];
  private static final BitSet READY = new BitSet();

  /** These classes are initialised only once, as those of a library are. */
  private static final BitSet KEPT = new BitSet();

  private ProjectStatics() {}

  public static void restart() {
    READY.and(KEPT);
  }

  /** The number is the index of a class in the plan. */
  public static void use(int number) {
    if (!READY.get(number)) {
      initialise(number);
    }
  }

  /** Is for code that reads a static field by reflection. */
  public static void use(Class<?> type) {
    Internals.UNSAFE.ensureClassInitialized(type);
    int number = Plan.RESTARTED_CLASSES.indexOf(type.getName());
    if (number >= 0) {
      use(number);
    }
  }

  public static boolean awaitsUse(Class<?> type) {
    int number = Plan.RESTARTED_CLASSES.indexOf(type.getName());
    return Declarations.areFinal && number >= 0 && !READY.get(number);
  }

  private static void initialise(int number) {
    READY.set(number);
    if (ENTRIES[number] == null) {
      ENTRIES[number] = read((String) Plan.RESTARTED_CLASSES.get(number));
    }
    Entry entry = ENTRIES[number];
    entry.slots.forEach(slot -> slot.set(entry.type, null));
    // What the adapter's main has set up must last, since that runs only once.
    boolean isKept = !Declarations.areFinal || Declarations.leavesOut(entry.type.getName());
    KEPT.set(number, isKept);
    if (isKept) {
      LibraryStatics.beginInitialiser(entry.type);
    }
    Preemptions.bans++;
    try {
      if (entry.initialiser != null) {
        Internals.call(entry.initialiser, null);
      }
    } finally {
      Preemptions.bans--;
      if (isKept) {
        LibraryStatics.endInitialiser(entry.type);
      }
    }
  }

  private static Entry read(String name) {
    try {
      Class<?> type = Class.forName(name, true, ClassLoader.getSystemClassLoader());
      List<Slot> slots = new ArrayList<>(Slot.declaredBy(type, true));
      slots.removeIf(slot -> slot.is(Modifier.FINAL)); // The rewriter leaves only constants final.
      for (Method method : type.getDeclaredMethods()) {
        if (method.getName().equals(INITIALISER)) {
          return new Entry(type, method, slots);
        }
      }
      return new Entry(type, null, slots);
    } catch (ClassNotFoundException absent) {
      throw new IllegalStateException(absent);
    }
  }

  public static void addTo(Dump dump) {
    for (int number = READY.nextSetBit(0); number >= 0; number = READY.nextSetBit(number + 1)) {
      Entry entry = ENTRIES[number];
      for (Slot slot : KEPT.get(number) ? List.<Slot>of() : entry.slots) {
        Object value = slot.get(entry.type);
        boolean isOpaque = value != null && Shape.of(value.getClass()).kind == Kind.NOTHING;
        if (!isOpaque && !slot.field.isSynthetic() && !Shape.isIdle(slot.field)) {
          dump.add(entry.type.getName() + "." + slot.name, value);
        }
      }
    }
  }
}
