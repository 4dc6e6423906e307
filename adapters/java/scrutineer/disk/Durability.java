package scrutineer.disk;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Works out which files a loss of power leaves. A sync of a file keeps its data and its present
 * path. A later rename or removal needs a sync of the folder.
 */
final class Durability {
  private static final String EMPTY = "0:";

  /** An inode is a file, whatever its name. */
  private static final class Inode {
    String synced = EMPTY;
  }

  private final Map<String, Inode> names = new HashMap<>();
  private final Map<String, Inode> syncedNames = new HashMap<>();

  /** All that a start finds counts as synced. */
  Durability(Map<String, String> image) {
    follow(image);
    image.forEach((name, content) -> names.get(name).synced = content);
    syncedNames.putAll(names);
  }

  /** Learns which files have come and gone. */
  void follow(Map<String, String> image) {
    names.keySet().retainAll(image.keySet());
    image.keySet().forEach(name -> names.computeIfAbsent(name, unknown -> new Inode()));
  }

  void rename(String from, String to) {
    for (String name : List.copyOf(names.keySet())) {
      if (name.equals(from) || name.startsWith(from + "/")) {
        names.put(to + name.substring(from.length()), names.remove(name));
      }
    }
  }

  void sync(String path, Map<String, String> image) {
    String folder = path.isEmpty() ? "" : path + "/";
    if (image.containsKey(path)) {
      names.get(path).synced = image.get(path);
    } else {
      syncedNames.keySet().removeIf(name -> isChild(name, folder));
    }
    names.forEach(
        (name, inode) -> {
          boolean leadsThere = name.equals(path) || name.endsWith("/") && folder.startsWith(name);
          if (leadsThere || isChild(name, folder)) {
            syncedNames.put(name, inode);
          }
        });
  }

  private static boolean isChild(String name, String folder) {
    int slash = name.indexOf('/', folder.length());
    return name.startsWith(folder)
        && !name.equals(folder)
        && (slash < 0 || slash == name.length() - 1);
  }

  /** Returns what remains if the unsynced data is lost, and perhaps the unsynced names too. */
  TreeMap<String, String> afterLoss(boolean losesNames) {
    TreeMap<String, String> image = new TreeMap<>();
    new TreeMap<>(losesNames ? syncedNames : names)
        .forEach(
            (name, inode) -> {
              String parent = name.substring(0, name.lastIndexOf('/', name.length() - 2) + 1);
              if (parent.isEmpty()
                  || parent.equals(Folder.TEMPORARY)
                  || Folder.IGNORED.contains(parent.substring(0, parent.length() - 1))
                  || image.containsKey(parent)) {
                image.put(name, name.endsWith("/") ? "" : inode.synced);
              }
            });
    return image;
  }
}
