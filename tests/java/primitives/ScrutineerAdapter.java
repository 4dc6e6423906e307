import java.util.List;
import scrutineer.sim.Sim;

final class ScrutineerAdapter {
  private ScrutineerAdapter() {}

  public static void main(String[] arguments) {
    Sim.main(
        "primitives",
        () -> {
          List<String> seen = Primitives.runAll();
          return () -> Sim.object("seen", seen);
        });
  }
}
