package scrutineer.socket;

import java.io.FileDescriptor;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.net.SocketOption;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import scrutineer.json.Json;
import scrutineer.jvm.Internals;
import scrutineer.sched.Fiber;
import scrutineer.step.Step;
import scrutineer.step.Trail;
import sun.net.ConnectionResetException;
import sun.nio.ch.IOStatus;
import sun.nio.ch.Net;

/** Has what the kernel would know of one socket. No operation here waits. */
final class Descriptor {
  /** These are Linux's defaults. The JDK's names of the last three are not in java.base. */
  private static final Map<String, Object> USUAL_OPTIONS =
      Map.of(
          "SO_LINGER", -1,
          "SO_RCVBUF", 131_072,
          "SO_SNDBUF", 16_384,
          "TCP_KEEPIDLE", 7200,
          "TCP_KEEPINTERVAL", 75,
          "TCP_KEEPCOUNT", 9);

  private enum State {
    NEW,
    DIALLING,
    OPEN,
    /** The store has closed the connection. */
    ENDED,
    FAILED,
    CLOSED
  }

  final FileDescriptor file = new FileDescriptor();
  final boolean isStream;
  final Deque<ByteBuffer> unread = new ArrayDeque<>();
  final List<Fiber> waiters = new ArrayList<>();
  InetSocketAddress local;
  InetSocketAddress remote;

  private final Map<String, Object> options = new HashMap<>();
  private State state = State.NEW;
  private String failure;

  /** The wire counts the dials from 1. */
  private int number;

  Descriptor(boolean isStream) {
    this.isStream = isStream;
  }

  private void tell(String event, Object... more) {
    Map<String, Object> entry = Json.object("socket", number, "event", event);
    entry.putAll(Json.object(more));
    Step.current.sockets.add(entry);
  }

  private boolean isLive() {
    return state == State.DIALLING || state == State.OPEN;
  }

  Object option(SocketOption<?> name) {
    Object none = name.type() == Boolean.class ? Boolean.FALSE : Integer.valueOf(0);
    return option(name.name(), none);
  }

  private Object option(String name, Object none) {
    return options.getOrDefault(name, USUAL_OPTIONS.getOrDefault(name, none));
  }

  void setOption(SocketOption<?> name, Object value) {
    long before = keepAliveMicroseconds();
    options.put(name.name(), value);
    if (isLive() && before != keepAliveMicroseconds()) {
      tell("keepalive", "keepalive", keepAliveMicroseconds());
    }
  }

  private long keepAliveMicroseconds() {
    long probes = (long) (int) option("TCP_KEEPCOUNT", 0) * (int) option("TCP_KEEPINTERVAL", 0);
    boolean isOn = (boolean) option("SO_KEEPALIVE", false);
    return isOn ? ((int) option("TCP_KEEPIDLE", 0) + probes) * 1_000_000 : 0;
  }

  void dial(int newNumber, String address) {
    number = newNumber;
    state = State.DIALLING;
    Trail.addInProject("dials the store", "(network)");
    tell("dial", "address", address, "keepalive", keepAliveMicroseconds());
  }

  /** Says whether the dial has succeeded. */
  boolean finishDial() throws IOException {
    if (state == State.FAILED) {
      throw new ConnectException(failure);
    }
    return state != State.DIALLING;
  }

  /** Takes the event of a request {@code socket}. */
  void receive(String event, String data) {
    if (!isLive()) {
      return;
    }
    switch (event) {
      case "open" -> state = State.OPEN;
      case "data" -> unread.add(ByteBuffer.wrap(HexFormat.of().parseHex(data)));
      case "end" -> state = State.ENDED;
      default -> {
        state = State.FAILED;
        failure = "Connection " + (event.equals("timeout") ? "timed out" : event);
      }
    }
    wakeWaiters();
  }

  void wakeWaiters() {
    waiters.forEach(Fiber::wake);
  }

  /** Returns the events of Linux's poll that the socket has now. */
  int events() {
    int reads = unread.isEmpty() && state != State.ENDED ? 0 : Net.POLLIN;
    return switch (state) {
      case NEW -> isStream ? 0 : reads | Net.POLLOUT;
      case DIALLING -> 0;
      case OPEN, ENDED -> reads | Net.POLLOUT;
      case FAILED, CLOSED -> Net.POLLIN | Net.POLLOUT | Net.POLLERR | Net.POLLHUP;
    };
  }

  int read(long address, int length) throws IOException {
    int done = 0;
    while (done < length && !unread.isEmpty()) {
      ByteBuffer first = unread.getFirst();
      int count = Math.min(length - done, first.remaining());
      Internals.memoryAt(address + done, count).put(first.slice(first.position(), count));
      done += count;
      if (!first.position(first.position() + count).hasRemaining()) {
        unread.removeFirst();
      }
    }
    if (done > 0) {
      return done;
    } else if (state == State.FAILED) {
      throw failure.endsWith("reset")
          ? new ConnectionResetException(failure)
          : new SocketException(failure);
    }
    return state == State.OPEN ? IOStatus.UNAVAILABLE : IOStatus.EOF;
  }

  void write(long address, int length) throws IOException {
    if (state == State.FAILED || state == State.CLOSED) {
      throw new IOException("Broken pipe");
    } else if (state == State.OPEN) {
      byte[] bytes = new byte[length];
      Internals.memoryAt(address, length).get(bytes);
      Trail.addInProject("writes to the store", "(network)");
      tell("data", "data", HexFormat.of().formatHex(bytes));
    }
  }

  void close() {
    if (isLive() || state == State.ENDED) {
      tell("end");
    }
    state = State.CLOSED;
    wakeWaiters();
  }
}
