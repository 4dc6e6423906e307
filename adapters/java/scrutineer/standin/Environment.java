package scrutineer.standin;

import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import scrutineer.jvm.Mode;
import scrutineer.jvm.Patch;
import scrutineer.program.Cluster;
import scrutineer.program.Declarations;
import scrutineer.program.Plan;
import scrutineer.sched.Scheduler;

/** Has the environment variables of a node. Beside a store, it has those of a pod. */
public final class Environment {
  /** The adapter has set these, or the runtime. They hide the real ones. */
  public static final Map<String, String> OWN = new HashMap<>();

  private Environment() {}

  public static void restart() {
    OWN.clear();
    if (Declarations.store != null) {
      OWN.putAll(Map.of("HOSTNAME", Cluster.me, "POD_NAME", Cluster.me));
      OWN.putAll(Map.of("POD_NAMESPACE", "default", "KUBECONFIG", Plan.KUBECONFIG));
    }
  }

  /** A library's initialiser runs only once, so it must not learn the name of one node. */
  @Patch.Instead("java.lang.System.getenv")
  public static String get(String name) {
    boolean isOwn = OWN.containsKey(name) && Scheduler.isInThread();
    return isOwn ? OWN.get(name) : Mode.off(() -> System.getenv(name));
  }

  @Patch.Instead("java.lang.System.getenv")
  public static Map<String, String> all() {
    Map<String, String> all = new HashMap<>(Mode.off(System::getenv));
    all.putAll(Scheduler.isInThread() ? OWN : Map.of());
    return Collections.unmodifiableMap(all);
  }
}
