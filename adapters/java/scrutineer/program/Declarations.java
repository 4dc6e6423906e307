package scrutineer.program;

import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Has what the adapter says about the program before it calls {@code Sim.main}. */
public final class Declarations {
  public static final List<String> LEFT_OUT = new ArrayList<>();
  public static final List<String> DEAD_TIMERS = new ArrayList<>();
  public static final List<String> HIDDEN = new ArrayList<>();
  public static final List<String> ASSUMPTIONS = new ArrayList<>();
  public static final List<Class<?>> BEANS = new ArrayList<>();
  public static final List<Class<?>> INTENDED_EXCEPTIONS = new ArrayList<>();

  /** This maps the name of each setting to its declaration on the wire. */
  public static final Map<String, Object> SETTINGS = new LinkedHashMap<>();

  /** These members of the answer to hello describe the store. They are null among peers. */
  public static Map<String, Object> store;

  /** Once the server runs, a declaration would reach only some of the processes. */
  public static boolean areFinal;

  private Declarations() {}

  /** Says whether the adapter leaves out this class, or its package. */
  public static boolean leavesOut(String className) {
    for (String one : LEFT_OUT) {
      if (className.equals(one)
          || className.startsWith(one + "$")
          || one.contains(".") && className.startsWith(one + ".")) {
        return true;
      }
    }
    return false;
  }

  /** Says whether the adapter leaves out this field, as {@code sent} or {@code Stats.sent}. */
  public static boolean leavesOut(Field field) {
    String whole =
        "." + field.getDeclaringClass().getName().replace('$', '.') + "." + field.getName();
    for (String one : LEFT_OUT) {
      if (whole.endsWith("." + one.replace('$', '.'))) {
        return true;
      }
    }
    return false;
  }
}
