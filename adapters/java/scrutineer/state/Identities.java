package scrutineer.state;

import java.util.Arrays;
import java.util.IdentityHashMap;
import java.util.Map;

/**
 * Numbers the objects that a dump has met. Each class counts from 0, so two dumps differ little.
 */
final class Identities {
  /** An object's first identity hash is slow, so a short list is searched instead. */
  private static final int LIST_MAX = 12;

  private static final int SHALLOW_DEPTH = 4;

  private static final class OfClass {
    final Object[] first = new Object[LIST_MAX];
    Map<Object, Integer> others;
    int count;
  }

  /** The dump only sorts objects, so it need not go far. */
  boolean isShallow;

  private OfClass[] classes = new OfClass[256];
  private int depth;

  /** Returns the object's number, or -1 if it is new. */
  int indexOrAdd(Object object, Shape shape) {
    if (shape.number >= classes.length) {
      classes = Arrays.copyOf(classes, 2 * shape.number);
    }
    if (classes[shape.number] == null) {
      classes[shape.number] = new OfClass();
    }
    OfClass met = classes[shape.number];
    for (int i = 0; i < Math.min(met.count, LIST_MAX); i++) {
      if (met.first[i] == object) {
        return i;
      }
    }
    if (met.count < LIST_MAX) {
      met.first[met.count++] = object;
      return -1;
    } else if (met.others == null) {
      met.others = new IdentityHashMap<>();
    }
    Integer known = met.others.putIfAbsent(object, met.count);
    met.count += known == null ? 1 : 0;
    return known == null ? -1 : known;
  }

  /** Says whether the dump may look inside the next object. If so, {@link #leave} follows. */
  boolean enter() {
    if (isShallow && depth == SHALLOW_DEPTH) {
      return false;
    }
    depth++;
    return true;
  }

  void leave() {
    depth--;
  }
}
