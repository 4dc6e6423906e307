package scrutineer.build;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Tells the compiler where a project without a build tool has its classes. */
final class Sources {
  private static final Pattern PACKAGE = Pattern.compile("(?m)^\\s*package\\s+([\\w.]+)\\s*;");
  private static final Pattern TOP_CLASS =
      Pattern.compile("(?m)^(?:[a-z]+ )*(?:class|interface|enum|record) (\\w+)");

  /** These are all sources but the tests and the adapters. */
  final List<Path> files = new ArrayList<>();

  /** The compiler cannot find these by a class's name, and the adapter seems to need them. */
  private final List<Path> misplaced = new ArrayList<>();

  private final Set<Path> roots = new LinkedHashSet<>();

  Sources(Target target) throws IOException {
    roots.add(target.root);
    Set<String> words = Set.copyOf(List.of(target.text.split("\\W+")));
    for (Path file : target.sources()) {
      if (isTest(target.root.relativize(file)) || file.endsWith("module-info.java")) {
        continue;
      }
      String text = read(file);
      String name = packageOf(text);
      Path folder = file.getParent();
      boolean isInPlace = name.isEmpty() || folder.endsWith(name.replace('.', '/'));
      if (isInPlace) {
        roots.add(folder.resolve(name.replaceAll("\\w+[.]?", "../")).normalize());
      }
      if (text.contains("scrutineer.sim")) {
        continue;
      }
      files.add(file);
      boolean hidesClass =
          TOP_CLASS
              .matcher(text)
              .results()
              .map(one -> one.group(1))
              .anyMatch(one -> words.contains(one) && !file.endsWith(one + ".java"));
      if (isInPlace ? hidesClass : target.text.contains(name)) {
        misplaced.add(file);
      }
    }
  }

  /** Returns the folders in which the compiler looks for the classes that the adapter names. */
  List<Path> roots() {
    // With a module's declaration in sight, the compiler would not see the runtime.
    return roots.stream().filter(one -> !Files.exists(one.resolve("module-info.java"))).toList();
  }

  /** Returns the files that the compiler needs by name, since no root leads to them. */
  List<Path> unreachable() {
    List<Path> modules = roots.stream().filter(one -> !roots().contains(one)).toList();
    return files.stream()
        .filter(one -> misplaced.contains(one) || modules.stream().anyMatch(one::startsWith))
        .toList();
  }

  private static boolean isTest(Path relative) {
    return relative.toString().matches("(tests?|(.*/)?src/test)/.*");
  }

  static String read(Path file) throws IOException {
    return new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
  }

  static String packageOf(String text) {
    Matcher named = PACKAGE.matcher(text);
    return named.find() ? named.group(1) : "";
  }
}
