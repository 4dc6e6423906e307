package scrutineer.state;

import java.lang.ref.Reference;
import java.lang.ref.SoftReference;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.locks.AbstractQueuedLongSynchronizer;
import java.util.concurrent.locks.AbstractQueuedSynchronizer;
import java.util.concurrent.locks.Condition;
import scrutineer.jvm.Internals;
import scrutineer.jvm.Slot;
import scrutineer.sched.Fiber;
import scrutineer.sched.Scheduler;

/** Reads what the JDK keeps of a thread: its task, its thread locals, and where it queues. */
public final class ThreadParts {
  private record Local(Object key, Object value) {}

  /** These are the fields of the list in which threads wait for a condition. */
  private record WaiterList(Slot first, Slot next, Slot thread) {
    static WaiterList of(Class<?> lock) {
      Class<?> node = Internals.type(lock.getName() + "$ConditionNode");
      Class<?> condition = Internals.type(lock.getName() + "$ConditionObject");
      return new WaiterList(
          Slot.of(condition, "firstWaiter"), Slot.of(node, "nextWaiter"), Slot.of(node, "waiter"));
    }
  }

  private static final List<WaiterList> WAITER_LISTS =
      List.of(
          WaiterList.of(AbstractQueuedSynchronizer.class),
          WaiterList.of(AbstractQueuedLongSynchronizer.class));

  private static final List<Slot> MAPS =
      List.of(
          Slot.of(Thread.class, "threadLocals"), Slot.of(Thread.class, "inheritableThreadLocals"));
  private static final Slot TABLE =
      Slot.of(Internals.type("java.lang.ThreadLocal$ThreadLocalMap"), "table");
  private static final Slot VALUE =
      Slot.of(Internals.type("java.lang.ThreadLocal$ThreadLocalMap$Entry"), "value");
  private static final Slot HOLDER = Slot.of(Thread.class, "holder");
  private static final Slot TASK = Slot.of(Internals.type("java.lang.Thread$FieldHolder"), "task");

  public static final Class<?> VIRTUAL =
      Internals.type("java.lang.ThreadBuilders$BoundVirtualThread");
  private static final Slot VIRTUAL_TASK = Slot.of(VIRTUAL, "task");

  private ThreadParts() {}

  static List<Object> of(Thread thread) {
    Fiber fiber = Scheduler.fiberOf(thread);
    // Once a thread has begun, its frames have what it still needs of its task.
    boolean hasBegun = fiber == null ? thread.getState() != Thread.State.NEW : fiber.hasBegun();
    return Arrays.asList(
        hasBegun ? thread.getState() == Thread.State.TERMINATED : taskOf(thread),
        thread.isInterrupted(),
        fiber,
        Dump.sorted(localsOf(thread)));
  }

  /** Returns the Runnable that the thread was made with, or null. */
  public static Object taskOf(Thread thread) {
    return VIRTUAL.isInstance(thread) ? VIRTUAL_TASK.get(thread) : TASK.get(HOLDER.get(thread));
  }

  public static boolean hasLocals(Thread thread) {
    return !localsOf(thread).isEmpty();
  }

  private static List<Local> localsOf(Thread thread) {
    List<Local> all = new ArrayList<>();
    for (Slot slot : MAPS) {
      Object map = slot.get(thread);
      for (Object entry : map == null ? new Object[0] : (Object[]) TABLE.get(map)) {
        Object key = entry == null ? null : ((Reference<?>) entry).get();
        if (key != null && !isCache(key, VALUE.get(entry))) {
          all.add(new Local(key, VALUE.get(entry)));
        }
      }
    }
    return all;
  }

  /** The JDK keeps buffers in thread locals, and some only while it first loads a class. */
  private static boolean isCache(Object key, Object value) {
    if (key.getClass().getName().startsWith("jdk.internal.jimage.")) {
      return true;
    } else if (value == null) {
      return key.getClass() == ThreadLocal.class; // A first read would also give null.
    }
    String type = value.getClass().getName();
    return type.startsWith("jdk.")
        || type.startsWith("sun.")
        || type.startsWith("java.security.Provider$")
        || value instanceof SoftReference
        || Shape.of(value.getClass()).kind == Kind.NOTHING;
  }

  /** Returns null for a condition that the user has implemented. */
  static List<Object> waitersOf(Condition condition) {
    for (WaiterList list : WAITER_LISTS) {
      if (list.first.field.getDeclaringClass().isInstance(condition)) {
        List<Object> threads = new ArrayList<>();
        for (Object at = list.first.get(condition); at != null; at = list.next.get(at)) {
          threads.add(list.thread.get(at));
        }
        return threads;
      }
    }
    return null;
  }
}
