package scrutineer.state;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import scrutineer.jvm.Internals;
import scrutineer.jvm.Slot;
import scrutineer.program.Declarations;
import scrutineer.program.Libraries;

/** A shape says what a state has of the objects of one class. */
public final class Shape {
  /** The objects of these types hold nothing of a node, or only what the runtime replaces. */
  private static final Set<String> OPAQUE_TYPES =
      Set.of(
          "java.io.PrintStream",
          "java.lang.ClassLoader",
          "java.lang.ClassValue",
          "java.lang.Module",
          "java.lang.Runtime",
          "java.lang.System$Logger",
          "java.lang.ThreadGroup",
          "java.lang.invoke.MethodHandle",
          "java.lang.invoke.VarHandle",
          "java.lang.ref.Cleaner",
          "java.lang.ref.Cleaner$Cleanable",
          "java.lang.ref.ReferenceQueue",
          "java.nio.channels.spi.AbstractInterruptibleChannel$1",
          "java.nio.file.FileSystem",
          "java.security.Provider",
          "java.text.Format",
          "java.time.format.DateTimeFormatter",
          "java.util.TimeZone",
          "java.util.Random",
          "java.util.SplittableRandom",
          "java.util.concurrent.Executors$DefaultThreadFactory",
          "java.util.concurrent.ForkJoinPool$WorkQueue",
          "java.util.concurrent.locks.AbstractQueuedLongSynchronizer$Node",
          "java.util.concurrent.locks.AbstractQueuedSynchronizer$Node",
          "javax.management.MBeanServer",
          "sun.nio.ch.NativeThreadSet",
          "sun.nio.ch.FileLockTable");

  /** These fields are caches, or counters that no code reads. A name may have its class. */
  private static final Set<String> IDLE_FIELDS =
      Set.of(
          "modCount",
          "expectedModCount",
          "memoizedSize",
          "memoizedSerializedSize",
          "memoizedHashCode",
          "memoizedIsInitialized",
          "AbstractMap.keySet",
          "AbstractMap.values",
          "HashMap.entrySet",
          "TreeMap.entrySet",
          "ConcurrentHashMap.entrySet",
          "ConcurrentHashMap.keySet",
          "ConcurrentHashMap.values",
          "ImmutableMap.entrySet",
          "ImmutableMap.keySet",
          "ImmutableMap.values",
          "Enum.hash",
          "Date.cdate",
          "LiteralByteString.hash",
          "ByteString.hash",
          "ScheduledFutureTask.sequenceNumber",
          "ScheduledFutureTask.heapIndex",
          "ScheduledFutureTask.time",
          "Sync.cachedHoldCounter",
          "Sync.firstReader",
          "Sync.firstReaderHoldCount",
          "BaseThreadFactory.count",
          "ThreadPerTaskExecutor.key",
          "ThreadPerTaskExecutor.threads",
          "ThreadLocal.threadLocalHashCode",
          "TimerTask.nextExecutionTime");

  private static final ClassValue<Shape> ALL =
      new ClassValue<>() {
        @Override
        protected Shape computeValue(Class<?> type) {
          return new Shape(type);
        }
      };

  private static int count;

  /** The name is the same in every process, also for a lambda. */
  public final String name;

  public final String shortName;
  public final Kind kind;
  public final Slot[] slots;

  /** Each slot has one label. It differs from the field's name if a subclass hides that field. */
  public final String[] labels;

  /** No code can tell two equal objects of this class apart, except by {@code ==}. */
  public final boolean isValue;

  /** The class has no hashCode of its own. */
  public final boolean hasIdentityHash;

  /** Shapes count from 0, in an order that differs between processes. */
  final int number = count++;

  private Shape(Class<?> type) {
    boolean isLambda = type.isHidden();
    name =
        isLambda
            ? Internals.nameOfLambda(type)
            : Proxy.isProxyClass(type) ? "Proxy" : type.getName();
    shortName = name.substring(name.lastIndexOf('.') + 1);
    kind = isOpaque(type) ? Kind.NOTHING : Kind.of(type);
    List<Slot> kept = new ArrayList<>();
    boolean isImmutable = !type.isArray();
    for (Class<?> owner = type;
        owner != null && kind != Kind.NOTHING;
        owner = owner.getSuperclass()) {
      for (Slot slot : Slot.declaredBy(owner, false)) {
        if (!isImitated(owner) && !isIdle(slot.field)) {
          kept.add(slot);
          isImmutable &= slot.is(Modifier.FINAL);
        }
      }
    }
    slots = kept.toArray(new Slot[0]);
    Set<String> taken = new HashSet<>();
    labels = new String[slots.length];
    for (int i = 0; i < slots.length; i++) {
      labels[i] = taken.add(slots[i].name) ? slots[i].name : slots[i].name + "#" + i;
    }
    hasIdentityHash = !type.isInterface() && !type.isPrimitive() && hashesByIdentity(type);
    isValue = kind == Kind.FIELDS && isImmutable && (isLambda || !hasIdentityHash);
  }

  public static Shape of(Class<?> type) {
    return ALL.get(type);
  }

  private static boolean hashesByIdentity(Class<?> type) {
    try {
      return type.getMethod("hashCode").getDeclaringClass() == Object.class;
    } catch (NoSuchMethodException | LinkageError unreadable) {
      return true; // Some method names a class that the class path lacks.
    }
  }

  /** The runtime keeps the state of threads and pools itself, so the JDK's fields do not count. */
  private boolean isImitated(Class<?> owner) {
    return (kind == Kind.THREAD || kind == Kind.POOL || kind == Kind.ERROR)
        && owner.getModule().isNamed();
  }

  /** Says whether the state lacks a field. The runtime's own classes mark those as transient. */
  public static boolean isIdle(Field field) {
    Class<?> owner = field.getDeclaringClass();
    String type = owner.getName();
    String simple = type.substring(Math.max(type.lastIndexOf('.'), type.lastIndexOf('$')) + 1);
    if (type.startsWith("scrutineer.")) {
      return Modifier.isTransient(field.getModifiers());
    }
    boolean isKnown =
        owner.getModule().isNamed()
            || type.startsWith("com.google.protobuf.")
            || type.startsWith("com.google.common.collect.");
    return (isKnown || field.getName().startsWith("memoized"))
            && (IDLE_FIELDS.contains(field.getName())
                || IDLE_FIELDS.contains(simple + "." + field.getName()))
        || !owner.getModule().isNamed() && Declarations.leavesOut(field);
  }

  private static boolean isOpaque(Class<?> type) {
    if (type == null) {
      return false;
    }
    for (Class<?> one : type.getInterfaces()) {
      if (isOpaque(one)) {
        return true;
      }
    }
    String name = type.getName();
    return OPAQUE_TYPES.contains(name)
        || name.equals("java.lang.reflect.AccessibleObject")
        || Libraries.isIgnored(name)
        || Declarations.leavesOut(name)
        || isOpaque(type.getSuperclass());
  }
}
