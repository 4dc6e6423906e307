package scrutineer.socket;

import java.io.FileDescriptor;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProtocolFamily;
import java.net.SocketOption;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import jdk.internal.access.SharedSecrets;
import scrutineer.clock.Alarms;
import scrutineer.jvm.Internals;
import scrutineer.jvm.Patch;
import scrutineer.program.Cluster;
import scrutineer.program.Declarations;
import scrutineer.sched.Fiber;
import scrutineer.sched.Preemptions;
import scrutineer.sched.Scheduler;
import scrutineer.step.Ending;
import sun.nio.ch.IOStatus;
import sun.nio.ch.Net;

/**
 * Takes the place of the system calls below the JDK's sockets and channels. Their timeouts,
 * interrupts and exceptions thus stay the JDK's own. Each dial leads to the store, nobody calls a
 * socket that listens, and nothing here knows a store's protocol.
 */
public final class Sockets {
  private static final String NIO = "sun.nio.ch.";

  /** The JDK's cleaner may really close a forgotten socket, so no real file has such a number. */
  private static final int FIRST_FILE = 1 << 30;

  private static final int FIRST_PORT = 32_768;
  private static final int PORTS = 28_000;
  private static final int BYTES_OF_IOVEC = 16;
  private static final List<Descriptor> ALL = new ArrayList<>();
  private static final List<Descriptor> DIALLED = new ArrayList<>();

  private Sockets() {}

  public static void restart() {
    ALL.clear();
    DIALLED.clear();
  }

  /** Takes the request {@code socket}. */
  public static void receive(int number, String event, String data) {
    if (number <= DIALLED.size()) {
      DIALLED.get(number - 1).receive(event, data);
    }
  }

  public static boolean isWaitingForStore(Fiber fiber) {
    return DIALLED.stream().anyMatch(one -> one.waiters.contains(fiber));
  }

  static Descriptor of(FileDescriptor file) {
    int index = SharedSecrets.getJavaIOFileDescriptorAccess().get(file) - FIRST_FILE;
    if (index < 0 || index >= ALL.size() || ALL.get(index).file != file) {
      throw Ending.refuse("the code uses a socket that no node has opened", "open it in the start");
    }
    return ALL.get(index);
  }

  @Patch.Before({NIO + "UnixDomainSockets.socket", NIO + "PipeImpl.<init>"})
  public static void openLocal() {
    throw Ending.refuse("the code opens a pipe or a Unix socket", "let it use TCP");
  }

  static void requireStore() {
    if (Declarations.store == null) {
      throw Ending.refuse(
          "the code opens a socket",
          "name its store in Sim.useStore, or let the adapter supply the transport between peers,"
              + " by Sim.remote or Sim.replace");
    }
  }

  @Patch.Instead(NIO + "Net.socket")
  public static FileDescriptor open(ProtocolFamily family, boolean isStream) {
    requireStore();
    Descriptor socket = new Descriptor(isStream);
    SharedSecrets.getJavaIOFileDescriptorAccess().set(socket.file, FIRST_FILE + ALL.size());
    socket.local = new InetSocketAddress(FIRST_PORT + ALL.size() % PORTS);
    ALL.add(socket);
    return socket.file;
  }

  @Patch.Instead(NIO + "Net.serverSocket")
  public static FileDescriptor openListener(ProtocolFamily family) {
    return open(family, true);
  }

  @Patch.Instead(NIO + "Net.bind")
  public static void bind(ProtocolFamily family, FileDescriptor file, InetAddress host, int port) {
    Descriptor socket = of(file);
    socket.local = new InetSocketAddress(host, port == 0 ? socket.local.getPort() : port);
  }

  @Patch.Instead(NIO + "Net.localAddress")
  public static InetSocketAddress localAddress(FileDescriptor file) {
    return of(file).local;
  }

  @Patch.Instead({NIO + "Net.setSocketOption", NIO + "Net.setIpSocketOption"})
  public static void setOption(
      FileDescriptor file, ProtocolFamily family, SocketOption<?> name, Object value) {
    of(file).setOption(name, value);
  }

  @Patch.Instead(NIO + "Net.getSocketOption")
  public static Object option(FileDescriptor file, ProtocolFamily family, SocketOption<?> name) {
    return of(file).option(name);
  }

  /** A call that finds nothing always returns at once, and the JDK then calls {@link #poll}. */
  @Patch.Call(to = NIO + "IOUtil.configureBlocking", in = NIO)
  public static void configureBlocking(FileDescriptor file, boolean blocks) {}

  @Patch.Call(to = NIO + "Net.listen", in = NIO)
  public static void listen(FileDescriptor file, int backlog) {}

  @Patch.Call(to = NIO + "Net.accept", in = NIO)
  public static int accept(FileDescriptor file, FileDescriptor next, InetSocketAddress[] peer) {
    return IOStatus.UNAVAILABLE;
  }

  @Patch.Call(to = NIO + "Net.shutdown", in = NIO)
  public static void shutdown(FileDescriptor file, int direction) {}

  @Patch.Instead(NIO + "Net.connect")
  public static int connect(ProtocolFamily family, FileDescriptor file, InetAddress host, int port)
      throws IOException {
    Descriptor socket = of(file);
    socket.remote = new InetSocketAddress(host, port);
    socket.local = new InetSocketAddress(Names.localHost(), socket.local.getPort());
    if (!socket.isStream) {
      return 1;
    } else if (!Scheduler.isInThread()) {
      throw Ending.refuse(
          "the view, a static initialiser or the adapter's main dials",
          "only a node's threads can");
    } else if (Cluster.nodes.contains(Names.nameOf(host))) {
      throw Ending.refuse(
          "the code dials the node " + Names.nameOf(host),
          "sockets lead only to the store, so replace that method with Sim.replace");
    }
    DIALLED.add(socket);
    socket.dial(DIALLED.size(), Names.nameOf(host) + ":" + port);
    return IOStatus.UNAVAILABLE;
  }

  @Patch.Instead(NIO + "Net.pollConnectNow")
  public static boolean finishDial(FileDescriptor file) throws IOException {
    return of(file).finishDial();
  }

  @Patch.Call(to = NIO + "Net.poll", in = NIO)
  public static int poll(FileDescriptor file, int wanted, long milliseconds) {
    Descriptor socket = of(file);
    if (milliseconds != 0 && (socket.events() & wanted) == 0) {
      await(List.of(socket), Fiber.Status.BLOCKED, TimeUnit.MILLISECONDS.toNanos(milliseconds));
    }
    return socket.events() & (wanted | Net.POLLERR | Net.POLLHUP);
  }

  /** A virtual thread waits here, and an interrupt ends its wait. */
  @Patch.Instead(NIO + "Poller.poll")
  public static void pollVirtually(int file, int wanted, long nanoseconds, Object isOpen) {
    Descriptor socket = ALL.get(file - FIRST_FILE);
    if ((socket.events() & wanted) == 0 && !Thread.currentThread().isInterrupted()) {
      await(List.of(socket), Fiber.Status.WAITING, nanoseconds);
    }
  }

  /** Waits for an event of any of these sockets. A time that is not positive means for ever. */
  static void await(List<Descriptor> sockets, Fiber.Status status, long nanoseconds) {
    Fiber me = Scheduler.current;
    sockets.forEach(one -> one.waiters.add(me));
    Scheduler.await(status, nanoseconds > 0 ? nanoseconds : Alarms.FOREVER);
    sockets.forEach(one -> one.waiters.remove(me));
  }

  @Patch.Call(to = NIO + "Net.available", in = NIO)
  public static int available(FileDescriptor file) {
    return of(file).unread.stream().mapToInt(ByteBuffer::remaining).sum();
  }

  @Patch.Instead(NIO + "SocketDispatcher.read")
  public static int read(Object dispatcher, FileDescriptor file, long address, int length)
      throws IOException {
    Preemptions.hasTouched = true;
    return of(file).read(address, length);
  }

  @Patch.Instead({NIO + "SocketDispatcher.write", NIO + "DatagramDispatcher.write"})
  public static int write(Object dispatcher, FileDescriptor file, long address, int length)
      throws IOException {
    Preemptions.hasTouched = true;
    of(file).write(address, length);
    return length;
  }

  /** A read may always return less than it has room for, so this fills only the first buffer. */
  @Patch.Instead(NIO + "SocketDispatcher.readv")
  public static long readParts(Object dispatcher, FileDescriptor file, long parts, int count)
      throws IOException {
    return read(dispatcher, file, Internals.UNSAFE.getLong(parts), lengthOfPart(parts));
  }

  @Patch.Instead(NIO + "SocketDispatcher.writev")
  public static long writeParts(Object dispatcher, FileDescriptor file, long parts, int count)
      throws IOException {
    long done = 0;
    for (long part = parts; part < parts + (long) count * BYTES_OF_IOVEC; part += BYTES_OF_IOVEC) {
      done += write(dispatcher, file, Internals.UNSAFE.getLong(part), lengthOfPart(part));
    }
    return done;
  }

  private static int lengthOfPart(long part) {
    return (int) Internals.UNSAFE.getLong(part + Long.BYTES);
  }

  /** Another thread closes the socket, on which this call would send the waiting ones a signal. */
  @Patch.Instead(NIO + "NativeDispatcher.preClose")
  public static void closeEarly(Object dispatcher, FileDescriptor file, long reader, long writer) {
    of(file).close();
  }

  @Patch.Instead(NIO + "UnixDispatcher.close")
  public static void close(Object dispatcher, FileDescriptor file) {
    of(file).close();
  }
}
