import election.ElectionGrpc;
import election.VoteReply;
import election.VoteRequest;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.ServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** An election over gRPC. It knows nothing of Scrutineer, and catches no failed call. */
final class Node extends ElectionGrpc.ElectionImplBase {
  private static final int PORT = 7000;

  /** A node must remember this after a crash. */
  record Durable(long term, String votedFor) {}

  private final String name;
  private final Consumer<Durable> storage;
  private final boolean votesOnce;
  private final String style;
  private final Map<String, ManagedChannel> channels = new TreeMap<>();
  private final ExecutorService callers = Executors.newCachedThreadPool();
  private final Set<String> votes = new HashSet<>();

  Durable durable;
  String role = "follower";

  Node(String name, Durable saved, Consumer<Durable> storage, boolean votesOnce, String style) {
    this.name = name;
    this.storage = storage;
    this.votesOnce = votesOnce;
    this.style = style;
    durable = saved;
  }

  void start(List<String> peers) throws IOException {
    ServerBuilder.forPort(PORT).addService(this).build().start();
    peers.forEach(peer -> channels.put(peer, connect(peer)));
    Executors.newSingleThreadScheduledExecutor()
        .scheduleWithFixedDelay(this::tick, 300, 300, TimeUnit.MILLISECONDS);
  }

  private static ManagedChannel connect(String peer) {
    return ManagedChannelBuilder.forAddress(peer, PORT).usePlaintext().build();
  }

  /** A leader repeats its request as a heartbeat, so a search ends only if calls leave no trace. */
  private synchronized void tick() {
    if (!role.equals("leader")) {
      role = "candidate";
      save(new Durable(durable.term + 1, name));
      votes.clear();
      votes.add(name);
    }
    VoteRequest request = VoteRequest.newBuilder().setTerm(durable.term).setCandidate(name).build();
    channels.keySet().forEach(peer -> callers.execute(() -> ask(peer, request)));
  }

  private void ask(String peer, VoteRequest request) {
    ManagedChannel channel = style.equals("reconnecting") ? connect(peer) : channels.get(peer);
    var stub = ElectionGrpc.newBlockingStub(channel);
    switch (style) {
      case "deadline" -> stub = stub.withDeadlineAfter(100, TimeUnit.MILLISECONDS);
      case "async" -> {
        ElectionGrpc.newStub(channel).requestVote(request, new Counter(peer));
        return;
      }
      default -> {}
    }
    count(peer, stub.requestVote(request));
  }

  private final class Counter implements StreamObserver<VoteReply> {
    private final String peer;

    Counter(String peer) {
      this.peer = peer;
    }

    @Override
    public void onNext(VoteReply reply) {
      count(peer, reply);
    }

    @Override
    public void onError(Throwable failure) {}

    @Override
    public void onCompleted() {}
  }

  private synchronized void count(String peer, VoteReply reply) {
    seeTerm(reply.getTerm());
    if (reply.getGranted() && reply.getTerm() == durable.term && role.equals("candidate")) {
      votes.add(peer);
      if (2 * votes.size() > channels.size() + 1) {
        role = "leader";
      }
    }
  }

  @Override
  public synchronized void requestVote(VoteRequest request, StreamObserver<VoteReply> replies) {
    seeTerm(request.getTerm());
    boolean isFree = durable.votedFor == null || durable.votedFor.equals(request.getCandidate());
    // This is the planted bug: a follower may vote again.
    isFree |= !votesOnce && role.equals("follower");
    boolean grants = request.getTerm() == durable.term && isFree;
    if (grants) {
      save(new Durable(durable.term, request.getCandidate()));
    }
    replies.onNext(VoteReply.newBuilder().setTerm(durable.term).setGranted(grants).build());
    replies.onCompleted();
  }

  private void seeTerm(long term) {
    if (term > durable.term) {
      role = "follower";
      save(new Durable(term, null));
    }
  }

  private void save(Durable next) {
    durable = next;
    storage.accept(next);
  }
}
