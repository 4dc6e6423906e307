import scrutineer.sim.Sim;

final class ScrutineerAdapter {
  private ScrutineerAdapter() {}

  public static void main(String[] arguments) {
    Sim.useStore("redis");
    Sim.main(
        "sockets",
        () -> {
          Sim.runMain(Scripts.class, "1", "2", "3");
          long[] ids = {Thread.currentThread().threadId(), new Thread().threadId()};
          return () -> Sim.object("role", false, "first", ids[0], "second", ids[1]);
        });
  }
}
