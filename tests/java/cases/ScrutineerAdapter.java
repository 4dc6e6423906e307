// scrutineer:classpath library.jar

import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import scrutineer.sim.Sim;

/** Runs the method of Cases that the setting {@code name} picks, at each timeout. */
final class ScrutineerAdapter {
  private ScrutineerAdapter() {}

  public static void main(String[] arguments) {
    var name = Sim.setting("name", "idle", "a method of Cases", Cases.names());
    if (System.getenv("WITH_STORE") != null) {
      Sim.useStore("redis");
    }
    Sim.leaveOut("Stamped.ignored");
    Sim.mayThrow(Cases.Intended.class);
    Sim.lose(Cases.Lost.class);
    Sim.replace(
        Cases.class, "replaced", (self, given) -> 1 + Sim.<Integer>invoke(self, "replaced", given));
    Sim.main(
        "cases",
        () -> {
          Cases cases = new Cases();
          Sim.onMessage((sender, message) -> cases.received = message);
          Executors.newSingleThreadScheduledExecutor()
              .scheduleWithFixedDelay(() -> Sim.invoke(cases, name.get()), 1, 1, TimeUnit.SECONDS);
          return () -> Sim.object("seen", cases.seen, "received", cases.received);
        });
  }
}
