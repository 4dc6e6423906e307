import java.util.ArrayList;
import java.util.List;
import scrutineer.sim.Sim;

/** Starts one of the project's programs. It has no transport. */
final class ScrutineerAdapter {
  private ScrutineerAdapter() {}

  public static void main(String[] arguments) {
    var program = Sim.setting("program", "election", "what runs", "script", "stream", "stranger");
    var style =
        Sim.setting("style", "blocking", "how it calls", "deadline", "async", "reconnecting");
    var fixed = Sim.setting("fixed", false, "a node votes once in a term");
    var host = Sim.setting("host", "n1", "the script's name for its node", "10.0.0.1");
    Sim.mayThrow(Script.Planned.class);
    Sim.main(
        "grpc",
        () -> {
          List<String> lines = new ArrayList<>();
          switch (program.get()) {
            case "script" -> new Thread(() -> run(new Script(host.get(), lines::add))).start();
            case "stream" -> Misuses.stream();
            case "stranger" -> Misuses.stranger();
            default -> {
              return election(fixed.get(), style.get());
            }
          }
          return () -> Sim.object("lines", List.copyOf(lines));
        });
  }

  private static Sim.View election(boolean votesOnce, String style) throws Exception {
    Node node =
        new Node(Sim.me(), Sim.load(new Node.Durable(0, null)), Sim::store, votesOnce, style);
    node.start(Sim.peers());
    return () -> Sim.object("role", node.role, "term", node.durable.term());
  }

  private static void run(Script script) {
    try {
      script.run();
    } catch (Exception failure) {
      throw new AssertionError(failure);
    }
  }
}
