package scrutineer.standin;

import java.util.TimerTask;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import scrutineer.jvm.Slot;
import scrutineer.program.Place;
import scrutineer.state.Shape;

/** Looks through the JDK's wrappers of a task, to the user's code. */
final class Tasks {
  private static final ClassValue<String> NAMES =
      new ClassValue<>() {
        @Override
        protected String computeValue(Class<?> type) {
          String[] parts = Shape.of(type).shortName.split("::");
          return parts.length == 1
              ? parts[0]
              : Place.functionName(parts[0], parts[parts.length - 1]);
        }
      };

  private Tasks() {}

  static Object unwrapped(Object task) {
    if (task.getClass().getClassLoader() == null && !(task instanceof Thread)) {
      for (Slot slot : Shape.of(task.getClass()).slots) {
        Class<?> type = slot.field.getType();
        boolean isTask =
            type == Runnable.class
                || type == Callable.class
                || type == Supplier.class
                || type == TimerTask.class;
        if (isTask && slot.get(task) != null) {
          return unwrapped(slot.get(task));
        }
      }
    }
    return task;
  }

  /** Returns a name such as {@code Node.tick}, which is the same in every process. */
  static String nameOf(Object task) {
    return NAMES.get(unwrapped(task).getClass());
  }

  /** Says whether two tasks have one class, and the same objects and numbers in their fields. */
  static boolean areAlike(Object first, Object second) {
    Object one = unwrapped(first);
    Object other = unwrapped(second);
    if (one.getClass() != other.getClass()) {
      return false;
    }
    for (Slot slot : Shape.of(one.getClass()).slots) {
      if (!slot.has(other, slot.get(one))) {
        return false;
      }
    }
    return true;
  }
}
