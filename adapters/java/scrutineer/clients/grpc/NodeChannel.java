package scrutineer.clients.grpc;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import scrutineer.network.Call;
import scrutineer.network.Calls;
import scrutineer.program.Cluster;
import scrutineer.sched.Scheduler;
import scrutineer.sim.Sim;
import scrutineer.step.Ending;

/** A channel leads to one port of one node. It has no connection, so each call fails by itself. */
final class NodeChannel extends ManagedChannel {
  private static final int USUAL_PORT = 443;
  private static final Pattern TARGET =
      Pattern.compile("(?:dns:/+)?(10\\.0\\.0\\.(\\d{1,3})|[^:/]+)(?::(\\d{1,5}))?");

  private final String target;
  private final Executor executor;
  private final Channel intercepted;
  private final List<Runnable> watchers = new ArrayList<>();
  private final CountDownLatch end = new CountDownLatch(1);
  private boolean isShutdown;

  NodeChannel(String target, Executor executor, List<ClientInterceptor> interceptors) {
    this.target = target;
    this.executor = executor;
    intercepted = ClientInterceptors.intercept(new Plain(), interceptors);
  }

  /** The last interceptor calls this channel. */
  private final class Plain extends Channel {
    @Override
    public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
      String name = method.getFullMethodName();
      Matcher parts = TARGET.matcher(target);
      String peer = parts.matches() ? peerOf(parts) : null;
      if (method.getType() != MethodDescriptor.MethodType.UNARY) {
        throw Ending.refuse("the code opens a stream of gRPC, " + name, "accepted: unary calls");
      } else if (options.getCredentials() != null) {
        throw Ending.refuse(name + " has CallCredentials", "let an interceptor add the headers");
      } else if (peer == null || !Cluster.nodes.contains(peer)) {
        throw Ending.refuse(
            "a call of gRPC goes to " + target,
            "accepted: the hosts " + String.join(", ", Cluster.nodes));
      }
      int port = parts.group(3) == null ? USUAL_PORT : Integer.parseInt(parts.group(3));
      CallOptions all = options.getExecutor() == null ? options.withExecutor(executor) : options;
      return new OutgoingCall<>(NodeChannel.this, peer, port, method, all);
    }

    @Override
    public String authority() {
      return NodeChannel.this.authority();
    }
  }

  private static String peerOf(Matcher parts) {
    return parts.group(2) == null ? parts.group(1) : Sim.name(Integer.parseInt(parts.group(2)));
  }

  @Override
  public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
    return intercepted.newCall(method, options);
  }

  @Override
  public String authority() {
    return target.substring(target.lastIndexOf('/') + 1);
  }

  /** A list of the channel's own would keep those calls in the state that a search abandons. */
  private List<OutgoingCall<?, ?>> openCalls() {
    List<OutgoingCall<?, ?>> all = new ArrayList<>();
    for (Call one : Calls.open()) {
      if (one.owner instanceof OutgoingCall<?, ?> call && call.channel == this) {
        all.add(call);
      }
    }
    return all;
  }

  void endIfIdle() {
    if (isShutdown && openCalls().isEmpty()) {
      end.countDown();
    }
  }

  @Override
  public ManagedChannel shutdown() {
    isShutdown = true;
    watchers.forEach(one -> notifyWhenStateChanged(ConnectivityState.READY, one));
    watchers.clear();
    endIfIdle();
    return this;
  }

  @Override
  public ManagedChannel shutdownNow() {
    shutdown();
    Status status = Status.UNAVAILABLE.withDescription("Channel shutdownNow invoked");
    openCalls().forEach(call -> call.abort(status));
    return this;
  }

  @Override
  public boolean isShutdown() {
    return isShutdown;
  }

  @Override
  public boolean isTerminated() {
    return end.getCount() == 0;
  }

  @Override
  public boolean awaitTermination(long time, TimeUnit unit) throws InterruptedException {
    return end.await(time, unit);
  }

  @Override
  public ConnectivityState getState(boolean connects) {
    return isShutdown ? ConnectivityState.SHUTDOWN : ConnectivityState.READY;
  }

  @Override
  public void notifyWhenStateChanged(ConnectivityState seen, Runnable watcher) {
    if (seen != getState(false)) {
      Scheduler.spawn("the watcher of a channel", watcher);
    } else if (!isShutdown) {
      watchers.add(watcher);
    }
  }
}
