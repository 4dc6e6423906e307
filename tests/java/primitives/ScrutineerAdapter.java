import java.util.List;
import scrutineer.sim.Sim;

final class ScrutineerAdapter {
  private ScrutineerAdapter() {}

  public static void main(String[] arguments) {
    var hasRealTimers = Sim.setting("timed", false, "the scripts include those of Timing");
    Sim.main(
        "primitives",
        () -> {
          List<String> seen = Primitives.runAll(hasRealTimers.get());
          return () -> Sim.object("seen", seen);
        });
  }
}
