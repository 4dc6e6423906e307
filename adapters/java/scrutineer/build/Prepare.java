package scrutineer.build;

import java.io.File;
import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import scrutineer.json.Json;
import scrutineer.rewriter.ClassRewriter;
import scrutineer.rewriter.Project;

/** Compiles an adapter, rewrites the project's classes, and returns the command that runs them. */
final class Prepare {
  /** A copy of a project may give its sources slightly later times than its classes. */
  private static final long COPYING_MILLIS = 2000;

  /** Each flag either keeps the JVM quiet and small, or makes all processes behave alike. */
  private static final List<String> FLAGS =
      List.of(
          "-XX:+UseSerialGC",
          "-XX:TieredStopAtLevel=1",
          "-XX:-UsePerfData",
          "-Xmn32m",
          "-Xms48m",
          "-Xmx1g",
          "-Xss16m",
          "-Xshare:auto",
          "-Xlog:disable",
          "-XX:-PrintWarnings",
          "-XX:+DisplayVMOutputToStderr",
          "-XX:+UnlockDiagnosticVMOptions",
          "-XX:-BytecodeVerificationRemote",
          "-XX:-OmitStackTraceInFastThrow",
          "-XX:ActiveProcessorCount=4",
          "--sun-misc-unsafe-memory-access=allow",
          "--enable-native-access=ALL-UNNAMED",
          "-ea",
          "-Duser.dir=/proc/self/cwd",
          "-Duser.timezone=UTC",
          "-Djava.io.tmpdir=/proc/self/cwd/tmp",
          "-Djava.awt.headless=true",
          "-Dio.netty.transport.noNative=true",
          "-Dio.grpc.netty.shaded.io.netty.transport.noNative=true",
          "-Dlog4j2.disable.jmx=true");

  private final Target target;
  private final Path runtime;
  private final Path sources;
  private final Path cache;
  private final List<Path> folders = new ArrayList<>();
  private final List<Path> jars = new ArrayList<>();

  /** The first folder has what Install has made, and the second has the script run. */
  Prepare(Target target, Path runtime, Path sources) {
    this.target = target;
    this.runtime = runtime;
    this.sources = sources;
    cache = runtime.resolve("builds");
  }

  List<String> command() throws IOException {
    requireAdapter();
    for (Path entry : target.classPath(cache)) {
      (Files.isDirectory(entry) ? folders : jars).add(entry);
    }
    List<Path> inputs = new ArrayList<>(target.sources());
    inputs.add(target.adapter);
    inputs.addAll(jars);
    for (Path folder : folders) {
      inputs.addAll(Tree.filesOf(folder));
    }
    Path libraries = Tree.cached(cache, "libraries-" + Tree.keyOf(jars), (fresh, finished) -> {});
    Path built =
        Tree.cached(
            cache,
            "program-" + Tree.keyOf(inputs),
            (fresh, finished) -> build(fresh, finished, libraries));
    Path java = Path.of(System.getProperty("java.home"), "bin", "java");
    return List.of(
        "/bin/sh",
        sources.resolve("launch").toString(),
        java.toString(),
        "@" + built.resolve("options"));
  }

  private void requireAdapter() {
    if (!target.text.contains("scrutineer.sim")) {
      String fault =
          Files.exists(target.adapter)
              ? " is not an adapter, since it does not import scrutineer.sim.Sim"
              : " does not exist";
      String folder = Objects.toString(Path.of(target.shown).getParent(), ".");
      throw new Mistake(
          target.shown + fault + "; 'scrutineer init java " + folder + "' drafts one");
    }
    List<String> marks = new ArrayList<>();
    List<String> lines = target.text.lines().toList();
    for (int i = 0; i < lines.size(); i++) {
      Matcher mark =
          Pattern.compile("fillIn\\(\"([^\"]*)")
              .matcher(lines.get(i).replaceAll("^\\s*(//|\\*).*", ""));
      while (mark.find()) {
        marks.add(
            target.shown
                + ":"
                + (i + 1)
                + ": "
                + (marks.isEmpty() ? "the adapter is a draft; " : "")
                + "replace this Sim.fillIn with "
                + mark.group(1));
      }
    }
    if (!marks.isEmpty()) {
      throw new Mistake(String.join("\nalso: ", marks));
    }
  }

  private void build(Path fresh, Path finished, Path libraries) throws IOException {
    List<Path> classPath = new ArrayList<>(folders);
    classPath.addAll(jars);
    classPath.add(runtime.resolve(Install.JAR));
    Path compiled = fresh.resolve("classes");
    boolean compilesProject = folders.isEmpty() && !target.isMaven();
    List<Path> files = new ArrayList<>(List.of(target.adapter));
    List<Path> roots = List.of();
    if (compilesProject) {
      Sources project = new Sources(target);
      files.addAll(project.unreachable());
      roots = project.roots();
    }
    Compiler.compile(files, roots, classPath, compiled);
    Map<String, Object> plan = rewriteInto(compiled);
    plan.put("clients", Clients.compile(sources, classPath, fresh.resolve("clients")));
    plan.put("patched", runtime.resolve(Install.PATCHED_JDK).toString());
    plan.put("libraries", libraries.toString());
    Files.writeString(fresh.resolve("plan.json"), Json.text(plan));

    classPath.removeLast();
    classPath.addAll(0, List.of(finished.resolve("classes"), finished.resolve("clients")));
    if (compilesProject) {
      classPath.add(target.root.resolve("src/main/resources"));
    }
    List<String> options = new ArrayList<>(FLAGS);
    options.addAll(List.of(System.getProperty("scrutineer.exports").split(" ")));
    options.add("-Xbootclasspath/a:" + runtime.resolve(Install.JAR));
    options.add("-javaagent:" + runtime.resolve(Install.JAR));
    options.add("-Dscrutineer.plan=" + finished.resolve("plan.json"));
    options.addAll(List.of("-cp", Compiler.joined(classPath), mainClass()));
    options.replaceAll(one -> '"' + one.replace("\\", "\\\\").replace("\"", "\\\"") + '"');
    Files.write(fresh.resolve("options"), options);
  }

  private String mainClass() {
    String named = Sources.packageOf(target.text);
    String simple = target.adapter.getFileName().toString().replaceAll("[.]java$", "");
    return named.isEmpty() ? simple : named + "." + simple;
  }

  /**
   * Writes all classes of the project into the folder of the adapter's. Returns most of the plan.
   */
  private Map<String, Object> rewriteInto(Path compiled) throws IOException {
    Map<Path, byte[]> classes = new TreeMap<>();
    for (Path folder : Stream.concat(Stream.of(compiled), folders.stream()).toList()) {
      for (Path file : Tree.classesOf(folder)) {
        classes.putIfAbsent(compiled.resolve(folder.relativize(file)), Files.readAllBytes(file));
      }
    }
    List<ClassModel> models = classes.values().stream().map(ClassFile.of()::parse).toList();
    Map<String, String> paths = pathsOf(models);
    if (!target.isMaven()) {
      requireFresh(models, paths);
    }
    Map<String, String> covered = new TreeMap<>(paths);
    String adapter = mainClass().replace('.', '/') + ".java";
    paths.put(adapter, target.adapter.toString());
    covered.remove(adapter);
    // If all code is in the adapter, then an exception there is a finding like any other.
    boolean isAlone = covered.isEmpty() && jars.isEmpty() && folders.isEmpty();
    Project project = new Project(models, isAlone ? paths : covered);
    for (Map.Entry<Path, byte[]> one : classes.entrySet()) {
      Files.createDirectories(one.getKey().getParent());
      Files.write(one.getKey(), ClassRewriter.rewrite(one.getValue(), project));
    }
    return Json.object(
        "adapter",
        isAlone ? "" : adapter,
        "sources",
        paths,
        "files",
        project.coveredFiles(),
        "restarted",
        project.restartedClasses());
  }

  /**
   * The user compiles the folders of a class path. Old classes would give a verdict on old code.
   */
  private void requireFresh(List<ClassModel> models, Map<String, String> paths) {
    for (ClassModel model : models) {
      String source = paths.get(Project.sourceOf(model));
      String name = model.thisClass().asInternalName() + ".class";
      // A compiler leaves the file of a class that an edit has removed, so only the main one
      // counts.
      if (source == null || !Project.sourceOf(model).equals(name.replaceAll("class$", "java"))) {
        continue;
      }
      File file =
          folders.stream()
              .map(one -> one.resolve(name).toFile())
              .filter(File::exists)
              .findFirst()
              .orElse(null);
      if (file != null && new File(source).lastModified() > file.lastModified() + COPYING_MILLIS) {
        throw new Mistake(
            source
                + " is newer than "
                + file
                + "; build the project again, and delete that class first if the build leaves it");
      }
    }
  }

  /**
   * Maps the name of each source to its path. Of several, the shortest outside the tests counts.
   */
  private Map<String, String> pathsOf(List<ClassModel> models) {
    Map<String, String> paths = new TreeMap<>();
    List<Path> all = new ArrayList<>(target.sources());
    all.sort(
        Comparator.comparing((Path one) -> one.toString().contains("/src/test/"))
            .thenComparing(Path::getNameCount));
    for (String name : models.stream().map(Project::sourceOf).distinct().toList()) {
      all.stream()
          .filter(file -> file.endsWith(name))
          .findFirst()
          .ifPresent(file -> paths.put(name, file.toString()));
    }
    return paths;
  }
}
