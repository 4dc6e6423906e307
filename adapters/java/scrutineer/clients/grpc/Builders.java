package scrutineer.clients.grpc;

import io.grpc.HandlerRegistry;
import io.grpc.ManagedChannelBuilder;
import io.grpc.ServerBuilder;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.Executor;
import scrutineer.sim.Sim;
import scrutineer.step.Ending;

/**
 * Lets gRPC's own builders take all options, and then make a channel or a server of the runtime.
 */
final class Builders {
  private Builders() {}

  static void install() {
    Sim.assume(
        "gRPC retries no call, limits no size and calls each channel READY, and a server learns"
            + " neither the deadline of a call nor that its client has given up");
    // The builders of all transports hand their work to these two.
    Sim.replace(
        Sim.type("io.grpc.internal.ManagedChannelImplBuilder"),
        "build",
        (builder, none) -> channelOf(builder));
    Sim.replace(
        Sim.type("io.grpc.internal.ServerImplBuilder"),
        "build",
        (builder, none) -> serverOf(builder));
    try {
      // The first builders fill gRPC's registries. Otherwise each start would search the jars anew,
      // and each state would have what it has found.
      ManagedChannelBuilder.forTarget("n1");
      ServerBuilder.forPort(0);
    } catch (RuntimeException noTransport) {
      // The user's code gets the same exception if it asks for such a builder.
    }
  }

  private static NodeChannel channelOf(Object builder) {
    String target =
        Sim.field(builder, "directServerAddress") instanceof InetSocketAddress address
            ? address.getHostString() + ":" + address.getPort()
            : Sim.field(builder, "target");
    return new NodeChannel(target, executorOf(builder), Sim.field(builder, "interceptors"));
  }

  private static NodeServer serverOf(Object builder) {
    Object transport = Sim.field(builder, "clientTransportServersBuilder");
    List<?> addresses =
        transport.getClass().getName().contains(".NettyServerBuilder$")
            ? Sim.field(transport, "this$0.listenAddresses")
            : List.of();
    if (addresses.size() != 1 || !(addresses.getFirst() instanceof InetSocketAddress address)) {
      throw Ending.refuse("the code builds a server of gRPC", "accepted: Netty's, on one TCP port");
    }
    HandlerRegistry services = Sim.invoke(Sim.field(builder, "registryBuilder"), "build");
    return new NodeServer(
        address.getPort(),
        executorOf(builder),
        Sim.field(builder, "interceptors"),
        services,
        Sim.field(builder, "fallbackRegistry"));
  }

  /** Returns null for gRPC's shared pool, which has a thread for each task. */
  private static Executor executorOf(Object builder) {
    Object pool = Sim.field(builder, "executorPool");
    boolean isGiven = pool.getClass().getSimpleName().equals("FixedObjectPool");
    return isGiven ? Sim.invoke(pool, "getObject") : null;
  }
}
