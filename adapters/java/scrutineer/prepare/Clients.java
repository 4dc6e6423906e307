package scrutineer.prepare;

import java.io.IOException;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.List;

/** Compiles the part of the runtime that needs a library, against the project's own version. */
final class Clients {
  private Clients() {}

  /** Returns the classes whose method install connects a library. */
  static List<String> compile(Path sources, List<Path> classPath, Path output) throws IOException {
    Path grpc = sources.resolve("scrutineer/clients/grpc");
    if (has(classPath, "io/grpc/internal/ServerImplBuilder.class")) {
      Compiler.compile(Tree.filesOf(grpc), List.of(), classPath, output);
      return List.of("scrutineer.clients.grpc.Builders");
    } else if (has(classPath, "io/grpc/internal/AbstractServerImplBuilder.class")) {
      Compiler.compile(List.of(grpc.resolve("OldBuilders.java")), List.of(), classPath, output);
      return List.of("scrutineer.clients.grpc.OldBuilders");
    }
    return List.of();
  }

  private static boolean has(List<Path> classPath, String file) throws IOException {
    try (URLClassLoader loader = Compiler.readerOf(classPath)) {
      return loader.findResource(file) != null;
    }
  }
}
