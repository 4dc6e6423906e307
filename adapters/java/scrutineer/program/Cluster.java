package scrutineer.program;

import java.util.List;
import java.util.Map;
import scrutineer.json.Json;

/** Has the nodes and the settings of the last hello, and says which node runs. */
public final class Cluster {
  public static List<String> nodes = List.of("n1");
  public static Map<String, Object> settings = Map.of();

  /** This is null until the first start. */
  public static String me;

  private Cluster() {}

  /** Returns 1 for n1. */
  public static int number() {
    return nodes.indexOf(me) + 1;
  }

  public static Object setting(String name) {
    Object value = settings.get(name);
    return value != null ? value : Json.members(Declarations.SETTINGS.get(name)).get("default");
  }

  public static int count(String name) {
    return ((Number) setting(name)).intValue();
  }

  public static boolean isOn(String name) {
    return Boolean.TRUE.equals(setting(name));
  }
}
