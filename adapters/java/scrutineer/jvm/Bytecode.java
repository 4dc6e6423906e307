package scrutineer.jvm;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Has the code that the JVM really runs for each class. */
public final class Bytecode {
  /** The agent has given the JVM these class files in place of the ones on the class path. */
  public static final Map<String, byte[]> CHANGED = new ConcurrentHashMap<>();

  private Bytecode() {}

  public static byte[] of(String className) {
    byte[] changed = CHANGED.get(className);
    if (changed != null) {
      return changed;
    }
    String resource = className.replace('.', '/') + ".class";
    try (InputStream in = ClassLoader.getSystemResourceAsStream(resource)) {
      if (in == null) {
        throw new IOException("the class " + className + " is not on the class path");
      }
      return in.readAllBytes();
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }
}
