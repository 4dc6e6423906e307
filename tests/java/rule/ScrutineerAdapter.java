package acme;

import scrutineer.sim.Sim;

final class ScrutineerAdapter {
  public static void main(String[] arguments) {
    Sim.main("rule", ScrutineerAdapter::startNode);
  }

  private static Sim.View startNode() {
    Node node = new Node();
    node.start(Sim.me());
    return () -> Sim.object("role", Sim.field(node, "isLeader"), "term", 1);
  }
}
