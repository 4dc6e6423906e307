package scrutineer.prepare;

import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import scrutineer.rewriter.Agent;
import scrutineer.rewriter.JdkPatcher;

/**
 * Packs the compiled runtime, and patches the JDK for it. The script run calls it once for a JDK.
 */
public final class Install {
  static final String JAR = "runtime.jar";
  static final String PATCHED_JDK = "jdk.patched";

  private Install() {}

  /** The argument is a folder, with the runtime's classes in its subfolder classes. */
  public static void main(String[] arguments) throws IOException, ClassNotFoundException {
    Path folder = Path.of(arguments[0]);
    Path classes = folder.resolve("classes");
    Manifest manifest = new Manifest();
    manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
    manifest.getMainAttributes().putValue("Premain-Class", Agent.class.getName());
    manifest.getMainAttributes().putValue("Can-Retransform-Classes", "true");
    List<Class<?>> types = new ArrayList<>();
    try (JarOutputStream jar =
        new JarOutputStream(Files.newOutputStream(folder.resolve(JAR)), manifest)) {
      jar.setLevel(0);
      for (Path file : Tree.filesOf(classes)) {
        String name = classes.relativize(file).toString();
        jar.putNextEntry(new JarEntry(name));
        Files.copy(file, jar);
        types.add(
            Class.forName(
                name.replace('/', '.').replaceAll("[.]class$", ""),
                false,
                Install.class.getClassLoader()));
      }
    }
    Map<String, byte[]> patched = JdkPatcher.patch(types);
    try (DataOutputStream out =
        new DataOutputStream(Files.newOutputStream(folder.resolve(PATCHED_JDK)))) {
      out.writeInt(patched.size());
      for (Map.Entry<String, byte[]> one : patched.entrySet()) {
        out.writeUTF(one.getKey());
        out.writeInt(one.getValue().length);
        out.write(one.getValue());
      }
    }
  }
}
