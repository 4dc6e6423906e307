package scrutineer.codec;

import java.lang.invoke.MethodType;
import java.lang.reflect.Array;
import java.lang.reflect.Constructor;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import scrutineer.json.Json;
import scrutineer.jvm.Internals;
import scrutineer.state.Bytes;
import scrutineer.step.Ending;

/** Rebuilds what {@link Encoder} has written. No constructor of the user's classes runs. */
public final class Decoder {
  private static final Map<String, Class<?>> CLASSES = new HashMap<>();

  private Decoder() {}

  public static Object decode(Object json) {
    try {
      return decode(json, Object.class);
    } catch (ReflectiveOperationException | ClassCastException | IllegalArgumentException failure) {
      throw Ending.refuse("a message or a stored value cannot be rebuilt: " + failure);
    }
  }

  private static Object decode(Object json, Class<?> declared) throws ReflectiveOperationException {
    if (json == null || json instanceof Boolean) {
      return json;
    }
    Class<?> type =
        declared.isPrimitive() ? MethodType.methodType(declared).wrap().returnType() : declared;
    Object content = json;
    if (json instanceof Map<?, ?> members && members.get(Encoder.CLASS) instanceof String name) {
      type = classNamed(name);
      Layout.Form form = Layout.of(type).form;
      content =
          form == Layout.Form.FIELDS || form == Layout.Form.PROTOBUF
              ? json
              : members.get(Encoder.CONTENT);
    }
    if (content instanceof Long number) {
      return numberOf(number, type);
    } else if (content instanceof String text) {
      return valueOf(text, type);
    } else if (content instanceof List<?> items) {
      return containerOf(items, type);
    }
    return objectOf(Json.members(content), type);
  }

  private static Class<?> classNamed(String name) throws ClassNotFoundException {
    Class<?> type = CLASSES.get(name);
    if (type == null) {
      type = Class.forName(name, true, ClassLoader.getSystemClassLoader());
      CLASSES.put(name, type);
    }
    return type;
  }

  private static Object numberOf(Long number, Class<?> type) {
    if (type == Long.class) {
      return number;
    } else if (type == Short.class) {
      return number.shortValue();
    } else if (type == Byte.class) {
      return number.byteValue();
    }
    return number.intValue();
  }

  private static Object valueOf(String text, Class<?> type) {
    if (type.isEnum()) {
      for (Object constant : type.getEnumConstants()) {
        if (((Enum<?>) constant).name().equals(text)) {
          return constant;
        }
      }
      throw new IllegalArgumentException(type.getName() + " has no constant " + text);
    } else if (type == byte[].class) {
      return Bytes.parse(text);
    } else if (type == Double.class) {
      return Double.valueOf(text);
    } else if (type == Float.class) {
      return Float.valueOf(text);
    }
    return type == Character.class ? (Object) text.charAt(0) : text;
  }

  @SuppressWarnings("unchecked")
  private static Object containerOf(List<?> items, Class<?> type)
      throws ReflectiveOperationException {
    if (type.isArray()) {
      Object array = Array.newInstance(type.componentType(), items.size());
      for (int i = 0; i < items.size(); i++) {
        Array.set(array, i, decode(items.get(i), type.componentType()));
      }
      return array;
    }
    Object container = emptyOne(type);
    for (int i = 0; i < items.size(); i++) {
      Object item = decode(items.get(i), Object.class);
      if (container instanceof Map<?, ?>) {
        ((Map<Object, Object>) container).put(item, decode(items.get(++i), Object.class));
      } else {
        ((Collection<Object>) container).add(item);
      }
    }
    return container;
  }

  /** A view or an unmodifiable collection arrives as a plain one, as with most serialisers. */
  private static Object emptyOne(Class<?> type) throws ReflectiveOperationException {
    for (var constructor : type == Object.class ? new Constructor<?>[0] : type.getConstructors()) {
      if (constructor.getParameterCount() == 0) {
        return constructor.newInstance();
      }
    }
    if (Map.class.isAssignableFrom(type)) {
      return new LinkedHashMap<>();
    } else if (Set.class.isAssignableFrom(type)) {
      return new LinkedHashSet<>();
    }
    return Queue.class.isAssignableFrom(type) ? new ArrayDeque<>() : new ArrayList<>();
  }

  private static Object objectOf(Map<String, Object> members, Class<?> type)
      throws ReflectiveOperationException {
    Layout layout = Layout.of(type);
    if (layout.form == Layout.Form.PROTOBUF) {
      return layout.fromBytes(Bytes.parse((String) members.get(Encoder.BYTES)));
    }
    Object object = Internals.UNSAFE.allocateInstance(type);
    for (var one : layout.slots.entrySet()) {
      one.getValue().set(object, decode(members.get(one.getKey()), one.getValue().field.getType()));
    }
    return object;
  }
}
