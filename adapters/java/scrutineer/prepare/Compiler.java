package scrutineer.prepare;

import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import javax.tools.Diagnostic;
import javax.tools.DiagnosticCollector;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/** Runs javac in this process. */
final class Compiler {
  private static final int ERRORS_MAX = 5;

  private Compiler() {}

  /** Returns a loader that serves only to read the files of this class path. */
  static URLClassLoader readerOf(List<Path> classPath) throws IOException {
    URL[] entries = new URL[classPath.size()];
    for (int i = 0; i < entries.length; i++) {
      entries[i] = classPath.get(i).toUri().toURL();
    }
    return new URLClassLoader(entries, ClassLoader.getPlatformClassLoader());
  }

  static String joined(List<Path> paths) {
    return paths.stream().map(Path::toString).collect(Collectors.joining(File.pathSeparator));
  }

  /** Also compiles the classes that these files name, if the source roots have them. */
  static void compile(List<Path> files, List<Path> sourceRoots, List<Path> classPath, Path output)
      throws IOException {
    JavaCompiler javac = ToolProvider.getSystemJavaCompiler();
    DiagnosticCollector<JavaFileObject> messages = new DiagnosticCollector<>();
    List<String> options =
        List.of(
            "-g",
            "-nowarn",
            "-proc:none",
            "-XDstringConcat=inline",
            "-d",
            Files.createDirectories(output).toString(),
            "-cp",
            joined(classPath),
            "-sourcepath",
            joined(sourceRoots));
    try (StandardJavaFileManager manager =
        javac.getStandardFileManager(null, Locale.ROOT, StandardCharsets.UTF_8)) {
      if (!javac
          .getTask(
              null, manager, messages, options, null, manager.getJavaFileObjectsFromPaths(files))
          .call()) {
        for (Diagnostic<?> one : messages.getDiagnostics()) {
          if ("compiler.err.class.cant.write".equals(one.getCode())) {
            throw new IOException(one.getMessage(Locale.ROOT));
          }
        }
        throw new Mistake(
            messages.getDiagnostics().stream()
                .filter(one -> one.getKind() == Diagnostic.Kind.ERROR)
                .limit(ERRORS_MAX)
                .map(Compiler::textOf)
                .collect(Collectors.joining("\n")));
      }
    }
  }

  private static String textOf(Diagnostic<? extends JavaFileObject> error) {
    String text = error.getMessage(Locale.ROOT).replaceAll("\\s+", " ");
    if (error.getSource() == null) {
      return text;
    }
    Path file = Path.of(error.getSource().getName());
    Path here = Path.of("").toAbsolutePath();
    return (file.startsWith(here) ? here.relativize(file) : file)
        + ":"
        + error.getLineNumber()
        + ": "
        + text;
  }
}
