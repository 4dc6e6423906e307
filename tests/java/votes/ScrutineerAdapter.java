import java.util.concurrent.TimeUnit;
import scrutineer.sim.Sim;

class ScrutineerAdapter {
  static boolean call(String peer, String method, int term, int timeoutMs) {
    try {
      return (Boolean)
          Sim.callAsync(peer, Sim.invocation(method, term))
              .orTimeout(timeoutMs, TimeUnit.MILLISECONDS)
              .get();
    } catch (Exception failure) {
      return false;
    }
  }

  public static void main(String[] arguments) {
    var beats = Sim.setting("beats", "threads", "what sends the heartbeats", "common", "timer");
    var loop =
        Sim.setting(
            "loop",
            "none",
            "the busy loop",
            "locked",
            "sleeping",
            "counting",
            "flag",
            "unlocked",
            "thread",
            "message",
            "clock",
            "work",
            "idle",
            "office");
    Sim.main(
        "votes",
        () -> {
          Node node =
              new Node(Sim.peers(), ScrutineerAdapter::call, Sim.load(0), beats.get(), loop.get()) {
                @Override
                void become(String newRole, int newTerm) {
                  Sim.store(newTerm);
                  super.become(newRole, newTerm);
                }
              };
          Sim.register(node);
          node.start();
          return () -> Sim.object("role", node.role, "term", node.term);
        });
  }
}
