package scrutineer.build;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Compiles the part of the runtime that needs a library, against the project's own version. */
final class Clients {
  private Clients() {}

  /** Returns the classes whose method install connects a library. */
  static List<String> compile(Path sources, List<Path> classPath, Path output) throws IOException {
    return List.of();
  }
}
