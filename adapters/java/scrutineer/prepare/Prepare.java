package scrutineer.prepare;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import scrutineer.json.Json;
import scrutineer.rewriter.ClassRewriter;
import scrutineer.rewriter.Project;

/** Compiles an adapter, rewrites the project's classes, and returns the command that runs them. */
final class Prepare {

  /** Each flag either keeps the JVM quiet and small, or makes all processes behave alike. */
  private static final List<String> FLAGS =
      List.of(
          "-XX:+UseSerialGC",
          "-XX:TieredStopAtLevel=1", // C2 assumes that the current thread never changes.
          "-XX:-UsePerfData",
          "-Xmn32m",
          "-Xms48m",
          "-Xmx1g",
          "-Xss16m",
          "-Xlog:disable",
          "-XX:-PrintWarnings",
          "-XX:+DisplayVMOutputToStderr",
          "-XX:-OmitStackTraceInFastThrow",
          "-XX:ActiveProcessorCount=4",
          "--sun-misc-unsafe-memory-access=allow",
          "--enable-native-access=ALL-UNNAMED",
          "-ea",
          "-Duser.dir=/proc/self/cwd",
          "-Duser.timezone=UTC",
          "-Djava.io.tmpdir=/proc/self/cwd/tmp",
          // Properties.store would otherwise write the time into each file.
          "-Djava.properties.date=undated",
          "-Djava.awt.headless=true",
          "-Dio.netty.transport.noNative=true",
          "-Dio.grpc.netty.shaded.io.netty.transport.noNative=true",
          "-Dlog4j2.disable.jmx=true");

  /** The client of a store has thousands of classes, and each process loads them anew. */
  private static final List<String> FLAGS_BESIDE_STORE =
      List.of(
          "--finalization=disabled", // A finaliser would act on a node that has crashed.
          "-XX:+UseTransparentHugePages", // The JVMs take turns, and each turn misses the caches.
          "-XX:+UnlockDiagnosticVMOptions",
          "-XX:-BytecodeVerificationRemote",
          // Each start would fill Netty's pools anew, and ask the real machine who it is.
          "-Dio.netty.allocator.type=unpooled",
          "-Dio.netty.allocator.numDirectArenas=0",
          "-Dio.netty.allocator.numHeapArenas=0",
          "-Dio.netty.leakDetection.level=disabled",
          "-Dio.netty.recycler.maxCapacityPerThread=0",
          "-Dio.netty.jfr.enabled=false",
          "-Dio.netty.handler.ssl.noOpenSsl=true",
          "-Dio.netty.machineId=02:00:00:00:00:01",
          "-Dio.netty.processId=1");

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
    Checks.requireAdapter(target);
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

  private void build(Path fresh, Path finished, Path libraries) throws IOException {
    List<Path> classPath = new ArrayList<>(folders);
    classPath.addAll(jars);
    classPath.add(runtime.resolve(Install.JAR));
    Path compiled = fresh.resolve("classes");
    boolean compilesProject = folders.isEmpty() && target.tool() == null;
    List<Path> files = new ArrayList<>(List.of(target.adapter));
    List<Path> roots = List.of();
    if (compilesProject) {
      Sources project = new Sources(target);
      files.addAll(project.hiddenFor(target.text));
      roots = project.roots();
    }
    Compiler.compile(files, roots, classPath, compiled);
    markAsJava17(compiled);
    Map<String, Object> plan = rewriteInto(compiled);
    plan.put("clients", Clients.compile(sources, classPath, fresh.resolve("clients")));
    plan.put("patched", runtime.resolve(Install.PATCHED_JDK).toString());
    plan.put("kubeconfig", sources.resolve("kubeconfig").toString());
    plan.put("libraries", libraries.toString());
    Files.writeString(fresh.resolve("plan.json"), Json.text(plan));

    classPath.removeLast();
    classPath.addAll(0, List.of(finished.resolve("classes"), finished.resolve("clients")));
    if (compilesProject) {
      classPath.add(target.root.resolve("src/main/resources"));
    }
    List<String> options = new ArrayList<>(FLAGS);
    options.addAll(target.text.contains("useStore(") ? FLAGS_BESIDE_STORE : List.of());
    options.addAll(List.of(System.getProperty("scrutineer.exports").split(" ")));
    options.add("-Xbootclasspath/a:" + runtime.resolve(Install.JAR));
    options.add("-javaagent:" + runtime.resolve(Install.JAR));
    options.add("-Dscrutineer.plan=" + finished.resolve("plan.json"));
    options.addAll(List.of("-cp", Compiler.joined(classPath), target.mainClass()));
    options.replaceAll(one -> '"' + one.replace("\\", "\\\\").replace("\"", "\\\"") + '"');
    Files.write(fresh.resolve("options"), options);
  }

  /** Spring scans the adapter's package, and fails at a class that is newer than Spring itself. */
  private static void markAsJava17(Path folder) throws IOException {
    for (Path file : Tree.classesOf(folder)) {
      ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file));
      Files.write(file, bytes.putShort(6, (short) ClassFile.JAVA_17_VERSION).array());
    }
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
    Checks.requireMain(target, models);
    Map<String, String> paths = pathsOf(models);
    if (target.tool() == null) {
      Checks.requireFresh(folders, models, paths);
    }
    Map<String, String> covered = new TreeMap<>(paths);
    String adapter = target.mainClass().replace('.', '/') + ".java";
    paths.put(adapter, target.adapter.toString());
    covered.remove(adapter);
    // If all code is in the adapter, then an exception there is a finding like any other.
    boolean isAlone = covered.isEmpty() && jars.isEmpty() && folders.isEmpty();
    Project project =
        new Project(
            models,
            isAlone ? paths : covered,
            Compiler.readerOf(
                Stream.of(List.of(compiled), folders, jars).flatMap(List::stream).toList()));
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
   * Maps the name of each source to its path. Of several, the shortest outside the tests counts.
   */
  private Map<String, String> pathsOf(List<ClassModel> models) throws IOException {
    Map<String, String> paths = new TreeMap<>();
    List<Path> all = new ArrayList<>(target.sources());
    all.sort(
        Comparator.comparing((Path one) -> one.toString().contains("/src/test/"))
            .thenComparing(Path::getNameCount));
    for (String name : models.stream().map(Project::sourceOf).distinct().toList()) {
      for (Path file : all) {
        if (file.endsWith(name) || isMisplaced(file, name)) {
          paths.put(name, file.toString());
          break;
        }
      }
    }
    return paths;
  }

  /** A source need not lie in the folder of its package. */
  private static boolean isMisplaced(Path file, String name) throws IOException {
    String simple = file.getFileName().toString();
    return name.endsWith("/" + simple)
        && name.equals(Sources.packageOf(Sources.read(file)).replace('.', '/') + "/" + simple);
  }
}
