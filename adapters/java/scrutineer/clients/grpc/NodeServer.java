package scrutineer.clients.grpc;

import io.grpc.HandlerRegistry;
import io.grpc.Server;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import scrutineer.network.Handlers;
import scrutineer.network.Invocation;

/** A server takes the calls to one port of its node, from its start to its shutdown. */
final class NodeServer extends Server implements Handlers.Receiver {
  private static final int FIRST_FREE_PORT = 49152;

  final Executor executor;
  private final List<ServerInterceptor> interceptors;
  private final HandlerRegistry fallback;

  /**
   * The descriptors never change, so the state has only the handlers, which reach the user's code.
   */
  private final transient HandlerRegistry services;

  private final Map<String, ServerCallHandler<?, ?>> handlers = new TreeMap<>();
  private final List<IncomingCall<?, ?>> calls = new ArrayList<>();
  private final CountDownLatch end = new CountDownLatch(1);
  private int port;
  private boolean isStarted;
  private boolean isShutdown;

  NodeServer(
      int port,
      Executor executor,
      List<ServerInterceptor> interceptors,
      HandlerRegistry services,
      HandlerRegistry fallback) {
    this.port = port;
    this.executor = executor;
    this.interceptors = List.copyOf(interceptors);
    this.services = services;
    this.fallback = fallback;
    for (ServerServiceDefinition service : services.getServices()) {
      for (ServerMethodDefinition<?, ?> one : service.getMethods()) {
        handlers.put(one.getMethodDescriptor().getFullMethodName(), one.getServerCallHandler());
      }
    }
  }

  @Override
  public Server start() throws IOException {
    if (isStarted || isShutdown) {
      throw new IllegalStateException(isStarted ? "Already started" : "Shutting down");
    }
    Map<String, Handlers.Receiver> listening = Handlers.endpoints.services;
    for (int free = FIRST_FREE_PORT; port == 0; free++) {
      port = listening.containsKey(Wire.serviceAt(free)) ? 0 : free;
    }
    if (listening.putIfAbsent(Wire.serviceAt(port), this) != null) {
      throw new IOException(
          "Failed to bind to port " + port, new BindException("Address already in use"));
    }
    isStarted = true;
    return this;
  }

  @Override
  public Object receive(String sender, Object message) {
    Invocation request = (Invocation) message;
    String name = ((Wire.Request) request.envelope()).method();
    ServerMethodDefinition<?, ?> method =
        (handlers.containsKey(name) ? services : fallback).lookupMethod(name);
    if (method == null) {
      Status status = Status.UNIMPLEMENTED.withDescription("Method not found: " + name);
      return IncomingCall.replyOf(request, status, null, null, List.of());
    }
    IncomingCall<?, ?> call = new IncomingCall<>(this, sender, intercepted(method), request);
    calls.add(call);
    return call.begin();
  }

  private <Q, R> ServerMethodDefinition<Q, R> intercepted(ServerMethodDefinition<Q, R> method) {
    ServerCallHandler<Q, R> handler = method.getServerCallHandler();
    for (ServerInterceptor one : interceptors) {
      ServerCallHandler<Q, R> next = handler;
      handler = (call, headers) -> one.interceptCall(call, headers, next);
    }
    return method.withServerCallHandler(handler);
  }

  void forget(IncomingCall<?, ?> call) {
    calls.remove(call);
    if (isShutdown && calls.isEmpty()) {
      end.countDown();
    }
  }

  @Override
  public int getPort() {
    return port;
  }

  @Override
  public List<SocketAddress> getListenSockets() {
    return List.of(new InetSocketAddress(port));
  }

  @Override
  public List<ServerServiceDefinition> getServices() {
    return services.getServices();
  }

  @Override
  public Server shutdown() {
    isShutdown = true;
    Handlers.endpoints.services.remove(Wire.serviceAt(port), this);
    if (calls.isEmpty()) {
      end.countDown();
    }
    return this;
  }

  @Override
  public Server shutdownNow() {
    shutdown();
    List.copyOf(calls).forEach(call -> call.reset("Server shutdownNow invoked"));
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
  public void awaitTermination() throws InterruptedException {
    end.await();
  }
}
