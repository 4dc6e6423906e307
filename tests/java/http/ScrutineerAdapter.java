import java.util.concurrent.TimeUnit;
import scrutineer.sim.Sim;

/** The manual shows the calls of Sim.replace. */
final class ScrutineerAdapter {
  public static void main(String[] arguments) {
    Sim.replace(PeerClient.class, "<init>", (self, args) -> null);
    Sim.replace(
        PeerClient.class,
        "requestVote",
        (self, args) ->
            Sim.callAsync((String) args[0], Sim.invocation("onVoteRequest", args[1]))
                .orTimeout(1, TimeUnit.SECONDS));
    Sim.main(
        "http",
        () -> {
          Node node = new Node(Sim.peers());
          Sim.register(node);
          node.start();
          return () -> Sim.object("role", node.leads, "term", node.term);
        });
  }
}
