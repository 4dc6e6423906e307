package scrutineer.clients.grpc;

import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import scrutineer.network.Invocation;
import scrutineer.sched.Failures;
import scrutineer.sched.Fiber;
import scrutineer.sched.Scheduler;

/** This is the server's side of a unary call. The reply leaves when some thread closes the call. */
final class IncomingCall<Q, R> extends ServerCall<Q, R> {
  private final NodeServer server;
  private final String sender;
  private final transient MethodDescriptor<Q, R> method;
  private final ServerCallHandler<Q, R> handler;
  private final Invocation request;
  private final Context.CancellableContext context = Context.ROOT.withCancellation();
  private final CompletableFuture<Invocation> reply = new CompletableFuture<>();

  private Listener<Q> listener;
  private List<String> headers;
  private Object response;
  private boolean wantsRequest;
  private boolean hasRequest;
  private boolean isClosed;
  private boolean isCancelled;

  /** Only one thread at a time may call the listener. This stays true after the last event. */
  private boolean isBusy = true;

  IncomingCall(
      NodeServer server,
      String sender,
      ServerMethodDefinition<Q, R> definition,
      Invocation request) {
    this.server = server;
    this.sender = sender;
    this.request = request;
    method = definition.getMethodDescriptor();
    handler = definition.getServerCallHandler();
  }

  /** A reply without a response has the description in its place, so that traces show it. */
  static Invocation replyOf(
      Invocation request,
      Status status,
      Object response,
      List<String> headers,
      List<String> trailers) {
    String type = status.isOk() ? request.method() + "Reply" : status.getCode().name();
    String text = status.getDescription();
    Object content = response == null ? Objects.toString(text, "") : response;
    Wire.Reply envelope = new Wire.Reply(status.getCode().value(), text, headers, trailers);
    return new Invocation("", type, List.of(content), envelope);
  }

  /** The handler needs another thread, since its reply must leave at once even if it goes on. */
  CompletableFuture<Invocation> begin() {
    spawn().isOfEvent = true;
    return reply;
  }

  private void execute() {
    if (server.executor == null) {
      context.run(this::advance);
      return;
    }
    try {
      server.executor.execute(context.wrap(this::advance));
    } catch (RejectedExecutionException full) {
      reset("the server's executor has rejected the call");
    }
  }

  private void wake() {
    if (!isBusy) {
      isBusy = true;
      spawn();
    }
  }

  private Fiber spawn() {
    return Scheduler.spawn("the handler of " + request.method(), this::execute);
  }

  /** Tells the listener all that has happened since its last turn. */
  private void advance() {
    try {
      if (listener == null) {
        Metadata metadata = Wire.metadataOf(((Wire.Request) request.envelope()).headers());
        listener = handler.startCall(this, metadata);
        listener.onReady();
      }
      if (wantsRequest && !hasRequest && !reply.isDone()) {
        hasRequest = true;
        listener.onMessage(
            Wire.unpack(method.getRequestMarshaller(), request.arguments().getFirst()));
        listener.onHalfClose();
      }
    } catch (Throwable failure) {
      answer(Status.UNKNOWN.withDescription("Application error processing RPC"), null, List.of());
      Failures.uncaught(Thread.currentThread(), failure);
    }
    isBusy = reply.isDone();
    if (isBusy) {
      finish();
    }
  }

  /** The end of the context also cancels the calls that the handler has begun, as in gRPC. */
  private void finish() {
    try {
      if (listener != null && isCancelled) {
        listener.onCancel();
      } else if (listener != null) {
        listener.onComplete();
      }
    } finally {
      context.cancel(null);
    }
  }

  private void answer(Status status, Object content, List<String> trailers) {
    if (reply.complete(replyOf(request, status, content, headers, trailers))) {
      server.forget(this);
      wake();
    }
  }

  /** Breaks the call off, as HTTP/2 does by RST_STREAM. */
  void reset(String reason) {
    isCancelled = true;
    answer(Status.CANCELLED.withDescription(reason), null, List.of());
    context.cancel(null);
  }

  private static void require(boolean holds, String text) {
    if (!holds) {
      throw new IllegalStateException(text);
    }
  }

  @Override
  public void request(int count) {
    wantsRequest = true;
    wake();
  }

  @Override
  public void sendHeaders(Metadata metadata) {
    require(headers == null, "sendHeaders has already been called");
    require(!isClosed, "call is closed");
    headers = Wire.textsOf(metadata);
  }

  @Override
  public void sendMessage(R message) {
    require(headers != null, "sendHeaders has not been called");
    require(!isClosed, "call is closed");
    if (response != null) {
      reset("Too many responses");
    }
    response = Wire.pack(method.getResponseMarshaller(), message);
  }

  @Override
  public void close(Status status, Metadata trailers) {
    require(!isClosed, "call already closed");
    isClosed = true;
    if (status.isOk() && response == null) {
      reset("Completed without a response");
    } else {
      answer(status, response, Wire.textsOf(trailers));
    }
  }

  @Override
  public boolean isCancelled() {
    return isCancelled;
  }

  @Override
  public Attributes getAttributes() {
    return Attributes.newBuilder()
        .set(Grpc.TRANSPORT_ATTR_REMOTE_ADDR, new InetSocketAddress(sender, 0))
        .build();
  }

  @Override
  public MethodDescriptor<Q, R> getMethodDescriptor() {
    return method;
  }
}
