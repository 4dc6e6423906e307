package scrutineer.prepare;

import java.io.IOException;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Compiles the parts of the runtime that need a library, against the project's own version. */
final class Clients {
  /** A class of the library calls for one of ours. Of two in one folder, the first counts. */
  private record Part(String sign, String folder, String name) {}

  private static final List<Part> PARTS =
      List.of(
          new Part("io/grpc/internal/ServerImplBuilder", "grpc", "Builders"),
          new Part("io/grpc/internal/AbstractServerImplBuilder", "grpc", "OldBuilders"),
          new Part("io/kubernetes/client/util/ClientBuilder", "kubernetes", "InCluster"),
          new Part("io/netty/util/HashedWheelTimer", "netty", "Wheels"),
          // An older Netty than this class reads its records in another method.
          new Part("io/netty/handler/ssl/SslMasterKeyHandler", "nettytls", "Records"),
          new Part("net/javacrumbs/shedlock/core/LockProvider", "shedlock", "Locks"),
          new Part("org/springframework/scheduling/support/CronExpression", "schedules", "Jobs"),
          new Part("org/springframework/boot/SpringApplication", "spring", "Beans"));

  private Clients() {}

  /** Returns the classes whose method install connects a library. */
  static List<String> compile(Path sources, List<Path> classPath, Path output) throws IOException {
    List<String> folders = new ArrayList<>();
    List<String> names = new ArrayList<>();
    try (URLClassLoader loader = Compiler.readerOf(classPath)) {
      for (Part part : PARTS) {
        if (loader.findResource(part.sign + ".class") != null && !folders.contains(part.folder)) {
          folders.add(part.folder);
          names.add("scrutineer.clients." + part.folder + "." + part.name);
          Path folder = sources.resolve("scrutineer/clients").resolve(part.folder);
          List<Path> files =
              part.name.equals("Builders")
                  ? Tree.filesOf(folder)
                  : List.of(folder.resolve(part.name + ".java"));
          Compiler.compile(files, List.of(), classPath, output);
        }
      }
    }
    return names;
  }
}
