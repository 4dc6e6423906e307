package scrutineer.jvm;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;

/**
 * These annotations attach a public static method to the JDK, while {@link Mode} is on. A target is
 * written {@code java.lang.Thread.join}. The method's parameters are the target's {@code this}, if
 * it has one, and then its arguments. {@code Object} matches any class. A target that matches
 * nothing ends the build of the runtime.
 */
public interface Patch {
  /** The method runs instead of its targets. */
  @Retention(RetentionPolicy.RUNTIME)
  @interface Instead {
    String[] value();
  }

  /** The method runs before its targets. It may omit their last parameters. */
  @Retention(RetentionPolicy.RUNTIME)
  @interface Before {
    String[] value();

    /** If true, a target with further parameters does not match. */
    boolean isExact() default false;
  }

  /** The method gets the object of each monitor that those classes are about to enter. */
  @Retention(RetentionPolicy.RUNTIME)
  @interface Entering {
    String[] in();
  }

  /** A native method has no body to patch, so the classes {@code in} call this one instead. */
  @Retention(RetentionPolicy.RUNTIME)
  @interface Call {
    String to();

    /** An entry that ends with a dot or a star names all classes whose names begin so. */
    String[] in();

    /** If true, the patch ignores the mode. */
    boolean always() default false;
  }
}
