package scrutineer.prepare;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Tells the compiler where a project without a build tool has its classes. */
final class Sources {
  private static final String MODULE = "module-info.java";
  private static final Pattern PACKAGE = Pattern.compile("(?m)^\\s*package\\s+([\\w.]+)\\s*;");
  private static final Pattern TOP_CLASS =
      Pattern.compile("(?m)^(?:[a-z]+ )*(?:class|interface|enum|record) (\\w+)");

  /** The compiler finds a source in a root only by its package's folder and its class's name. */
  private record Source(Path file, String text, List<String> classes, boolean isInRoot) {}

  private final List<Source> all = new ArrayList<>();
  private final Set<Path> roots = new LinkedHashSet<>();

  Sources(Target target) throws IOException {
    for (Path file : target.sources()) {
      if (!isTest(target.root.relativize(file)) && !file.endsWith(MODULE)) {
        add(file, read(file));
      }
    }
  }

  private void add(Path file, String text) {
    String name = packageOf(text);
    Path folder = file.getParent();
    Path root = folder.resolve(name.replaceAll("\\w+[.]?", "../")).normalize();
    // With a module's declaration in sight, the compiler would not see the runtime.
    boolean hasRoot =
        root.resolve(name.replace('.', '/')).equals(folder) && !Files.exists(root.resolve(MODULE));
    if (hasRoot) {
      roots.add(root);
    }
    List<String> classes = TOP_CLASS.matcher(text).results().map(one -> one.group(1)).toList();
    boolean isNamed = classes.stream().allMatch(one -> file.endsWith(one + ".java"));
    all.add(new Source(file, text, classes, hasRoot && isNamed));
  }

  /** Returns all sources but the tests and other adapters. */
  List<Path> files() {
    return all.stream()
        .filter(one -> !one.text.contains("scrutineer.sim"))
        .map(Source::file)
        .toList();
  }

  /** Returns the folders in which the compiler looks for the classes that the adapter names. */
  List<Path> roots() {
    return List.copyOf(roots);
  }

  /** Returns the files that this adapter may need, also indirectly, and that no root leads to. */
  List<Path> hiddenFor(String adapter) {
    Set<String> words = new HashSet<>();
    addWords(adapter, words);
    List<Source> rest = new ArrayList<>(all);
    // An adapter beside this one declares a class of the same name.
    rest.removeIf(one -> one.text.contains("Sim.main("));
    List<Path> hidden = new ArrayList<>();
    List<Source> named;
    do {
      named = rest.stream().filter(one -> one.classes.stream().anyMatch(words::contains)).toList();
      rest.removeAll(named);
      for (Source one : named) {
        addWords(one.text, words);
        if (!one.isInRoot) {
          hidden.add(one.file);
        }
      }
    } while (!named.isEmpty());
    return hidden;
  }

  private static void addWords(String text, Set<String> words) {
    words.addAll(List.of(text.split("\\W+")));
  }

  private static boolean isTest(Path relative) {
    return relative.toString().matches("(tests?|(.*/)?src/test)/.*");
  }

  static String read(Path file) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    // PowerShell writes UTF-16 when a command's output is sent to a file.
    boolean isWide = bytes.length > 1 && (bytes[0] & 0xFE) == 0xFE && (bytes[1] & 0xFE) == 0xFE;
    return new String(bytes, isWide ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8)
        .replaceFirst("^\uFEFF", "");
  }

  static String packageOf(String text) {
    Matcher named = PACKAGE.matcher(text);
    return named.find() ? named.group(1) : "";
  }
}
