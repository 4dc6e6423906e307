import election.EchoGrpc;
import election.ElectionGrpc;
import election.Text;
import election.VoteRequest;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.InsecureServerCredentials;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerBuilder;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/** Calls its own servers, and says what happens. Real gRPC and the runtime must say the same. */
final class Script extends EchoGrpc.EchoImplBase {
  /** A handler throws this on purpose. */
  static final class Planned extends RuntimeException {
    private static final long serialVersionUID = 1;
  }

  private static final Metadata.Key<String> WORD =
      Metadata.Key.of("word", Metadata.ASCII_STRING_MARSHALLER);
  private static final Metadata.Key<byte[]> BYTES =
      Metadata.Key.of("some-bin", Metadata.BINARY_BYTE_MARSHALLER);
  private static final Context.Key<String> CALLER = Context.key("caller");

  private final String host;
  private final Consumer<String> out;
  private final BlockingQueue<StreamObserver<Text>> held = new LinkedBlockingQueue<>();
  private final BlockingQueue<StreamObserver<Text>> parents = new LinkedBlockingQueue<>();
  private final BlockingQueue<String> events = new LinkedBlockingQueue<>();
  private final List<String> order = new CopyOnWriteArrayList<>();
  private final CompletableFuture<Void> heard = new CompletableFuture<>();
  private ManagedChannel channel;

  Script(String host, Consumer<String> out) {
    this.host = host;
    this.out = out;
  }

  public static void main(String[] arguments) throws Exception {
    new Script("127.0.0.1", System.out::println).run();
  }

  private static Text text(String text) {
    return Text.newBuilder().setText(text).build();
  }

  private static void reply(StreamObserver<Text> replies, String text) {
    replies.onNext(text(text));
    replies.onCompleted();
  }

  private static Metadata metadata(String word) {
    Metadata metadata = new Metadata();
    metadata.put(WORD, word);
    metadata.put(BYTES, new byte[] {0, 10, -1});
    return metadata;
  }

  private static String show(Metadata metadata) {
    return metadata == null ? "none" : metadata.get(WORD) + Arrays.toString(metadata.get(BYTES));
  }

  @Override
  public void say(Text request, StreamObserver<Text> replies) {
    switch (request.getText()) {
      case "status" ->
          replies.onError(Status.NOT_FOUND.withDescription("no key").asException(metadata("why")));
      case "error" -> replies.onError(new Planned());
      case "throw" -> throw new Planned();
      case "nothing" -> replies.onCompleted();
      case "twice" -> {
        replies.onNext(request);
        reply(replies, "again");
      }
      case "late error" -> {
        replies.onNext(request);
        replies.onError(Status.ABORTED.asException());
      }
      case "early" -> {
        reply(replies, "before the handler returns");
        heard.join();
      }
      case "hold" -> held.add(replies);
      case "caller" -> reply(replies, CALLER.get());
      case "thread" -> reply(replies, Thread.currentThread().getName());
      case "forward" -> reply(replies, "forwarded " + call("inner"));
      case "orphan" -> {
        callAsync("hold");
        parents.add(replies);
      }
      default -> reply(replies, request.getText());
    }
  }

  private String call(String text) {
    return EchoGrpc.newBlockingStub(channel).say(text(text)).getText();
  }

  private Future<Text> callLater(String text) {
    return EchoGrpc.newFutureStub(channel).say(text(text));
  }

  private void callAsync(String text) {
    EchoGrpc.newStub(channel)
        .say(
            text(text),
            new StreamObserver<>() {
              @Override
              public void onNext(Text reply) {
                events.add("next " + reply.getText());
              }

              @Override
              public void onError(Throwable failure) {
                events.add("error " + Status.fromThrowable(failure).getCode());
              }

              @Override
              public void onCompleted() {
                events.add("completed");
              }
            });
  }

  /** The descriptions of the codes that a transport makes have times and addresses. */
  private void note(String name, Callable<Object> work) {
    try {
      out.accept(name + ": " + work.call());
    } catch (Exception failure) {
      Status status = Status.fromThrowable(failure);
      String line = name + ": " + failure.getClass().getSimpleName() + " " + status.getCode();
      out.accept(
          switch (status.getCode()) {
            case CANCELLED, DEADLINE_EXCEEDED, UNAVAILABLE, UNKNOWN -> line;
            default ->
                line
                    + " "
                    + status.getDescription()
                    + " "
                    + show(Status.trailersFromThrowable(failure));
          });
    }
  }

  void run() throws Exception {
    Server server =
        ServerBuilder.forPort(0)
            .addService(this)
            .intercept(guard("a"))
            .intercept(guard("b"))
            .build()
            .start();
    channel =
        ManagedChannelBuilder.forAddress(host, server.getPort())
            .usePlaintext()
            .intercept(tracer("c"), tracer("d"))
            .build();
    note("blocking", () -> call("hello") + " " + order);
    statuses();
    stubs();
    headers();
    deadlines();
    shutdowns(server);
    builders();
    out.accept("the end");
  }

  private ClientInterceptor tracer(String name) {
    return new ClientInterceptor() {
      @Override
      public <Q, R> ClientCall<Q, R> interceptCall(
          MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        order.add(name);
        return next.newCall(method, options);
      }
    };
  }

  private ServerInterceptor guard(String name) {
    return new ServerInterceptor() {
      @Override
      public <Q, R> ServerCall.Listener<Q> interceptCall(
          ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        order.add(name);
        if ("wrong".equals(headers.get(WORD))) {
          call.sendHeaders(metadata("head"));
          call.close(Status.PERMISSION_DENIED.withDescription(name), metadata("tail"));
          return new ServerCall.Listener<>() {};
        }
        return Contexts.interceptCall(
            Context.current().withValue(CALLER, show(headers)), call, headers, next);
      }
    };
  }

  private void statuses() {
    for (String text :
        List.of("", "status", "error", "throw", "nothing", "twice", "late error", "forward")) {
      note("say " + text, () -> call(text));
    }
    note("no handler", () -> EchoGrpc.newBlockingStub(channel).missing(text("")));
    note(
        "no service",
        () -> ElectionGrpc.newBlockingStub(channel).requestVote(VoteRequest.getDefaultInstance()));
    MethodDescriptor<byte[], byte[]> plain =
        EchoGrpc.getSayMethod().toBuilder(new Plain(), new Plain()).build();
    byte[] bytes = text("raw").toByteArray();
    note(
        "marshaller",
        () ->
            Arrays.toString(
                ClientCalls.blockingUnaryCall(channel, plain, CallOptions.DEFAULT, bytes)));
  }

  private static final class Plain implements MethodDescriptor.Marshaller<byte[]> {
    @Override
    public InputStream stream(byte[] bytes) {
      return new ByteArrayInputStream(bytes);
    }

    @Override
    public byte[] parse(InputStream stream) {
      try {
        return stream.readAllBytes();
      } catch (IOException failure) {
        throw new UncheckedIOException(failure);
      }
    }
  }

  private void stubs() throws InterruptedException {
    note("future", () -> callLater("soon").get().getText());
    note("failed future", () -> callLater("status").get());
    callAsync("hello");
    note("async", () -> events.take() + ", " + events.take());
    callAsync("status");
    note("failed async", events::take);

    Future<Text> later = callLater("hold");
    reply(held.take(), "from another thread");
    note("later", () -> later.get().getText());

    note("early", () -> call("early"));
    heard.complete(null);

    Thread caller = new Thread(() -> note("interrupted", () -> call("hold")));
    caller.start();
    StreamObserver<Text> unheard = held.take();
    caller.interrupt();
    caller.join();
    unheard.onError(Status.ABORTED.asException());

    Future<Text> outer = callLater("orphan");
    StreamObserver<Text> inner = held.take();
    reply(parents.take(), "first");
    note("call of an ended handler", () -> outer.get().getText() + ", " + events.take());
    inner.onError(Status.ABORTED.asException());
  }

  private void headers() {
    for (String word : List.of("right", "wrong")) {
      AtomicReference<Metadata> headers = new AtomicReference<>();
      AtomicReference<Metadata> trailers = new AtomicReference<>();
      var stub =
          EchoGrpc.newBlockingStub(channel)
              .withInterceptors(
                  MetadataUtils.newAttachHeadersInterceptor(metadata(word)),
                  MetadataUtils.newCaptureMetadataInterceptor(headers, trailers));
      note(word + " word", () -> stub.say(text("caller")).getText());
      note("its metadata", () -> show(headers.get()) + " " + show(trailers.get()));
    }
  }

  private void deadlines() throws InterruptedException {
    var stub = EchoGrpc.newBlockingStub(channel);
    note("in time", () -> stub.withDeadlineAfter(1, TimeUnit.MINUTES).say(text("yes")).getText());
    note("expired", () -> stub.withDeadlineAfter(-1, TimeUnit.SECONDS).say(text("no")));
    note("too late", () -> stub.withDeadlineAfter(1, TimeUnit.SECONDS).say(text("hold")));
    held.take().onError(Status.ABORTED.asException());
    Context.CancellableContext context = Context.current().withCancellation();
    context.cancel(null);
    note("cancelled context", () -> context.call(() -> call("no")));
  }

  private void shutdowns(Server server) throws Exception {
    note("port in use", () -> ServerBuilder.forPort(server.getPort()).build().start());
    ManagedChannel other =
        ManagedChannelBuilder.forTarget("dns:///" + host + ":" + server.getPort())
            .usePlaintext()
            .build();
    Future<Text> broken = EchoGrpc.newFutureStub(other).say(text("hold"));
    StreamObserver<Text> unheard = held.take();
    other.shutdownNow();
    note("shutdownNow", broken::get);
    note("its end", () -> other.awaitTermination(1, TimeUnit.MINUTES));
    unheard.onError(Status.ABORTED.asException());

    ManagedChannel late =
        ManagedChannelBuilder.forTarget(host + ":" + server.getPort()).usePlaintext().build();
    Future<Text> last = callLater("hold");
    StreamObserver<Text> replies = held.take();
    channel.shutdown();
    server.shutdown();
    note("closed channel", () -> call("no"));
    note(
        "still busy",
        () -> channel.awaitTermination(10, TimeUnit.MILLISECONDS) + " " + server.isTerminated());
    reply(replies, "finished");
    note("last call", () -> last.get().getText());
    server.awaitTermination();
    note(
        "ended",
        () -> channel.awaitTermination(1, TimeUnit.MINUTES) + " " + channel.getState(false));
    note("no server", () -> EchoGrpc.newBlockingStub(late).say(text("no")));
    late.shutdown();
  }

  private void builders() throws Exception {
    ExecutorService pool = Executors.newSingleThreadExecutor(task -> new Thread(task, "own"));
    Server server =
        Grpc.newServerBuilderForPort(0, InsecureServerCredentials.create())
            .executor(pool)
            .addService(this)
            .build()
            .start();
    channel =
        Grpc.newChannelBuilder(host + ":" + server.getPort(), InsecureChannelCredentials.create())
            .build();
    note("executor", () -> call("thread"));
    channel.shutdown();
    server.shutdown().awaitTermination();
    pool.shutdown();

    server =
        NettyServerBuilder.forAddress(new InetSocketAddress(host, 0))
            .directExecutor()
            .addService(this)
            .build()
            .start();
    channel =
        NettyChannelBuilder.forAddress(new InetSocketAddress(host, server.getPort()))
            .keepAliveTime(1, TimeUnit.MINUTES)
            .usePlaintext()
            .build();
    note("netty", () -> call("hello"));
    Future<Text> broken = callLater("hold");
    held.take();
    server.shutdownNow().awaitTermination();
    note("server's shutdownNow", broken::get);
    channel.shutdown();
  }
}
