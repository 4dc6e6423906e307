package scrutineer.clients.kubernetes;

import io.kubernetes.client.util.ClientBuilder;
import scrutineer.program.Declarations;
import scrutineer.sim.Sim;

/**
 * Inside a cluster, the official client reads files that only a pod has. It gets our kubeconfig.
 */
final class InCluster {
  private InCluster() {}

  static void install() {
    if (Declarations.store != null) {
      Sim.replace(ClientBuilder.class, "cluster", (self, none) -> ClientBuilder.standard(false));
    }
  }
}
