import election.EchoGrpc;
import election.Text;
import io.grpc.ManagedChannelBuilder;

/** The runtime refuses each of these. */
final class Misuses {
  private Misuses() {}

  static void stream() {
    var channel = ManagedChannelBuilder.forTarget("n2:7000").usePlaintext().build();
    EchoGrpc.newBlockingStub(channel).watch(Text.getDefaultInstance());
  }

  static void stranger() {
    var channel = ManagedChannelBuilder.forTarget("localhost:7000").usePlaintext().build();
    EchoGrpc.newBlockingStub(channel).say(Text.getDefaultInstance());
  }
}
