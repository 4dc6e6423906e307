package scrutineer.rewriter;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.File;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.lang.instrument.UnmodifiableClassException;
import java.security.ProtectionDomain;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import scrutineer.disk.Folder;
import scrutineer.jvm.Bytecode;
import scrutineer.jvm.Internals;
import scrutineer.jvm.Mode;
import scrutineer.jvm.Slot;
import scrutineer.program.Libraries;
import scrutineer.program.Plan;
import scrutineer.standin.Hashes;
import scrutineer.step.Console;

/**
 * Gives the JVM the patched classes of the JDK, and rewrites each class of a library as it loads.
 * The build has already rewritten the project's own classes.
 */
public final class Agent implements ClassFileTransformer {
  private static final int EXIT_BROKEN = 70;
  private static final Map<String, byte[]> PATCHED = new HashMap<>();
  private static Instrumentation jvm;

  private Agent() {}

  public static void premain(String options, Instrumentation instrumentation)
      throws IOException, UnmodifiableClassException, ClassNotFoundException {
    jvm = instrumentation;
    Folder.requireOwn();
    Console.install();
    Internals.openJavaBase();
    Class<?> immutable = Internals.type("java.util.ImmutableCollections");
    Slot.of(immutable, "SALT32L").set(immutable, 1); // The order of Set.of would vary otherwise.
    Slot.of(immutable, "REVERSE").set(immutable, false);
    try (DataInputStream in =
        new DataInputStream(new BufferedInputStream(new FileInputStream(Plan.PATCHED_JDK)))) {
      for (int count = in.readInt(); count > 0; count--) {
        PATCHED.put(in.readUTF(), in.readNBytes(in.readInt()));
      }
    }
    Bytecode.CHANGED.putAll(PATCHED);
    // The patched hash tables call these classes, so they must be ready before anything else loads.
    Hashes.of(Mode.carrier());
    Libraries.isRewritten("");
    List<Class<?>> loaded = new ArrayList<>();
    for (Class<?> type : jvm.getAllLoadedClasses()) {
      // Compiled code has the old salt as a constant, and the JVM drops it only with its class.
      boolean isSalted = type.getName().startsWith(immutable.getName() + "$") && !type.isHidden();
      if (isSalted || PATCHED.containsKey(type.getName())) {
        loaded.add(type);
      }
    }
    jvm.addTransformer(new Agent(), true);
    // The JVM hides from an agent all that the agent itself loads, so no patched class may come
    // later.
    for (String name : PATCHED.keySet()) {
      Class.forName(name, false, null);
    }
    jvm.retransformClasses(loaded.toArray(new Class<?>[0]));
    Mode.become(Mode.carrier(), true); // The adapter's main runs outside any node.
  }

  /** Applies the replacements, and the marks of the work, to a class that is loaded. */
  public static void reload(Class<?> type) throws UnmodifiableClassException {
    jvm.retransformClasses(type);
  }

  @Override
  public byte[] transform(
      ClassLoader loader, String path, Class<?> loaded, ProtectionDomain domain, byte[] original) {
    String name = path == null ? "" : path.replace('/', '.');
    if (loader != ClassLoader.getSystemClassLoader()
        || domain == null
        || domain.getCodeSource() == null) {
      return loader == null ? PATCHED.get(name) : null;
    }
    try {
      boolean isOfJar = !domain.getCodeSource().getLocation().getPath().endsWith("/");
      return Mode.off(() -> changed(name, original, isOfJar, loaded != null));
    } catch (Throwable failure) { // The JVM would ignore it, and run the class as it is.
      new PrintStream(new FileOutputStream(FileDescriptor.err), true)
          .println("cannot rewrite " + name + ": " + failure);
      Mode.become(Mode.carrier(), false);
      Runtime.getRuntime().halt(EXIT_BROKEN);
      return null;
    }
  }

  private static byte[] changed(String name, byte[] original, boolean isOfJar, boolean isReplaced)
      throws IOException {
    byte[] bytes = isOfJar && Libraries.isRewritten(name) ? rewritten(name, original) : original;
    if (isReplaced) {
      bytes = Marker.apply(name, Replacer.apply(name, bytes));
    }
    if (bytes == original) {
      return null;
    }
    Bytecode.CHANGED.put(name, bytes);
    return bytes;
  }

  /** The first process that loads a class leaves its rewritten form for all others. */
  private static byte[] rewritten(String name, byte[] original) throws IOException {
    File file = new File(Plan.LIBRARY_CACHE, name);
    if (file.exists()) {
      try (FileInputStream in = new FileInputStream(file)) {
        return in.readAllBytes();
      }
    }
    byte[] bytes = ClassRewriter.rewriteLibrary(original);
    File fresh = new File(Plan.LIBRARY_CACHE, "." + ProcessHandle.current().pid());
    try (FileOutputStream out = new FileOutputStream(fresh)) {
      out.write(bytes);
    } catch (IOException unwritable) { // The next process rewrites the class again.
      return bytes;
    }
    fresh.renameTo(file);
    return bytes;
  }
}
