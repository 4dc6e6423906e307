package scrutineer.draft;

import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Tells by the classes that a project names which store its election uses. */
final class Stores {
  /** A class that names one of these takes part in an election. */
  static final String ELECTORS =
      "(org/apache/curator/framework/recipes/(leader|locks)|net/javacrumbs/shedlock"
          + "|io/(fabric8|kubernetes)/.*/leaderelection|org/redisson/api/R\\w*Lock"
          + "|org/springframework/integration/(support/)?(leader|locks)).*";

  private record Client(String store, String pattern) {}

  private static final List<Client> CLIENTS =
      List.of(
          new Client("zookeeper", "org/apache/(curator|zookeeper)/.*"),
          new Client("kubernetes", "io/(fabric8/kubernetes|kubernetes/client)/.*"),
          new Client("redis", "(redis/clients|io/lettuce|org/redisson|\\S*/redis)/.*"),
          new Client("postgres", "(javax?/sql|\\S*/jdbc\\w*)/.*"));

  private Stores() {}

  static boolean isClient(String className) {
    return CLIENTS.stream().anyMatch(one -> className.matches(one.pattern));
  }

  /** A service may keep its data elsewhere, so a class about locks or leaders counts most. */
  static Optional<String> usedBy(Classes classes) {
    return CLIENTS.stream()
        .filter(client -> weightOf(classes, client) > 0)
        .max(Comparator.comparing(client -> weightOf(classes, client)))
        .map(Client::store);
  }

  private static int weightOf(Classes classes, Client client) {
    return classes
        .all()
        .filter(type -> classes.namesType(type, client.pattern))
        .mapToInt(type -> classes.namesType(type, ELECTORS) ? 1000 : isAboutLocks(classes, type))
        .sum();
  }

  private static int isAboutLocks(Classes classes, Type type) {
    return classes.mentions(type, "(?is).*(leader|(?<!re)lease|(?<![bc])lock).*") ? 1 : 0;
  }

  /** Returns the file or the folder with the project's tables, relative to its top folder. */
  static Optional<String> migrationsAmong(List<Path> files) {
    return files.stream()
        .map(Path::toString)
        .filter(file -> file.endsWith(".sql") && !file.contains("src/test/"))
        .map(file -> file.replaceFirst("((^|/)migrations?)/.*", "$1"))
        .min(Comparator.comparing(file -> !file.matches(".*(migrations?|schema[^/]*)")));
  }
}
