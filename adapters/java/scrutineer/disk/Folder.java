package scrutineer.disk;

import java.io.File;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import scrutineer.state.Bytes;
import scrutineer.step.Ending;

/**
 * Reads and writes the real folder that has a node's files. The script launch makes that folder,
 * and starts the JVM there. An image maps each path to its content, and a folder's path ends in /.
 */
public final class Folder {
  /** This name of the working folder is the same in every process. */
  public static final String ALIAS = "/proc/self/cwd";

  static final String TEMPORARY = "tmp/";

  private static final String REAL = System.getProperty("scrutineer.folder");
  private static final int FILE_MAX = 1 << 20;

  /** Loggers and initialisers have made these, so they belong to no node. A folder's files may. */
  static final Set<String> IGNORED = new HashSet<>();

  private Folder() {}

  /** Each start deletes all that the folder has, so it must be our own. */
  public static void requireOwn() throws IOException {
    String[] names = new File(ALIAS).list();
    if (!Path.of(ALIAS).toRealPath().toString().equals(REAL)
        || !Arrays.equals(names, new String[] {"tmp"})) {
      throw new IOException("the runtime must start in an empty folder; run it by --java");
    }
  }

  public static String withoutRealName(String text) {
    return text.startsWith(REAL) ? ALIAS + text.substring(REAL.length()) : text;
  }

  /** Returns the path inside the folder, or null for a path elsewhere. */
  static String inside(String path) {
    Path whole = Path.of(ALIAS).resolve(withoutRealName(path)).normalize();
    return whole.startsWith(ALIAS) ? Path.of(ALIAS).relativize(whole).toString() : null;
  }

  static TreeMap<String, String> read() {
    TreeMap<String, String> image = new TreeMap<>();
    try {
      read(new File(REAL), "", image);
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
    image.remove(TEMPORARY);
    return image;
  }

  private static void read(File folder, String prefix, Map<String, String> image)
      throws IOException {
    for (File file : folder.listFiles()) {
      String name = prefix + file.getName();
      if (file.isDirectory()) {
        if (!IGNORED.contains(name)) {
          image.put(name + "/", "");
        }
        read(file, name + "/", image);
        continue;
      } else if (IGNORED.contains(name)) {
        continue;
      }
      try (FileInputStream in = new FileInputStream(file)) {
        if (in.available() > FILE_MAX) {
          throw Ending.refuse(
              "the file " + name + " has over 1 MiB; let the adapter set a smaller size");
        }
        image.put(name, Bytes.text(in.readAllBytes()));
      }
    }
  }

  /** Changes the folder from one image to another. */
  static void write(TreeMap<String, String> present, TreeMap<String, String> wanted) {
    try {
      for (String name : present.descendingKeySet()) {
        if (!wanted.containsKey(name)) {
          Files.delete(Path.of(REAL, name));
        }
      }
      for (Map.Entry<String, String> one : wanted.entrySet()) {
        File file = new File(REAL, one.getKey());
        if (one.getValue().equals(present.get(one.getKey()))) {
          continue;
        } else if (one.getKey().endsWith("/")) {
          Files.createDirectories(file.toPath());
          continue;
        }
        try (FileOutputStream out = new FileOutputStream(file)) {
          out.write(Bytes.parse(one.getValue()));
        }
      }
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }
}
