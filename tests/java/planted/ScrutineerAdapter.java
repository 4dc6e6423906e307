import scrutineer.sim.Sim;

final class ScrutineerAdapter {
  private ScrutineerAdapter() {}

  public static void main(String[] arguments) {
    var bug =
        Sim.setting(
            "bug", "static", "the ballot", "local", "race", "waiter", "sync", "truncate", "future");
    var mended = Sim.setting("mended", false, "the ballot is correct");
    Sim.main(
        "planted",
        () -> {
          Election election =
              new Election(
                  switch (bug.get()) {
                    case "static" -> new Ballots.InStaticField(mended.get());
                    case "local" -> new Ballots.InThreadLocal(mended.get());
                    case "race" -> new Ballots.InTwoSections(mended.get());
                    case "waiter" -> new Ballots.WithTwoWaiters(mended.get());
                    case "sync" -> new Ballots.WithoutSync(mended.get());
                    case "truncate" -> new Ballots.WithTruncation(mended.get());
                    default -> new Ballots.WithSwallowedException(mended.get());
                  });
          Sim.onMessage(election::receive);
          return () -> Sim.object("role", election.role, "term", 1);
        });
  }
}
