package scrutineer.jvm;

import static scrutineer.jvm.Internals.UNSAFE;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads and writes one field, also of a record, a lambda or the JDK. The holder of a static field
 * is its class.
 */
public final class Slot {
  public final Field field;
  public final String name;
  private final char letter;
  private final long offset;

  public Slot(Field field) {
    this.field = field;
    name = field.getName();
    letter = field.getType().descriptorString().charAt(0);
    offset =
        is(Modifier.STATIC) ? UNSAFE.staticFieldOffset(field) : UNSAFE.objectFieldOffset(field);
  }

  /** Finds a field of this class or of a superclass. */
  public static Slot of(Class<?> type, String name) {
    for (Class<?> owner = type; owner != null; owner = owner.getSuperclass()) {
      for (Field field : owner.getDeclaredFields()) {
        if (field.getName().equals(name)) {
          return new Slot(field);
        }
      }
    }
    throw new IllegalArgumentException(type.getName() + " has no field " + name);
  }

  /** Returns the static fields that a class declares, or else the other ones. */
  public static List<Slot> declaredBy(Class<?> type, boolean areStatic) {
    List<Slot> all = new ArrayList<>();
    for (Field field : type.getDeclaredFields()) {
      if (Modifier.isStatic(field.getModifiers()) == areStatic) {
        all.add(new Slot(field));
      }
    }
    return all;
  }

  public boolean is(int modifier) {
    return (field.getModifiers() & modifier) != 0;
  }

  public boolean isReference() {
    return letter == 'L' || letter == '[';
  }

  public Object get(Object holder) {
    return switch (letter) {
      case 'J' -> UNSAFE.getLong(holder, offset);
      case 'I' -> UNSAFE.getInt(holder, offset);
      case 'Z' -> UNSAFE.getBoolean(holder, offset);
      case 'B' -> UNSAFE.getByte(holder, offset);
      case 'S' -> UNSAFE.getShort(holder, offset);
      case 'C' -> UNSAFE.getChar(holder, offset);
      case 'D' -> UNSAFE.getDouble(holder, offset);
      case 'F' -> UNSAFE.getFloat(holder, offset);
      default -> UNSAFE.getReference(holder, offset);
    };
  }

  /** Writes the field. A primitive one takes null for zero. */
  public void set(Object holder, Object value) {
    Number number = value instanceof Number given ? given : Integer.valueOf(0);
    switch (letter) {
      case 'J' -> UNSAFE.putLong(holder, offset, number.longValue());
      case 'I' -> UNSAFE.putInt(holder, offset, number.intValue());
      case 'Z' -> UNSAFE.putBoolean(holder, offset, Boolean.TRUE.equals(value));
      case 'B' -> UNSAFE.putByte(holder, offset, number.byteValue());
      case 'S' -> UNSAFE.putShort(holder, offset, number.shortValue());
      case 'C' -> UNSAFE.putChar(holder, offset, value == null ? '\0' : (Character) value);
      case 'D' -> UNSAFE.putDouble(holder, offset, number.doubleValue());
      case 'F' -> UNSAFE.putFloat(holder, offset, number.floatValue());
      default -> UNSAFE.putReference(holder, offset, field.getType().cast(value));
    }
  }

  /** Says whether the field still has a value that {@link #get} has returned. */
  public boolean has(Object holder, Object value) {
    return isReference() ? UNSAFE.getReference(holder, offset) == value : get(holder).equals(value);
  }
}
