package scrutineer.standin;

import java.net.InetAddress;
import java.net.UnknownHostException;
import scrutineer.jvm.Patch;
import scrutineer.program.Cluster;
import scrutineer.program.Place;
import scrutineer.sched.Scheduler;
import scrutineer.step.Ending;

/** Keeps a node away from the real machine: its sockets, names, processes and exit. */
public final class Machine {
  private Machine() {}

  @Patch.Before({
    "sun.nio.ch.Net.socket",
    "sun.nio.ch.Net.serverSocket",
    "sun.nio.ch.UnixDomainSockets.socket",
    "java.nio.channels.spi.AbstractSelector.<init>"
  })
  public static void openSocket() {
    throw Ending.refuse(
        "the code opens a socket",
        "let the adapter supply the transport, by Sim.remote or Sim.replace");
  }

  @Patch.Before("java.lang.ProcessBuilder.start")
  public static void startProcess() {
    throw Ending.refuse("the code starts a process", "replace that method with Sim.replace");
  }

  /** The node n2 has the address 10.0.0.2. No other name is known, except localhost. */
  @Patch.Instead("java.net.InetAddress.getAllByName0")
  public static InetAddress[] lookUp(String name, boolean usesCache) throws UnknownHostException {
    int number = Cluster.nodes.indexOf(name) + 1;
    if (number > 0) {
      return new InetAddress[] {
        InetAddress.getByAddress(name, new byte[] {10, 0, 0, (byte) number})
      };
    } else if (name.equals("localhost")) {
      return new InetAddress[] {InetAddress.getLoopbackAddress()};
    }
    throw Ending.refuse(
        "the code looks up the host " + name, "give it the nodes' names, such as n1");
  }

  @Patch.Instead("java.net.InetAddress.getHostFromNameService")
  public static String nameOf(InetAddress address) {
    String text = address.getHostAddress();
    int index = text.startsWith("10.0.0.") ? address.getAddress()[3] - 1 : -1;
    if (index >= 0 && index < Cluster.nodes.size()) {
      return Cluster.nodes.get(index);
    }
    return address.isLoopbackAddress() ? "localhost" : text;
  }

  @Patch.Instead("java.net.InetAddress.getLocalHost")
  public static InetAddress localHost() throws UnknownHostException {
    return lookUp(Scheduler.isInThread() ? Cluster.me : "localhost", false)[0];
  }

  @Patch.Instead("java.lang.Runtime.addShutdownHook")
  public static void addShutdownHook(Runtime runtime, Thread hook) {}

  @Patch.Instead({"java.lang.Runtime.exit", "java.lang.Runtime.halt"})
  public static void exit(Runtime runtime, int status) {
    String text = "System.exit(" + status + ")";
    throw status == 0 || Ending.hasHadFault
        ? Ending.exit(text + Place.suffix(Place.here()))
        : Ending.panic(text, Place.here());
  }
}
