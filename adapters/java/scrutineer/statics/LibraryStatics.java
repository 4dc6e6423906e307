package scrutineer.statics;

import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.WeakHashMap;
import scrutineer.jvm.Mode;
import scrutineer.jvm.Slot;
import scrutineer.program.Declarations;
import scrutineer.sched.Scheduler;
import scrutineer.state.Dump;
import scrutineer.state.Kind;
import scrutineer.state.Shape;
import scrutineer.step.Ending;

/**
 * Keeps the static fields of libraries, enums and interfaces apart between nodes.
 *
 * <p>Their initialisers are too slow to repeat. So each runs once, outside any node, and this class
 * copies all that the static fields then reach. A start puts back what the last node has changed,
 * and a state has each field that reaches a change.
 */
public final class LibraryStatics {
  record Root(String name, Class<?> owner, Slot slot) {}

  private static final List<Copy> COPIES = new ArrayList<>();
  private static final Map<Object, Root> KNOWN = new IdentityHashMap<>();
  private static final Map<Object, String> CONSTANTS = new IdentityHashMap<>();

  /** Each has the keys that its initialiser has put there. */
  private static final Map<Map<?, ?>, List<?>> WEAK_MAPS = new IdentityHashMap<>();

  private static final Deque<Class<?>> RUNNING = new ArrayDeque<>();
  private static final List<Class<?>> FINISHED = new ArrayList<>();

  /** The node had changed these before the outermost initialiser began. */
  private static List<Copy> changedBefore = List.of();

  private static Scheduler.Outside outside;

  /** So many calls that make a logger are running. They count as initialisers that are left out. */
  public static int loggersInSetup;

  private LibraryStatics() {}

  /** Returns the innermost class whose initialiser is running, or null. */
  public static Class<?> initialising() {
    return RUNNING.peek();
  }

  public static boolean isInLeftOutInitialiser() {
    return loggersInSetup > 0
        || RUNNING.stream().anyMatch(one -> Declarations.leavesOut(one.getName()));
  }

  /** Refuses an initialiser that would hand what one node has to all later ones. */
  public static void requireUnread(String what) {
    if (initialising() != null && Declarations.areFinal && !isInLeftOutInitialiser()) {
      throw Ending.refuse(
          "the static initialiser of "
              + initialising().getName()
              + ", which runs only once, reads the node's "
              + what,
          "read it in a method, or let the adapter set that field in each start, or a property"
              + " before Sim.main");
    }
  }

  public static void beginInitialiser(Class<?> type) {
    if (RUNNING.isEmpty()) {
      outside = new Scheduler.Outside();
      changedBefore = changed();
    }
    RUNNING.push(type);
  }

  public static void endInitialiser(Class<?> type) {
    RUNNING.pop();
    Ending.endInitialiser();
    FINISHED.add(type);
    if (RUNNING.isEmpty()) {
      // A shape depends on what the adapter leaves out, so nothing is copied before it has said so.
      if (Declarations.areFinal) {
        Mode.off(LibraryStatics::copyFinished);
      }
      outside.leave();
    }
  }

  /** Is called when the adapter's main has ended. These classes hold its lambdas. */
  public static void begin(Class<?>... holders) {
    FINISHED.addAll(List.of(holders));
    copyFinished();
  }

  /** Takes the present values as the ones that each node begins with. */
  private static Void copyFinished() {
    for (Copy copy : changed()) {
      if (!changedBefore.contains(copy)) { // An initialiser may register its class elsewhere.
        copy.renew();
        follow(copy.references(), copy.root);
      }
    }
    while (!FINISHED.isEmpty()) {
      Class<?> type = FINISHED.removeFirst();
      if (isReadable(type) && Shape.of(type).kind != Kind.NOTHING) {
        Slot.declaredBy(type, true).forEach(slot -> addRoot(type, slot));
      }
    }
    return null;
  }

  private static boolean isReadable(Class<?> type) {
    try {
      return Shape.of(type) != null;
    } catch (LinkageError absent) {
      return false; // Libraries probe for optional ones by a class with a field of theirs.
    }
  }

  private static void addRoot(Class<?> type, Slot slot) {
    if (Shape.isIdle(slot.field) || slot.field.isSynthetic()) {
      return;
    }
    Root root = new Root(type.getName() + "." + slot.name, type, slot);
    Object value = slot.get(type);
    if (!slot.is(Modifier.FINAL)) {
      COPIES.add(new Copy(root, type, new Slot[] {slot}));
    }
    if (value != null && slot.isReference()) {
      boolean isNew = !KNOWN.containsKey(value);
      follow(List.of(value), root);
      if (isNew
          && slot.is(Modifier.FINAL)
          && KNOWN.containsKey(value)
          && !Shape.of(value.getClass()).isValue) {
        CONSTANTS.put(value, root.name);
      }
    }
  }

  private static void follow(List<Object> objects, Root root) {
    Deque<Object> open = new ArrayDeque<>(objects);
    while (!open.isEmpty()) {
      Object object = open.pop();
      if (object instanceof WeakHashMap<?, ?> table && !isCopied(table)) {
        WEAK_MAPS.computeIfAbsent(table, one -> new ArrayList<>(one.keySet()));
      }
      if (isReadable(object.getClass())
          && isCopied(object)
          && KNOWN.putIfAbsent(object, root) == null) {
        Copy copy = new Copy(root, object, Shape.of(object.getClass()).slots);
        if (copy.canChange()) {
          COPIES.add(copy);
        }
        open.addAll(copy.references());
      }
    }
  }

  /** The JVM's own threads may use other objects of the JDK, so those stay as they are. */
  private static boolean isCopied(Object object) {
    Class<?> type = object.getClass();
    Kind kind = Shape.of(type).kind;
    if (type == BitSet.class
        || type == StringBuilder.class
        || type == StringBuffer.class
        || kind == Kind.BUFFER) {
      return true; // A state has only their content, but they can change.
    } else if (Declarations.store != null && isCache(type)) {
      return false;
    } else if (kind == Kind.NOTHING
        || kind == Kind.THREAD
        || kind == Kind.REFERENCE
        || kind == Kind.TEXT) {
      return false;
    }
    return type.isArray()
        || !type.getModule().isNamed()
        || type.getName().startsWith("java.util.")
        || type == Object.class
        || object instanceof ThreadLocal;
  }

  /**
   * Such a map mostly has what a library has learned about classes. Filling it anew after each
   * start would take most of a run. A search must see it, to tell equal states.
   */
  private static boolean isCache(Class<?> type) {
    return type == WeakHashMap.class || type.getName().endsWith(".ConcurrentReferenceHashMap");
  }

  private static List<Copy> changed() {
    List<Copy> all = new ArrayList<>();
    for (Copy copy : COPIES) {
      if (copy.differs()) {
        all.add(copy);
      }
    }
    return all;
  }

  public static void restart() {
    changed().forEach(Copy::restore);
    // A weak map may also list a node's own objects, such as those that a shutdown waits for.
    WEAK_MAPS.forEach(
        (table, first) -> table.keySet().removeIf(key -> !isCode(key) && !first.contains(key)));
  }

  private static boolean isCode(Object key) {
    return key instanceof AnnotatedElement || key instanceof ClassLoader;
  }

  public static String nameOfConstant(Object object) {
    return CONSTANTS.get(object);
  }

  public static void addTo(Dump dump) {
    Map<String, Root> roots = new TreeMap<>();
    changed().forEach(copy -> roots.put(copy.root.name, copy.root));
    for (Root root : roots.values()) {
      Object value = root.slot.get(root.owner);
      if (value instanceof Enum) { // A singleton may be an enum, and its name alone says nothing.
        for (Slot slot : Shape.of(value.getClass()).slots) {
          dump.add(root.name + "." + slot.name, slot.get(value));
        }
      } else {
        dump.addWhole(root.name, value);
      }
    }
  }
}
