import scrutineer.sim.Sim;

/** Starts the threads of a node. */
final class ScrutineerAdapter {
  private interface Round {
    void run() throws InterruptedException;
  }

  private ScrutineerAdapter() {}

  private static void repeat(Round round) {
    new Thread(
            () -> {
              try {
                while (true) {
                  round.run();
                }
              } catch (InterruptedException stopped) {
                Thread.currentThread().interrupt();
              }
            })
        .start();
  }

  public static void main(String[] arguments) {
    String others =
        "one_lock role_first vote_last acks lazy two_locks sends beats sleeps stays tells_first"
            + " unsaved";
    var order =
        Sim.setting("order", "owner", "how a node enters a term", ("owner " + others).split(" "));
    var store = Sim.setting("store", "plain", "how a node saves", "plain", "nested", "worker");
    Sim.main(
        "halves",
        () -> {
          Node node = new Node(order.get(), store.get());
          Sim.onMessage(
              (peer, message) -> {
                node.receive((Node.Message) message);
                return null;
              });
          repeat(node::takeEvent);
          if (store.get().equals("worker")) {
            repeat(node::work);
          }
          if (order.get().equals("beats")) {
            repeat(
                () -> {
                  Thread.sleep(50);
                  node.beat();
                });
          }
          return () -> Sim.object("role", node.role, "term", node.term, "voted_for", node.vote);
        });
  }
}
