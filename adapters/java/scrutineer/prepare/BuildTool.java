package scrutineer.prepare;

import java.io.File;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Lets Maven or Gradle compile a copy of the project, so nothing is written into the user's tree.
 */
enum BuildTool {
  MAVEN("Maven", "mvn"),
  GRADLE("Gradle", "gradle");

  private static final String LIST = "target/scrutineer.classpath";
  private static final int ERRORS_MAX = 6;
  private static final int LINES_MAX = 10_000; // A plugin may print without end.

  /** These plugins check the tree or need its history, and a check needs neither. */
  private static final List<String> SKIPPED =
      List.of(
          "checkstyle.skip",
          "enforcer.skip",
          "license.skip",
          "maven.gitcommitid.skip",
          "rat.skip",
          "spotless.check.skip",
          "spotless.apply.skip");

  private final String title;
  private final String program;

  BuildTool(String title, String program) {
    this.title = title;
    this.program = program;
  }

  /** A variable may name the program. Gradle's builds often run only with their own wrapper. */
  private List<String> programIn(Path folder) {
    String named = System.getenv(name());
    boolean hasWrapper = named == null && this == GRADLE && Files.exists(folder.resolve("gradlew"));
    return hasWrapper ? List.of("/bin/sh", "gradlew") : List.of(named == null ? program : named);
  }

  boolean isAtHand(Path root) {
    return !programIn(root).equals(List.of(program))
        || Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator))
            .anyMatch(folder -> Files.isExecutable(Path.of(folder, program)));
  }

  private List<String> command(Path folder, String module) {
    List<String> words = new ArrayList<>(programIn(folder));
    if (this == GRADLE) {
      String script =
          Path.of(System.getProperty("scrutineer.sources"), "classpath.gradle").toString();
      words.addAll(
          List.of("--quiet", "--no-daemon", "--init-script", script, "scrutineerClassPath"));
    } else {
      // No test is compiled. But only after this phase may a module depend on another one's tests.
      words.addAll(List.of("--batch-mode", "--quiet", "test-compile", "-Dmaven.test.skip"));
      words.add("dependency:build-classpath");
      words.add("-Dmdep.outputFile=" + LIST);
      SKIPPED.forEach(one -> words.add("-D" + one));
      if (!module.isEmpty()) {
        words.addAll(List.of("--projects", module, "--also-make"));
      }
    }
    return words;
  }

  /**
   * Returns the class folders and the jars that the module needs. If that is the root, all modules
   * count.
   */
  List<Path> classPath(Path root, Path module, List<Path> files, Path cache) throws IOException {
    String chosen = root.relativize(module).toString();
    Path built =
        Tree.cached(
            cache,
            program + "-" + Tree.keyOf(files) + "-" + Integer.toHexString(chosen.hashCode()),
            (fresh, finished) -> {
              for (Path file : files) {
                Path copy = fresh.resolve(root.relativize(file));
                Files.createDirectories(copy.getParent());
                Files.copy(file, copy);
              }
              compile(fresh, root, chosen);
              Files.write(fresh.resolve(".classpath"), entriesOf(fresh));
            });
    return Files.readAllLines(built.resolve(".classpath")).stream().map(built::resolve).toList();
  }

  /** The user's usual JDK goes first, since old plugins and processors may fail on ours. */
  private void compile(Path folder, Path root, String module) throws IOException {
    List<String> errors = run(folder, module, null);
    if (errors != null
        && String.join(" ", errors)
            .matches(".*(release|toolchain|JAVA_HOME|No compiler|class file has wrong).*")) {
      errors = run(folder, module, System.getProperty("java.home"));
    }
    if (errors != null) {
      throw new Mistake(
          title
              + " cannot compile "
              + root
              + ":\n"
              + String.join("\n", errors).replace(folder.toString(), root.toString()));
    }
  }

  /** Returns the first errors, or null after a success. */
  private List<String> run(Path folder, String module, String javaHome) throws IOException {
    List<String> words = command(folder, module);
    ProcessBuilder builder =
        new ProcessBuilder(words).directory(folder.toFile()).redirectErrorStream(true);
    if (javaHome != null) {
      builder.environment().put("JAVA_HOME", javaHome);
    }
    Process process;
    try {
      process = builder.start();
    } catch (IOException absent) {
      throw new Mistake(
          "'%s' cannot be started; install %s%s, or set %s to its path"
              .formatted(
                  words.getFirst(), title, this == MAVEN ? " (Debian's maven)" : "", name()));
    }
    process.getOutputStream().close();
    List<String> lines =
        process
            .inputReader()
            .lines()
            .limit(LINES_MAX)
            .map(line -> line.replaceAll("\u001B\\[[0-9;]*m", ""))
            .map(line -> line.replaceFirst("^\\[ERROR\\]", "").strip())
            .toList();
    process.inputReader().transferTo(Writer.nullWriter());
    if (process.onExit().join().exitValue() == 0) {
      return null;
    }
    return lines.stream()
        .takeWhile(line -> !line.startsWith("To see the full") && !line.equals("* Try:"))
        .filter(line -> !line.isEmpty() && !line.startsWith("WARNING"))
        .limit(ERRORS_MAX)
        .toList();
  }

  private static List<String> entriesOf(Path folder) throws IOException {
    Set<Path> entries = new LinkedHashSet<>();
    List<Path> lists = Tree.filesOf(folder).stream().filter(file -> file.endsWith(LIST)).toList();
    lists.forEach(list -> entries.add(list.resolveSibling("classes")));
    for (Path list : lists) {
      for (String entry : Files.readString(list).strip().split(File.pathSeparator)) {
        entries.add(Path.of(entry));
      }
    }
    return entries.stream()
        .filter(one -> one.isAbsolute() && Files.exists(one))
        .map(one -> (one.startsWith(folder) ? folder.relativize(one) : one).toString())
        .toList();
  }
}
