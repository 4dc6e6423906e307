import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import scrutineer.sim.Sim;

final class ScrutineerAdapter {
  private ScrutineerAdapter() {}

  public static void main(String[] arguments) {
    var program = Sim.setting("program", 0, "the number of a generated program");
    Sim.main(
        "compared",
        () -> {
          var outcome =
              Executors.newSingleThreadScheduledExecutor()
                  .schedule(
                      () -> World.outcomeOf(Programs.ALL[program.get()]), 1, TimeUnit.SECONDS);
          return () -> Sim.object("outcome", outcome.isDone() ? outcome.get() : "");
        });
  }
}
