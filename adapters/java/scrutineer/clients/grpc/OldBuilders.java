package scrutineer.clients.grpc;

import java.util.List;
import scrutineer.sim.Sim;
import scrutineer.step.Ending;

/**
 * Refuses an old gRPC where the code first uses it, since an adapter may have its own transport.
 */
final class OldBuilders {
  private OldBuilders() {}

  static void install() {
    for (String name : List.of("AbstractManagedChannelImplBuilder", "AbstractServerImplBuilder")) {
      Sim.replace(
          Sim.type("io.grpc.internal." + name),
          "build",
          (builder, none) -> {
            throw Ending.refuse("the code uses an old gRPC", "accepted: 1.33 or newer");
          });
    }
  }
}
