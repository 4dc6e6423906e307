package com.example;

import scrutineer.sim.Sim;

final class ScrutineerAdapter {
  public static void main(String[] arguments) {
    Sim.useStore("postgres", "migrations", "schema.sql");
    Sim.main("billing", ScrutineerAdapter::startNode);
  }

  private static Sim.View startNode() {
    var latest = Sim.latest(Initiator.class);
    Sim.runMain(Initiator.class);
    return () -> Sim.object("role", latest.get().map(one -> Sim.field(one, "leader")));
  }
}
