package scrutineer.state;

import java.io.FileDescriptor;
import java.lang.ref.Reference;
import java.lang.reflect.Array;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.locks.AbstractQueuedLongSynchronizer;
import java.util.concurrent.locks.AbstractQueuedSynchronizer;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import scrutineer.clock.Clock;
import scrutineer.jvm.Slot;
import scrutineer.sched.Fiber;

/**
 * Describes all that some roots reach, so that equal states get equal digests.
 *
 * <p>A waiting thread is no root. It appears if a timer, a call, a lock or a queue can wake it. A
 * timestamp counts by its distance from the present. Of an old one, only its order counts.
 */
public final class Dump {
  /** The parts above the state answer these questions. */
  public interface Surroundings {
    /** Returns the name of the library's static field that holds this object, or null. */
    String nameOfConstant(Object object);

    /** Returns what counts of a pool or a timer. */
    Object partsOfPool(Object pool);

    String describe(FileDescriptor file);

    /** Removes the name of the process's folder from a text. */
    String withoutFolder(String text);
  }

  private static final Slot CAUSE = Slot.of(Throwable.class, "cause");

  public static Surroundings surroundings;

  private final Digest out;
  private final Identities identities = new Identities();
  private final List<Long> oldMoments = new ArrayList<>();

  public Dump(boolean hasText) {
    out = new Digest(hasText);
    out.open('{');
  }

  /** Adds a root, or a member of the open object. */
  public void add(String name, Object value) {
    out.key(name);
    value(value);
  }

  /** Adds a root with its content, even if it is a library's constant. */
  public void addWhole(String name, Object value) {
    out.key(name);
    if (value == null) {
      out.nothing();
    } else {
      content(value, Shape.of(value.getClass()));
    }
  }

  /** Returns the digest. The text is complete afterwards. */
  public long finish() {
    if (oldMoments.size() > 1) {
      long[] sorted = oldMoments.stream().mapToLong(one -> one).sorted().distinct().toArray();
      out.key("(order of old timestamps)");
      out.open('[');
      for (long one : oldMoments) {
        out.number(Arrays.binarySearch(sorted, one));
      }
      out.close(']');
    }
    out.close('}');
    return out.hash;
  }

  public String text() {
    return out.json == null ? null : out.json.substring(0, out.json.length() - 1);
  }

  /** Sorts objects by their contents, where the JVM's order would differ between processes. */
  public static <T> List<T> sorted(Collection<T> all) {
    List<T> list = new ArrayList<>(all);
    if (list.size() > 1) {
      Map<T, Long> digests = new IdentityHashMap<>();
      for (T one : list) {
        Dump dump = new Dump(false);
        dump.identities.isShallow = true;
        dump.add("", one);
        digests.put(one, dump.out.hash);
      }
      list.sort(Comparator.comparing(digests::get));
    }
    return list;
  }

  private void value(Object object) {
    if (object == null) {
      out.nothing();
      return;
    }
    Shape shape = Shape.of(object.getClass());
    boolean hasParts = shape.kind.compareTo(Kind.BYTES) >= 0;
    String constant = hasParts ? surroundings.nameOfConstant(object) : null;
    if (constant != null) {
      out.text(constant);
    } else {
      content(object, shape);
    }
  }

  private void content(Object object, Shape shape) {
    switch (shape.kind) {
      case NOTHING -> out.text("?");
      case NUMBER -> number(((Number) object).longValue());
      case TEXT -> out.text(surroundings.withoutFolder(object.toString()));
      case ENUM -> out.text(((Enum<?>) object).name());
      case CLASS -> out.text(Shape.of((Class<?>) object).name);
      case TIME ->
          time(
              object instanceof LocalDateTime local
                  ? local.toInstant(ZoneOffset.UTC)
                  : (Instant) object);
      case BYTES -> out.text(Bytes.text((byte[]) object));
      case FILE -> out.text(surroundings.describe((FileDescriptor) object));
      case REFERENCE -> value(((Reference<?>) object).get());
      default -> compound(object, shape);
    }
  }

  private void time(Instant instant) {
    boolean isNear = Clock.momentOf(instant.getEpochSecond()) != 0;
    if (isNear) {
      number(instant.getEpochSecond() * Clock.SECOND + instant.getNano());
    } else {
      out.text(instant.toString());
    }
  }

  private void number(long value) {
    long moment = Clock.momentOf(value);
    if (moment == 0) {
      out.number(value);
    } else if (moment < Clock.now - Clock.JUMP / 2) {
      oldMoments.add(moment);
      out.text("long ago");
    } else {
      out.text("now + " + (moment - Clock.now) + " ns");
    }
  }

  private void compound(Object object, Shape shape) {
    int index = shape.isValue ? -1 : identities.indexOrAdd(object, shape);
    if (index >= 0) {
      out.reference(shape, index);
      return;
    } else if (!identities.enter()) {
      out.text(shape.name);
      return;
    }
    switch (shape.kind) {
      case ARRAY -> array(object);
      case COLLECTION -> items(inOrder(object, (Collection<?>) object), shape);
      case MAP -> map((Map<?, ?>) object, shape);
      case BUFFER -> buffer((ByteBuffer) object, shape);
      default -> {
        out.open('{');
        out.mix(shape.name.hashCode());
        out.key("(class)");
        out.text(shape.shortName);
        members(object, shape);
        out.close('}');
      }
    }
    identities.leave();
  }

  private void array(Object array) {
    out.open('[');
    for (int i = 0, length = Array.getLength(array); i < length; i++) {
      value(array instanceof Object[] objects ? objects[i] : Array.get(array, i));
    }
    out.close(']');
  }

  private void items(Collection<?> items, Shape shape) {
    out.open('[');
    for (Object one : items) {
      value(one);
    }
    out.type(shape);
    out.close(']');
  }

  private void map(Map<?, ?> map, Shape shape) {
    out.open('[');
    Set<?> keys = map.keySet();
    Collection<?> ordered = inOrder(map, keys);
    if (ordered == keys) {
      for (Map.Entry<?, ?> entry : map.entrySet()) {
        value(entry.getKey());
        value(entry.getValue());
      }
    } else {
      for (Object key : ordered) {
        value(key);
        value(map.get(key));
      }
    }
    out.type(shape);
    out.close(']');
  }

  /** The user's classes hash alike in every process, but the JDK's own may hash by address. */
  private static Collection<?> inOrder(Object table, Collection<?> keys) {
    if (!(keys instanceof Set) || keys.size() < 2 || keys instanceof SequencedSet) {
      return keys;
    }
    boolean isByAddress = table instanceof IdentityHashMap || table instanceof WeakHashMap;
    for (Object key : keys) {
      isByAddress |=
          key != null
              && key.getClass().getClassLoader() == null
              && Shape.of(key.getClass()).hasIdentityHash;
    }
    return isByAddress ? sorted(keys) : keys;
  }

  private void buffer(ByteBuffer buffer, Shape shape) {
    byte[] content = new byte[buffer.capacity()];
    buffer.duplicate().clear().get(content);
    items(List.of(buffer.position(), buffer.limit(), content), shape);
  }

  private void members(Object object, Shape shape) {
    for (int i = 0; i < shape.slots.length; i++) {
      Slot slot = shape.slots[i];
      boolean isOfList =
          shape.kind == Kind.LOCK && (slot.name.equals("head") || slot.name.equals("tail"));
      if (shape.kind == Kind.QUEUE ? isOfQueue(slot) : !isOfList) {
        add(shape.labels[i], slot.get(object));
      }
    }
    switch (shape.kind) {
      case QUEUE -> add("(items)", ((Collection<?>) object).toArray());
      case ERROR -> add("(cause)", CAUSE.get(object));
      case LOCK -> add("(waiters)", waitersOf(object));
      case THREAD -> add("(thread)", ThreadParts.of((Thread) object));
      case POOL -> add("(pool)", surroundings.partsOfPool(object));
      case FIBER -> add("(frames)", Frames.of((Fiber) object));
      default -> {
        if (object instanceof Condition) {
          add("(waiters)", ThreadParts.waitersOf((Condition) object));
        }
      }
    }
  }

  private static boolean isOfQueue(Slot slot) {
    Class<?> type = slot.field.getType();
    return Lock.class.isAssignableFrom(type)
        || type == Condition.class
        || slot.name.equals("capacity");
  }

  private static Object waitersOf(Object lock) {
    return lock instanceof AbstractQueuedSynchronizer small
        ? small.getQueuedThreads()
        : ((AbstractQueuedLongSynchronizer) lock).getQueuedThreads();
  }
}
