import io.atomix.cluster.ClusterMembershipService;
import io.atomix.cluster.MemberId;
import io.atomix.primitive.PrimitiveTypeRegistry;
import io.atomix.protocols.raft.impl.DefaultRaftServer;
import io.atomix.protocols.raft.impl.RaftContext;
import io.atomix.protocols.raft.partition.impl.RaftNamespaces;
import io.atomix.protocols.raft.protocol.JoinRequest;
import io.atomix.protocols.raft.protocol.PollRequest;
import io.atomix.protocols.raft.protocol.RaftServerProtocol;
import io.atomix.protocols.raft.storage.RaftStorage;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import scrutineer.sim.Sim;

/** Runs the published jar of Atomix's Raft, with its own executors and files. */
final class ScrutineerAdapter {
  private final Map<String, Function<Object, Object>> handlers = new TreeMap<>();

  /** Atomix registers one handler for each kind of request, and sends through this interface. */
  @SuppressWarnings("unchecked")
  private Object protocol(String method, Object[] arguments) {
    if (method.startsWith("register")) {
      return handlers.put(method, (Function<Object, Object>) arguments[0]);
    }
    return method.startsWith("unregister")
        ? null
        : Sim.callAsync(arguments[0].toString(), arguments[1]);
  }

  private Object receive(String sender, Object request) {
    String kind = request.getClass().getSimpleName().replace("Request", "");
    return handlers.get("register" + kind + "Handler").apply(request);
  }

  private Sim.View start() {
    RaftStorage storage =
        RaftStorage.builder()
            .withDirectory(Sim.folder())
            .withNamespace(RaftNamespaces.RAFT_STORAGE)
            .withMaxSegmentSize(4096)
            .withMaxEntrySize(256)
            .build();
    RaftContext raft =
        new RaftContext(
            "raft",
            MemberId.from(Sim.me()),
            Sim.proxy(ClusterMembershipService.class, (method, arguments) -> null),
            Sim.proxy(RaftServerProtocol.class, this::protocol),
            storage,
            Sim.proxy(PrimitiveTypeRegistry.class, (method, arguments) -> null),
            () -> null,
            false);
    Sim.onMessage(this::receive);
    new DefaultRaftServer(raft).bootstrap(Sim.nodes().stream().map(MemberId::from).toList());
    return () ->
        Sim.object(
            "role", raft.getRole(), "term", raft.getTerm(), "voted_for", raft.getLastVotedFor());
  }

  public static void main(String[] arguments) {
    Sim.leaveOut(
        "io.atomix.utils.serializer.Namespace",
        "ScrutineerAdapter.handlers",
        "RaftContext.loadMonitor",
        "RaftMemberContext.timeStats",
        "JournalSegmentDescriptor.updated",
        "updated",
        "timestamp");
    Sim.hide("members", "timestamp", "status", "error");
    // All nodes are members from the start, and statistics and snapshots play no part.
    Sim.lose(JoinRequest.class);
    Sim.neverFire("SlidingWindowCounter", "scheduleSnapshots", "RaftClusterContext");
    Sim.replace(
        Sim.type("org.apache.commons.math3.stat.descriptive.DescriptiveStatistics"),
        "addValue",
        (self, none) -> null);
    // An open poll keeps its old role alive, and each heartbeat leaves a future behind.
    Sim.abandonOlder(PollRequest.class);
    Sim.replace(
        Sim.type("io.atomix.protocols.raft.roles.LeaderRole"),
        "appendMembers",
        (self, none) -> Sim.invoke(Sim.field(self, "appender"), "sendHeartbeats"));
    // This time goes into the log's bytes, where it would make each leader's log new.
    Sim.replace(
        Sim.type("io.atomix.protocols.raft.roles.LeaderAppender"), "getTime", (self, none) -> 1L);
    Sim.main("atomix", () -> new ScrutineerAdapter().start());
  }
}
