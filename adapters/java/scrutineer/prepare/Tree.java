package scrutineer.prepare;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Walks folders, and keeps the results of builds in the cache. */
final class Tree {
  private static final Duration KEPT_FOR = Duration.ofDays(7);
  private static final String UNFINISHED = "building-";

  /** A maker fills a folder that is then renamed, so it also gets that later name. */
  interface Maker {
    void fill(Path fresh, Path finished) throws IOException;
  }

  private Tree() {}

  static List<Path> filesOf(Path folder) throws IOException {
    return filesOf(folder, any -> true);
  }

  /** Returns the files in a fixed order. It enters only the folders that the test accepts. */
  static List<Path> filesOf(Path folder, Predicate<Path> enters) throws IOException {
    List<Path> files = new ArrayList<>();
    try (Stream<Path> entries = Files.list(folder)) {
      for (Path entry : entries.sorted().toList()) {
        if (Files.isRegularFile(entry)) {
          files.add(entry);
        } else if (Files.isDirectory(entry)
            && Files.isReadable(entry)
            && !Files.isSymbolicLink(entry)
            && enters.test(entry)) {
          files.addAll(filesOf(entry, enters));
        }
      }
    }
    return files;
  }

  static List<Path> classesOf(Path folder) throws IOException {
    return filesOf(folder).stream()
        .filter(file -> file.toString().endsWith(".class") && !file.endsWith("module-info.class"))
        .toList();
  }

  /** Returns a name that changes if any of these files does. */
  static String keyOf(Collection<Path> files) throws IOException {
    StringBuilder text = new StringBuilder();
    for (Path file : files) {
      text.append(file)
          .append(' ')
          .append(Files.size(file))
          .append(' ')
          .append(Files.getLastModifiedTime(file))
          .append('\n');
    }
    return UUID.nameUUIDFromBytes(text.toString().getBytes(StandardCharsets.UTF_8)).toString();
  }

  /** Returns a folder of the cache, and makes it if needed. Several commands may run at once. */
  static Path cached(Path cache, String name, Maker maker) throws IOException {
    Path finished = cache.resolve(name);
    if (!Files.isDirectory(finished)) {
      Path fresh = scratch(cache);
      try {
        maker.fill(fresh, finished);
        Files.move(fresh, finished, StandardCopyOption.ATOMIC_MOVE);
      } catch (IOException failure) {
        if (!Files.isDirectory(finished)) {
          throw failure;
        }
      } finally {
        delete(fresh);
      }
    }
    return Files.setLastModifiedTime(finished, FileTime.from(Instant.now()));
  }

  /**
   * Deletes what killed builds have left, unless another build runs. Each build shares a lock until
   * it closes the result, or is killed.
   */
  static FileChannel beginBuild(Path cache) throws IOException {
    FileChannel file =
        FileChannel.open(
            Files.createDirectories(cache).resolveSibling("builds.lock"),
            StandardOpenOption.CREATE,
            StandardOpenOption.READ,
            StandardOpenOption.WRITE);
    try (FileLock alone = file.tryLock();
        DirectoryStream<Path> unfinished = Files.newDirectoryStream(cache, UNFINISHED + "*")) {
      if (alone != null) {
        for (Path one : unfinished) {
          delete(one);
        }
      }
    }
    file.lock(0, Long.MAX_VALUE, true);
    return file;
  }

  /** Returns an empty folder of the cache, which the caller deletes. */
  static Path scratch(Path cache) throws IOException {
    dropUnused(Files.createDirectories(cache));
    return Files.createTempDirectory(cache, UNFINISHED);
  }

  private static void dropUnused(Path cache) throws IOException {
    try (Stream<Path> entries = Files.list(cache)) {
      for (Path entry : entries.toList()) {
        long used = entry.toFile().lastModified();
        if (used > 0 && Instant.ofEpochMilli(used).plus(KEPT_FOR).isBefore(Instant.now())) {
          delete(entry);
        }
      }
    }
  }

  static void delete(Path folder) throws IOException {
    if (Files.exists(folder)) {
      try (Stream<Path> all = Files.walk(folder)) {
        for (Path one : all.sorted(Comparator.reverseOrder()).toList()) {
          Files.deleteIfExists(one);
        }
      }
    }
  }
}
