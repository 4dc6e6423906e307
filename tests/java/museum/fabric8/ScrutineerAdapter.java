package com.example;

import scrutineer.sim.Sim;

final class ScrutineerAdapter {
  public static void main(String[] arguments) {
    Sim.useStore("kubernetes");
    Sim.main("billing", ScrutineerAdapter::startNode);
  }

  private static Sim.View startNode() {
    var latest = Sim.latest(Releasing.class);
    Sim.runMain(Releasing.class);
    return () -> Sim.object("role", latest.get().map(Releasing::isLeader));
  }
}
