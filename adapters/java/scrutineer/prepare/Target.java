package scrutineer.prepare;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A target is what the user has named: a folder with its adapter, or the adapter's file. */
final class Target {
  static final String ADAPTER = "ScrutineerAdapter.java";
  static final String BUILDS_WITH_GRADLE = "// scrutineer:build gradle";

  private static final Pattern CLASS_PATH =
      Pattern.compile("(?m)^\\s*// ?scrutineer:classpath +(.+?)\\s*$");

  final Path root;
  final Path adapter;

  /** This is the adapter's path as the user would type it. */
  final String shown;

  /** This is empty if the adapter does not exist yet. */
  final String text;

  /** These are the project's files, without the adapter and without what builds have made. */
  final List<Path> files;

  Target(String named) throws IOException {
    Path path = Path.of(named);
    if (!Files.isDirectory(path) && !(named.endsWith(".java") && Files.isRegularFile(path))) {
      throw new Mistake(
          named
              + " is neither a folder nor a file of Java; accepted: a project's folder, or its"
              + " adapter");
    }
    Path file = Files.isDirectory(path) ? path.resolve(ADAPTER) : path;
    shown = file.normalize().toString();
    root = file.toAbsolutePath().getParent().toRealPath();
    adapter = root.resolve(file.getFileName());
    text = Files.exists(adapter) ? Sources.read(adapter) : "";
    files = filesOf(root);
  }

  private List<Path> filesOf(Path folder) throws IOException {
    return Tree.filesOf(folder, Target::isOfSources).stream()
        .filter(file -> !file.equals(adapter))
        .toList();
  }

  /** A module needs the POMs that list it, and may need its siblings. */
  private Path topOfMaven() throws IOException {
    Path top = root;
    for (Path above = root.getParent(); above != null; above = above.getParent()) {
      Path pom = above.resolve("pom.xml");
      String name = Pattern.quote(above.relativize(top).toString());
      Pattern entry = Pattern.compile("<module>\\s*([.]/)?" + name + "(/|/pom.xml)?\\s*</module>");
      if (Files.isRegularFile(pom)
          && entry.matcher(Sources.read(pom).replaceAll("(?s)<!--.*?-->", "")).find()) {
        top = above;
      }
    }
    return top;
  }

  private static boolean isOfSources(Path folder) {
    String name = folder.getFileName().toString();
    boolean isOutput =
        name.equals("target") && Files.exists(folder.resolveSibling("pom.xml"))
            || name.equals("build") && isOfGradle(folder.getParent());
    return !isOutput
        && !name.equals("node_modules")
        && (!name.startsWith(".") || name.equals(".mvn"));
  }

  static boolean isOfGradle(Path folder) {
    return Stream.of("build.gradle", "build.gradle.kts", "settings.gradle", "settings.gradle.kts")
        .map(folder::resolve)
        .anyMatch(Files::exists);
  }

  String mainClass() {
    String named = Sources.packageOf(text);
    String simple = adapter.getFileName().toString().replaceAll("[.]java$", "");
    return named.isEmpty() ? simple : named + "." + simple;
  }

  /** Returns null if the user builds the project, or if it has only sources. */
  BuildTool tool() {
    if (text.contains(BUILDS_WITH_GRADLE)) {
      return BuildTool.GRADLE;
    }
    boolean isMaven = Files.exists(root.resolve("pom.xml")) && !CLASS_PATH.matcher(text).find();
    return isMaven ? BuildTool.MAVEN : null;
  }

  List<Path> sources() {
    return files.stream().filter(file -> file.toString().endsWith(".java")).toList();
  }

  /** Returns the folders and jars that the build or the adapter's comments name. */
  List<Path> classPath(Path cache) throws IOException {
    if (tool() != null) {
      Path top = tool() == BuildTool.MAVEN ? topOfMaven() : root;
      return tool().classPath(top, root, top.equals(root) ? files : filesOf(top), cache);
    }
    List<Path> entries = new ArrayList<>();
    for (Matcher line = CLASS_PATH.matcher(text); line.find(); ) {
      for (String entry : line.group(1).split(File.pathSeparator)) {
        entries.addAll(expand(entry));
      }
    }
    return entries;
  }

  /** A build that has failed leaves an empty folder. */
  static boolean hasContent(Path path) throws IOException {
    return Files.isDirectory(path) ? !Tree.filesOf(path).isEmpty() : Files.exists(path);
  }

  /** An entry is a folder, a jar, {@code lib/*} for all jars there, or {@code @file} for a list. */
  private List<Path> expand(String entry) throws IOException {
    Path path = root.resolve(entry.replaceAll("^@|[*]$", "")).normalize();
    if (!hasContent(path)) {
      throw new Mistake(
          shown
              + " has "
              + entry
              + " in its class path, but "
              + path
              + " is missing or empty; build the project first");
    } else if (entry.endsWith("*")) {
      return Tree.filesOf(path, folder -> false).stream()
          .filter(one -> one.toString().endsWith(".jar"))
          .toList();
    } else if (entry.startsWith("@")) {
      List<Path> listed = new ArrayList<>();
      for (String one : Sources.read(path).strip().split("\\s*[:\r\n]\\s*")) {
        // Gradle lists the folders of resources even if a project has none.
        if (!one.isBlank()
            && (one.endsWith(".jar") || one.endsWith("*") || hasContent(root.resolve(one)))) {
          listed.addAll(expand(one.replaceFirst("^@", "./@")));
        }
      }
      return listed;
    }
    return List.of(path);
  }
}
