package scrutineer.codec;

import java.lang.reflect.Array;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import scrutineer.clock.Clock;
import scrutineer.json.Json;
import scrutineer.jvm.Slot;
import scrutineer.program.Declarations;
import scrutineer.state.Bytes;
import scrutineer.step.Ending;

/** Writes a message or a stored value as JSON, by reflection. {@link Decoder} reads it. */
public final class Encoder {
  /** This member names the class where the field's type does not. Traces hide it. */
  public static final String CLASS = "java";

  /** This member has the content of all that is not made of fields. */
  public static final String CONTENT = "value";

  /** This member has a message of protobuf as it is sent. Traces show the fields beside it. */
  public static final String BYTES = "protobuf";

  private static final int DEPTH_MAX = 64;

  private Encoder() {}

  public static Object encode(Object value) {
    return encode(value, Object.class, null, 0);
  }

  /** The slot is the innermost field that leads to the value, or null. */
  private static Object encode(Object value, Class<?> declared, Slot slot, int depth) {
    if (value == null || value instanceof String || value instanceof Boolean) {
      return value;
    } else if (depth > DEPTH_MAX) {
      throw Ending.refuse(
          "a message or a stored value has a cycle through " + nameOf(slot),
          "make that field transient");
    }
    Class<?> type =
        value instanceof Enum<?> constant ? constant.getDeclaringClass() : value.getClass();
    Object content = contentOf(value, slot, depth + 1);
    boolean isImplied =
        declared == type
            || declared.isPrimitive()
            || type == Integer.class
            || value instanceof List && Layout.of(type).isUsualFor(declared);
    if (content instanceof Map<?, ?>) {
      if (!isImplied) {
        Json.members(content).put(CLASS, type.getName());
      }
      return content;
    }
    return isImplied ? content : Json.object(CONTENT, content, CLASS, type.getName());
  }

  private static Object contentOf(Object value, Slot slot, int depth) {
    Layout layout = Layout.of(value.getClass());
    List<Object> items = new ArrayList<>();
    switch (layout.form) {
      case NUMBER -> {
        return withoutTime(((Number) value).longValue(), slot);
      }
      case TEXT -> {
        return value instanceof Enum<?> constant ? constant.name() : value.toString();
      }
      case BYTES -> {
        return Bytes.text((byte[]) value);
      }
      case ARRAY -> {
        for (int i = 0; i < Array.getLength(value); i++) {
          items.add(encode(Array.get(value, i), value.getClass().componentType(), slot, depth));
        }
      }
      case COLLECTION ->
          ((Collection<?>) value).forEach(one -> items.add(encode(one, Object.class, slot, depth)));
      case MAP ->
          ((Map<?, ?>) value)
              .forEach(
                  (key, one) -> {
                    items.add(encode(key, Object.class, slot, depth));
                    items.add(encode(one, Object.class, slot, depth));
                  });
      case UNSENDABLE ->
          throw Ending.refuse(
              "a message or a stored value has a "
                  + (value.getClass().isHidden() ? "lambda" : value.getClass().getName())
                  + " in "
                  + nameOf(slot),
              "make that field transient, or send the message's bytes instead");
      default -> {
        return fieldsOf(value, layout, slot, depth);
      }
    }
    return items;
  }

  private static Object fieldsOf(Object value, Layout layout, Slot outer, int depth) {
    Map<String, Object> members = Json.object();
    boolean isProtobuf = layout.form == Layout.Form.PROTOBUF;
    boolean isOfJdk = value.getClass().getModule().isNamed();
    layout.slots.forEach(
        (name, slot) -> {
          Object one = slot.get(value);
          if (!isProtobuf
              || one instanceof Number
              || one instanceof Boolean
              || one instanceof String) {
            members.put(name, encode(one, slot.field.getType(), isOfJdk ? outer : slot, depth));
          }
        });
    if (isProtobuf) {
      members.put(BYTES, Bytes.text(layout.toBytes(value)));
    }
    return members;
  }

  /** A search has no common clock, and each heartbeat with a new time would be a new message. */
  private static long withoutTime(long number, Slot slot) {
    long moment = Clock.isReal ? 0 : Clock.momentOf(number);
    if (moment == 0) {
      return number;
    } else if (slot == null || !Declarations.leavesOut(slot.field)) {
      throw Ending.refuseSearch(
          "a message or a stored value has a timestamp in "
              + nameOf(slot)
              + ", which a search cannot follow; if no decision depends on it, name that field in"
              + " Sim.leaveOut");
    }
    return (Clock.START - Clock.JUMP) / (moment / number);
  }

  private static String nameOf(Slot slot) {
    return slot == null
        ? "an argument"
        : slot.field.getDeclaringClass().getSimpleName() + "." + slot.name;
  }
}
