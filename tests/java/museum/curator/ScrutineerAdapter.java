package com.example;

import scrutineer.sim.Sim;

final class ScrutineerAdapter {
  public static void main(String[] arguments) {
    Sim.useStore("zookeeper");
    Sim.main("billing", ScrutineerAdapter::startNode);
  }

  private static Sim.View startNode() {
    var latest = Sim.latest(Latch.class);
    Sim.runMain(Latch.class);
    return () -> Sim.object("role", latest.get().map(one -> Sim.field(one, "leader")));
  }
}
