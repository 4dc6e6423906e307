package scrutineer.standin;

import java.nio.channels.SelectionKey;
import java.util.concurrent.Future;
import scrutineer.jvm.Patch;

/**
 * Makes hash tables have one order in every process. These patches ignore the mode, since a key
 * must keep its hash. Giving all objects one hash would break libraries such as Kryo.
 */
public final class Hashes {
  private Hashes() {}

  /**
   * Keys without a hashCode of their own share one bucket, and so keep the order of their adding.
   */
  @Patch.Call(
      to = "java.lang.Object.hashCode",
      in = {
        "java.util.HashMap",
        "java.util.Objects",
        "java.util.Hashtable",
        "java.util.ImmutableCollections$SetN",
        "java.util.ImmutableCollections$MapN",
        "java.util.concurrent.ConcurrentHashMap"
      },
      always = true)
  public static int of(Object key) {
    if (key instanceof Class<?> type && type.getClassLoader() != null && !type.isHidden()) {
      return type.getName().hashCode(); // Many a hashCode begins with the hash of its class.
    }
    int hash = key.hashCode();
    boolean isOfNode =
        key.getClass().getClassLoader() != null
            || key instanceof Future
            || key instanceof SelectionKey;
    return isOfNode && hash == System.identityHashCode(key) ? 1 : hash;
  }

  /** A table with weak keys, such as a cache of Guava, hashes a class in this way. */
  public static int identityHashCode(Object key) {
    return key instanceof Class ? of(key) : System.identityHashCode(key);
  }

  @Patch.Call(to = "java.lang.System.identityHashCode", in = "java.lang.Enum", always = true)
  public static int ofEnum(Object constant) {
    boolean isOfJdk = constant.getClass().getClassLoader() == null;
    return isOfJdk ? System.identityHashCode(constant) : ((Enum<?>) constant).name().hashCode();
  }
}
