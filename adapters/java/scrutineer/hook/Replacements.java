package scrutineer.hook;

import java.util.ArrayList;
import java.util.List;
import scrutineer.jvm.Mode;
import scrutineer.step.Ending;

/** Has the methods that the adapter replaces. */
public final class Replacements {
  /** A body runs in place of a method. The first parameter is null for a static one. */
  public interface Body {
    Object run(Object self, Object[] arguments) throws Throwable;
  }

  /** The method's name may be * for all methods and constructors of the class. */
  public record Entry(String className, String method, Body body) {}

  public static final List<Entry> ALL = new ArrayList<>();

  /** So many entries are the adapter's. The later ones connect libraries such as gRPC. */
  public static int ofAdapter;

  /** The next call of a replaced method runs the original. */
  private static boolean wantsOriginal;

  private Replacements() {}

  /** A replaced method begins with this test, and keeps its old code for when it is false. */
  public static boolean applies() {
    if (!Mode.isOn()) {
      return false;
    }
    boolean isReplaced = !wantsOriginal;
    wantsOriginal = false;
    return isReplaced;
  }

  public static void skipNext() {
    wantsOriginal = true;
  }

  /** The type is the method's result, or the class that boxes it. Null counts as zero. */
  public static Object run(int index, Object self, Object[] arguments, Class<?> type)
      throws Throwable {
    Entry entry = ALL.get(index);
    Object result = entry.body.run(self, arguments);
    if (result != null && !type.isInstance(result)) {
      throw Ending.refuse(
          "the replacement of "
              + entry.className
              + "."
              + entry.method
              + " returns a "
              + result.getClass().getName()
              + "; accepted: a "
              + type.getName());
    }
    return result;
  }
}
