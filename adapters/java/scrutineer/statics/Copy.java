package scrutineer.statics;

import java.lang.reflect.Array;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import scrutineer.jvm.Slot;

/** A copy has the values of one object's fields, or the elements of one array. */
final class Copy {
  final LibraryStatics.Root root;
  private final Object object;
  private final Slot[] slots;

  /** This is an array like the object, or else it has one value for each slot. */
  private Object values;

  Copy(LibraryStatics.Root root, Object object, Slot[] slots) {
    this.root = root;
    this.object = object;
    this.slots = slots;
    renew();
  }

  private boolean isArray() {
    return object.getClass().isArray();
  }

  void renew() {
    if (isArray()) {
      values = Array.newInstance(object.getClass().componentType(), Array.getLength(object));
      System.arraycopy(object, 0, values, 0, Array.getLength(object));
    } else {
      values = Arrays.stream(slots).map(slot -> slot.get(object)).toArray();
    }
  }

  void restore() {
    if (isArray()) {
      System.arraycopy(values, 0, object, 0, Array.getLength(object));
    }
    for (int i = 0; i < slots.length; i++) {
      slots[i].set(object, ((Object[]) values)[i]);
    }
  }

  boolean canChange() {
    return isArray()
        ? Array.getLength(object) > 0
        : Arrays.stream(slots).anyMatch(slot -> !slot.is(Modifier.FINAL));
  }

  boolean differs() {
    if (!(values instanceof Object[] old)) {
      return !Objects.deepEquals(values, object);
    }
    Object[] elements = object instanceof Object[] array ? array : null;
    for (int i = 0; i < old.length; i++) {
      if (elements != null ? elements[i] != old[i] : !slots[i].has(object, old[i])) {
        return true;
      }
    }
    return false;
  }

  List<Object> references() {
    List<Object> all = new ArrayList<>();
    for (Object one : values instanceof Object[] objects ? objects : new Object[0]) {
      if (one != null) {
        all.add(one);
      }
    }
    return all;
  }
}
