package scrutineer.prepare;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import scrutineer.draft.Drafter;
import scrutineer.draft.Drafter.Draft;
import scrutineer.json.Json;

/** Compiles a project that has no adapter yet, and answers init with a draft that compiles. */
final class Init {
  private static final String GRADLE_CLASSES = "build/classes/java/main";
  private static final String GRADLE_ADVICE =
      """
      // Run `gradle classes` before each check. If the code needs jars, add this to build.gradle:
      //   tasks.register('listJars') {
      //     def jars = configurations.runtimeClasspath
      //     def list = file('build/jars.txt')
      //     doLast { list.text = jars.asPath }
      //   }
      // Then run `gradle classes listJars`, and append :@build/jars.txt to the line below.
      """;

  private final Target target;
  private final Path runtime;
  private final Path cache;
  private final List<Path> classPath = new ArrayList<>();
  private String heading = "";

  Init(Target target, Path runtime) {
    this.target = target;
    this.runtime = runtime;
    cache = runtime.resolve("builds");
  }

  /** The name is empty, or the class that the user has chosen. */
  Map<String, Object> answer(String name) throws IOException {
    if (Files.exists(target.adapter)) { // Then init only tries that file.
      return Json.object("path", target.shown, "candidates", List.of(), "drafts", List.of());
    }
    Path scratch = Tree.scratch(cache);
    try {
      findClasses(scratch.resolve("project"));
      List<ClassModel> models = readClasses();
      List<Path> files = target.files.stream().map(target.root::relativize).toList();
      Drafter drafter = new Drafter(models, files, name);
      if (!name.isEmpty() && drafter.candidates().isEmpty()) {
        throw unknown(name, new Drafter(models, files, ""));
      }
      Draft draft = drafter.draft(heading).orElse(null);
      if (draft == null || !compiles(draft, scratch)) {
        draft = drafter.template(heading);
      }
      Object texts = Json.object("text", draft.text(), "confirmed", draft.confirmed());
      return Json.object(
          "path", target.shown, "candidates", drafter.candidates(), "drafts", List.of(texts));
    } finally {
      Tree.delete(scratch);
    }
  }

  private void findClasses(Path output) throws IOException {
    if (target.tool() != null) {
      classPath.addAll(target.classPath(cache));
    } else if (Target.isOfGradle(target.root) && BuildTool.GRADLE.isAtHand(target.root)) {
      heading = Target.BUILDS_WITH_GRADLE + "\n\n";
      classPath.addAll(BuildTool.GRADLE.classPath(target.root, target.root, target.files, cache));
    } else if (Target.isOfGradle(target.root)) {
      List<Path> folders = gradleFolders();
      heading = GRADLE_ADVICE + lineFor(folders.stream().map(target.root::relativize).toList());
      for (Path folder : folders) {
        if (Target.hasContent(folder)) {
          classPath.add(folder);
        }
      }
      if (classPath.isEmpty()) {
        compileSources(output, "run 'gradle classes' first, so that init can read its classes");
      }
    } else {
      List<Path> lists = new ArrayList<>();
      for (Path file : target.files) {
        Path relative = target.root.relativize(file);
        if (relative.toString().matches("libs?/[^/]*[.]jar")) {
          classPath.add(file);
          lists.add(relative.resolveSibling("*"));
        }
      }
      heading = lists.isEmpty() ? "" : lineFor(lists.stream().distinct().toList());
      compileSources(output, adviceOnJars());
    }
  }

  private String adviceOnJars() {
    return Stream.iterate(target.root, Objects::nonNull, Path::getParent)
        .filter(one -> Files.exists(one.resolve("pom.xml")) || Target.isOfGradle(one))
        .map(one -> "give init the folder " + one + ", whose build names the jars")
        .findFirst()
        .orElse("if the code needs jars, put them into its folder lib");
  }

  private List<Path> gradleFolders() {
    List<Path> folders =
        target.sources().stream()
            .map(file -> "/" + target.root.relativize(file))
            .filter(file -> file.contains("/src/main/java/") && !file.startsWith("/buildSrc/"))
            .map(
                file ->
                    Path.of(
                        target.root + file.substring(0, file.indexOf("/src/main/java/")),
                        GRADLE_CLASSES))
            .distinct()
            .toList();
    return folders.isEmpty() ? List.of(target.root.resolve(GRADLE_CLASSES)) : folders;
  }

  private static String lineFor(List<Path> entries) {
    return "// scrutineer:classpath " + Compiler.joined(entries) + "\n\n";
  }

  private void compileSources(Path output, String advice) throws IOException {
    List<Path> files = new Sources(target).files();
    if (files.isEmpty()) {
      return;
    }
    try {
      Compiler.compile(files, List.of(), classPath, output);
    } catch (Mistake mistake) {
      boolean lacksJar = mistake.getMessage().matches("(?s).*package \\S+ does not exist.*");
      throw lacksJar ? new Mistake(mistake.getMessage() + "\n" + advice) : mistake;
    }
    classPath.addFirst(output);
  }

  private List<ClassModel> readClasses() throws IOException {
    List<ClassModel> models = new ArrayList<>();
    for (Path folder : classPath.stream().filter(Files::isDirectory).toList()) {
      for (Path file : Tree.classesOf(folder)) {
        models.add(ClassFile.of().parse(file));
      }
    }
    return models;
  }

  private Mistake unknown(String name, Drafter drafter) {
    String names =
        drafter.candidates().stream()
            .map(one -> (String) one.get("name"))
            .collect(Collectors.joining(", "));
    String others =
        names.isEmpty()
            ? "no class there looks like an election"
            : "these look like an election: " + names;
    return new Mistake(
        "--from "
            + name
            + " names no class of "
            + target.root
            + " that can be constructed; "
            + others);
  }

  /** A guess may name a type that the adapter cannot see, such as a private one. */
  private boolean compiles(Draft draft, Path scratch) throws IOException {
    Path file = Files.writeString(scratch.resolve(Target.ADAPTER), draft.text());
    List<Path> all = new ArrayList<>(classPath);
    all.add(runtime.resolve(Install.JAR));
    try {
      Compiler.compile(List.of(file), List.of(), all, scratch.resolve("adapter"));
      return true;
    } catch (Mistake mistake) {
      // Gradle's jars are unknown here, and the draft says how to add them.
      return heading.startsWith(GRADLE_ADVICE) && mistake.getMessage().contains("class file for");
    }
  }
}
