package scrutineer.socket;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import scrutineer.jvm.Patch;
import scrutineer.program.Cluster;
import scrutineer.program.Declarations;
import scrutineer.sched.Scheduler;
import scrutineer.step.Ending;
import sun.nio.ch.SelChImpl;

/** Looks up hosts. The node n2 has the address 10.0.0.2, and any other name is the store's. */
public final class Names {
  private static final int PORT_OF_DNS = 53;
  private static final int BYTES_OF_HEADER = 12;
  private static final int SECONDS_TO_LIVE = 3600;
  private static final Map<String, String> OF_STORE = new HashMap<>();

  private Names() {}

  @Patch.Instead("java.net.InetAddress.getAllByName0")
  public static InetAddress[] lookUp(String name, boolean usesCache) throws UnknownHostException {
    int number = Cluster.nodes.indexOf(name) + 1;
    if (number > 0) {
      return new InetAddress[] {
        InetAddress.getByAddress(name, new byte[] {10, 0, 0, (byte) number})
      };
    } else if (name.equals("localhost")) {
      return new InetAddress[] {InetAddress.getLoopbackAddress()};
    } else if (Declarations.store == null) {
      throw Ending.refuse(
          "the code looks up the host " + name,
          "give it the nodes' names, such as n1, or name its store in Sim.useStore");
    }
    // Each name has its own address, so that the store can tell if the code means several servers.
    int hash = name.hashCode();
    InetAddress address =
        InetAddress.getByAddress(name, new byte[] {10, 1, (byte) (hash >> 8), (byte) hash});
    OF_STORE.put(address.getHostAddress(), name);
    return new InetAddress[] {address};
  }

  @Patch.Instead("java.net.InetAddress.getHostFromNameService")
  public static String nameOf(InetAddress address) {
    String text = address.getHostAddress();
    int index = text.startsWith("10.0.0.") ? address.getAddress()[3] - 1 : -1;
    if (index >= 0 && index < Cluster.nodes.size()) {
      return Cluster.nodes.get(index);
    }
    return address.isLoopbackAddress() ? "localhost" : OF_STORE.getOrDefault(text, text);
  }

  @Patch.Instead("java.net.InetAddress.getLocalHost")
  public static InetAddress localHost() throws UnknownHostException {
    return lookUp(Scheduler.isInThread() ? Cluster.me : "localhost", false)[0];
  }

  /** Netty asks a name server itself. Any other datagram, such as a metric, goes nowhere. */
  @Patch.Instead("sun.nio.ch.DatagramChannelImpl.send")
  public static int send(Object channel, ByteBuffer datagram, SocketAddress target)
      throws UnknownHostException {
    int length = datagram.remaining();
    if (target instanceof InetSocketAddress server && server.getPort() == PORT_OF_DNS) {
      Descriptor socket = Sockets.of(((SelChImpl) channel).getFD());
      socket.remote = server;
      socket.unread.add(answerTo(datagram.slice()));
      socket.wakeWaiters();
    }
    datagram.position(datagram.limit());
    return length;
  }

  @Patch.Instead("sun.nio.ch.DatagramChannelImpl.receive")
  public static SocketAddress receive(Object channel, ByteBuffer into) {
    Descriptor socket = Sockets.of(((SelChImpl) channel).getFD());
    if (socket.unread.isEmpty()) {
      return null;
    }
    into.put(socket.unread.remove());
    return socket.remote;
  }

  /**
   * RFC 1035 has the format. The answer repeats the question, and only the type A gets a record.
   */
  private static ByteBuffer answerTo(ByteBuffer query) throws UnknownHostException {
    List<String> labels = new ArrayList<>();
    query.position(BYTES_OF_HEADER);
    for (int length = query.get(); length > 0; length = query.get()) {
      byte[] label = new byte[length];
      query.get(label);
      labels.add(new String(label, StandardCharsets.US_ASCII));
    }
    boolean wantsAddress = query.getInt() == 0x0001_0001;
    ByteBuffer answer = ByteBuffer.allocate(query.position() + 16).put(query.flip());
    answer.putShort(2, (short) 0x8180).putShort(6, (short) (wantsAddress ? 1 : 0)).putInt(8, 0);
    if (wantsAddress) {
      answer.putShort((short) (0xC000 | BYTES_OF_HEADER)).putInt(0x0001_0001);
      answer.putInt(SECONDS_TO_LIVE).putShort((short) 4);
      answer.put(lookUp(String.join(".", labels), false)[0].getAddress());
    }
    return answer.flip();
  }
}
