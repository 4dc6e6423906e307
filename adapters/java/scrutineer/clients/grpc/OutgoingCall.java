package scrutineer.clients.grpc;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Deadline;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import scrutineer.clock.Alarm;
import scrutineer.clock.Alarms;
import scrutineer.network.Call;
import scrutineer.network.Calls;
import scrutineer.network.Invocation;
import scrutineer.sched.Failures;
import scrutineer.sched.Scheduler;

/** This is the client's side of a unary call. The request leaves when it is complete. */
final class OutgoingCall<Q, R> extends ClientCall<Q, R> implements Context.CancellationListener {
  final NodeChannel channel;
  private final String peer;
  private final int port;
  private final String name;
  private final transient MethodDescriptor<Q, R> method;
  private final Executor executor;
  private final Context context = Context.current();

  /** The timer stands for this in the state. */
  private final transient Deadline deadline;

  private Listener<R> listener;
  private List<String> headers;
  private Object request;
  private Call call;
  private boolean isClosed;

  OutgoingCall(
      NodeChannel channel,
      String peer,
      int port,
      MethodDescriptor<Q, R> method,
      CallOptions options) {
    this.channel = channel;
    this.peer = peer;
    this.port = port;
    this.method = method;
    name = method.getFullMethodName();
    executor = options.getExecutor();
    Deadline own = options.getDeadline();
    Deadline outer = context.getDeadline();
    deadline = own == null ? outer : outer == null ? own : own.minimum(outer);
  }

  private String shortName() {
    return name.substring(name.lastIndexOf('/') + 1);
  }

  @Override
  public void start(Listener<R> newListener, Metadata metadata) {
    listener = newListener;
    headers = Wire.textsOf(metadata);
    long left = deadline == null ? Alarms.FOREVER : deadline.timeRemaining(TimeUnit.NANOSECONDS);
    if (context.isCancelled()) {
      cancelled(context);
    } else if (left <= 0) {
      expire();
    } else if (channel.isShutdown()) {
      abort(Status.UNAVAILABLE.withDescription("Channel shutdown invoked"));
    } else {
      context.addListener(this, Runnable::run);
      if (left < Alarms.FOREVER) {
        Alarms.add(new Expiry(left));
      }
    }
  }

  @Override
  public void request(int count) {}

  @Override
  public void sendMessage(Q message) {
    request = Wire.pack(method.getRequestMarshaller(), message);
  }

  @Override
  public void halfClose() {
    if (request == null) {
      abort(Status.INTERNAL.withDescription("Half-closed without a request"));
    }
    if (isClosed) {
      return;
    }
    Wire.Request envelope = new Wire.Request(name, headers);
    Invocation message =
        new Invocation(Wire.serviceAt(port), shortName(), List.of(request), envelope);
    // A blocking stub lends its own thread as the executor. If a search abandons the call, that
    // thread must go too, unless a deadline will free it.
    boolean blocks =
        executor != null && executor.getClass().getName().startsWith("io.grpc.stub.ClientCalls$");
    call =
        Calls.callFor(this, peer, message, blocks && deadline == null ? Scheduler.current : null);
    call.result.whenComplete(this::receive);
    if (isClosed) { // The thread was preempted before it sent.
      Calls.giveUp(call.result);
    }
  }

  @Override
  public void cancel(String text, Throwable cause) {
    abort(Status.CANCELLED.withDescription(text).withCause(cause));
  }

  @Override
  public void cancelled(Context ended) {
    abort(Contexts.statusFromCancelled(ended));
  }

  private void expire() {
    abort(Status.DEADLINE_EXCEEDED.withDescription(peer + " has not answered in time"));
  }

  /** Ends the call without a reply. The listener hears of it in another thread, as in gRPC. */
  void abort(Status status) {
    if (close() && listener != null) {
      Scheduler.spawn("the end of a call", () -> tell(() -> finish(status, new Metadata())));
    }
  }

  /** Returns false if the call has ended before. */
  private boolean close() {
    if (isClosed) {
      return false;
    }
    isClosed = true;
    if (call != null) {
      Calls.giveUp(call.result);
    }
    channel.endIfIdle();
    return true;
  }

  private void receive(Object reply, Throwable failure) {
    if (!close()) {
      return;
    } else if (failure != null) {
      Status status = Status.UNAVAILABLE.withDescription("io exception").withCause(failure);
      tell(() -> finish(status, new Metadata()));
    } else {
      tell(() -> read((Invocation) reply));
    }
  }

  /** gRPC only logs a listener's exception, but it is a bug like any other that ends a task. */
  private void tell(Runnable news) {
    Runnable task =
        () -> {
          try {
            context.run(news);
          } catch (Throwable failure) {
            Failures.uncaught(Thread.currentThread(), failure);
          }
        };
    context.removeListener(this);
    try {
      (executor == null ? (Executor) Runnable::run : executor).execute(task);
    } catch (RuntimeException failure) {
      Failures.uncaught(Thread.currentThread(), failure);
    }
  }

  private void read(Invocation reply) {
    Wire.Reply envelope = (Wire.Reply) reply.envelope();
    Status status = Status.fromCodeValue(envelope.code()).withDescription(envelope.description());
    try {
      if (envelope.headers() != null) {
        listener.onHeaders(Wire.metadataOf(envelope.headers()));
      }
      if (!(reply.arguments().getFirst() instanceof String)) {
        listener.onMessage(
            Wire.unpack(method.getResponseMarshaller(), reply.arguments().getFirst()));
      }
    } catch (Throwable failure) {
      Failures.uncaught(Thread.currentThread(), failure);
      status = Status.CANCELLED.withDescription("Failed to read message.").withCause(failure);
    }
    finish(status, Wire.metadataOf(envelope.trailers()));
  }

  /** Any call may fail, so the cause says that an uncaught status violates no property. */
  private void finish(Status status, Metadata trailers) {
    boolean needsCause = !status.isOk() && status.getCause() == null;
    String text = "the call to " + peer + " has ended with " + status.getCode();
    listener.onClose(needsCause ? status.withCause(new Failures.Injected(text)) : status, trailers);
  }

  private final class Expiry extends Alarm {
    Expiry(long length) {
      super("the deadline of " + shortName() + " to " + peer, length);
    }

    @Override
    public void fire() {
      expire();
    }

    @Override
    public boolean isCancelled() {
      return isClosed;
    }

    @Override
    public boolean isLike(Alarm other) {
      return false;
    }

    @Override
    public void drop() {}
  }
}
