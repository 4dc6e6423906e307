package scrutineer.codec;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import scrutineer.jvm.Internals;
import scrutineer.jvm.Slot;

/** A layout says how the objects of one class travel. */
final class Layout {
  enum Form {
    NUMBER,
    TEXT,
    BYTES,
    ARRAY,
    COLLECTION,
    MAP,
    PROTOBUF,
    FIELDS,
    UNSENDABLE
  }

  /** The wire and the runtime use these members of a body themselves. */
  private static final Set<String> RESERVED =
      Set.of("type", "in_reply_to", "for_client", "rpc", Encoder.CLASS, Encoder.BYTES);

  private static final ClassValue<Layout> ALL =
      new ClassValue<>() {
        @Override
        protected Layout computeValue(Class<?> type) {
          return new Layout(type);
        }
      };

  final Form form;
  final Map<String, Slot> slots = new LinkedHashMap<>();
  private final Class<?> type;

  private Layout(Class<?> type) {
    this.type = type;
    form = formOf(type);
    boolean isProtobuf = form == Form.PROTOBUF;
    for (Class<?> owner = type;
        owner != null && (isProtobuf || form == Form.FIELDS);
        owner = owner.getSuperclass()) {
      for (Slot slot : Slot.declaredBy(owner, false)) {
        // The JDK's classes write their transient fields by hand when they are serialised.
        boolean travels = !slot.is(Modifier.TRANSIENT) || owner.getModule().isNamed();
        if (isProtobuf ? slot.name.endsWith("_") && !slot.name.startsWith("bitField") : travels) {
          String name = isProtobuf ? slot.name.substring(0, slot.name.length() - 1) : slot.name;
          while (RESERVED.contains(name) || slots.containsKey(name)) {
            name += "_";
          }
          slots.put(name, slot);
        }
      }
    }
  }

  static Layout of(Class<?> type) {
    return ALL.get(type);
  }

  private static Form formOf(Class<?> type) {
    boolean isOfJdk = type.getModule().isNamed();
    if (List.of(Long.class, Integer.class, Short.class, Byte.class).contains(type)) {
      return Form.NUMBER;
    } else if (Enum.class.isAssignableFrom(type)
        || List.of(Double.class, Float.class, Character.class).contains(type)) {
      return Form.TEXT;
    } else if (type.isArray()) {
      return type == byte[].class ? Form.BYTES : Form.ARRAY;
    } else if (isOfJdk && Collection.class.isAssignableFrom(type)) {
      return Form.COLLECTION;
    } else if (isOfJdk && Map.class.isAssignableFrom(type)) {
      return Form.MAP;
    }
    for (Class<?> live :
        List.of(Thread.class, Class.class, Executor.class, Future.class, Throwable.class)) {
      if (type.isHidden() || live.isAssignableFrom(type)) {
        return Form.UNSENDABLE;
      }
    }
    Class<?> parent = type.getSuperclass();
    boolean isGenerated =
        parent != null && parent.getName().startsWith("com.google.protobuf.GeneratedMessage");
    return isGenerated ? Form.PROTOBUF : Form.FIELDS;
  }

  /** Says whether the decoder may make an ArrayList of this list, for a field of that type. */
  boolean isUsualFor(Class<?> declared) {
    return form == Form.COLLECTION && declared.isAssignableFrom(ArrayList.class);
  }

  byte[] toBytes(Object message) {
    return (byte[]) Internals.call(method("toByteArray"), message);
  }

  Object fromBytes(byte[] bytes) {
    return Internals.call(method("parseFrom", byte[].class), null, (Object) bytes);
  }

  private Method method(String name, Class<?>... parameters) {
    try {
      return type.getMethod(name, parameters);
    } catch (NoSuchMethodException absent) {
      throw new IllegalStateException(absent);
    }
  }
}
