package scrutineer.state;

import java.lang.StackWalker.StackFrame;
import java.lang.classfile.TypeKind;
import java.lang.invoke.MethodHandle;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import jdk.internal.vm.Continuation;
import jdk.internal.vm.ContinuationScope;
import scrutineer.jvm.Internals;
import scrutineer.jvm.Slot;
import scrutineer.sched.Fiber;
import scrutineer.step.Ending;

/** Reads the live variables of a waiting thread. The JVM gives raw slots, without their types. */
public final class Frames {
  /** The JVM has one object for each method, and that is much faster to get than its name. */
  private record Position(Object method, int offset) {}

  private static final Class<?> INFO = Internals.type("java.lang.LiveStackFrameInfo");
  private static final Class<?> BITS =
      Internals.type("java.lang.LiveStackFrameInfo$PrimitiveSlot64");
  private static final Slot METHOD = Slot.of(INFO, "classOrMemberName");
  private static final Slot LOCALS = Slot.of(INFO, "locals");
  private static final Slot OPERANDS = Slot.of(INFO, "operands");
  private static final Slot MONITORS = Slot.of(INFO, "monitors");
  private static final Slot VALUE = Slot.of(BITS, "value");
  private static final MethodHandle WALKER =
      Internals.handle(
          Internals.type("java.lang.LiveStackFrame"),
          "getStackWalker",
          Set.class,
          ContinuationScope.class,
          Continuation.class);

  private static final Map<Position, Liveness> KNOWN = new HashMap<>();

  private Frames() {}

  /** Returns the place of each frame, the innermost first, and after each place its variables. */
  public static List<Object> of(Fiber fiber) {
    if (fiber.frames == null) {
      fiber.frames = new ArrayList<>();
      for (StackFrame frame : walk(fiber)) {
        add(frame, fiber.frames);
      }
    }
    return fiber.frames;
  }

  public static List<StackFrame> walk(Fiber fiber) {
    List<StackFrame> all = new ArrayList<>();
    if (fiber.status != Fiber.Status.ENDED) {
      try {
        Set<StackWalker.Option> options = Set.of(StackWalker.Option.RETAIN_CLASS_REFERENCE);
        ((StackWalker) WALKER.invokeExact(options, Fiber.SCOPE, fiber.stack)).forEach(all::add);
      } catch (Throwable failure) {
        throw Internals.rethrow(failure);
      }
    }
    return all;
  }

  private static void add(StackFrame frame, List<Object> out) {
    Class<?> owner = frame.getDeclaringClass();
    if (owner == Continuation.class || owner == Fiber.class || Proxy.isProxyClass(owner)) {
      return;
    } else if (((Object[]) MONITORS.get(frame)).length > 0) {
      throw Ending.refuse(
          "a thread waits inside " + frame + ", which holds a monitor of the JVM; wait outside it");
    }
    Position position = new Position(METHOD.get(frame), frame.getByteCodeIndex());
    Liveness live = KNOWN.computeIfAbsent(position, unknown -> Liveness.at(frame));
    out.add(live.place());
    // The JDK's locks count their spins, which would only add states.
    boolean skipsNumbers = owner.getName().startsWith("java.util.concurrent.locks.Abstract");
    Object[] locals = (Object[]) LOCALS.get(frame);
    live.locals()
        .forEach(
            (index, type) -> {
              if (type == TypeKind.REFERENCE || !skipsNumbers) {
                out.add(valueOf(locals[index + type.slotSize() - 1], type));
              }
            });
    for (int i = 0; i < live.operands().size(); i++) {
      TypeKind type = live.operands().get(i);
      if (type != TypeKind.VOID) {
        out.add(valueOf(((Object[]) OPERANDS.get(frame))[i], type));
      }
    }
  }

  private static Object valueOf(Object slot, TypeKind type) {
    if (type == TypeKind.REFERENCE) {
      return BITS.isInstance(slot) ? null : slot;
    }
    long bits = BITS.isInstance(slot) ? (Long) VALUE.get(slot) : 0;
    return type.slotSize() == 2 ? bits : (long) (int) bits;
  }
}
