import java.io.IOException;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import scrutineer.sim.Sim;

/** The first node always leads, and has a register. With --set cache=true the others read stale. */
final class ScrutineerAdapter {
  interface Register {
    void put(String value) throws IOException;

    String get() throws IOException;
  }

  private ScrutineerAdapter() {}

  private static final class Stored implements Register {
    @Override
    public void put(String value) {
      Sim.store(value);
    }

    @Override
    public String get() {
      return Sim.load(null);
    }
  }

  public static void main(String[] arguments) {
    var caches = Sim.setting("cache", false, "a follower reads its own copy");
    Sim.main(
        "register",
        () -> {
          Register own = new Stored();
          Register leader = Sim.me().equals("n1") ? own : Sim.remote(Register.class, "n1");
          Sim.register(own);
          Sim.clients(leader::put, caches.get() ? own::get : leader::get);
          // Only a read in a later term than a write shows that the register is linearizable.
          var election =
              Executors.newSingleThreadScheduledExecutor().schedule(() -> {}, 1, TimeUnit.SECONDS);
          return () -> Sim.object("role", leader == own, "term", election.isDone() ? 2 : 1);
        });
  }
}
