package scrutineer.server;

import java.util.Map;
import java.util.Objects;
import scrutineer.json.Json;
import scrutineer.jvm.Internals;
import scrutineer.program.Cluster;
import scrutineer.program.Place;
import scrutineer.sched.Failures;
import scrutineer.sched.Scheduler;
import scrutineer.step.Ending;
import scrutineer.step.Step;

/** Runs the operations of clients, each in its own thread. */
final class Clients {
  private Clients() {}

  static void begin(Request request) {
    if (Node.current.put != null) {
      int client = (int) request.count("client");
      Scheduler.spawn("a client's " + request.type, new Operation(client, request.text("value")))
              .client =
          client;
    }
  }

  /** The value is null for a read. */
  private record Operation(int client, String value) implements Runnable {
    @Override
    public void run() {
      Map<String, Object> reply = Json.object("client", client);
      try {
        if (value == null) {
          reply.put("value", Objects.requireNonNullElse(Node.current.get.call(), ""));
        } else {
          Node.current.put.write(value);
        }
      } catch (Exception failure) {
        if (isSlipOfAdapter(failure)) {
          Failures.report("", failure);
        }
        reply.put("error", failure.toString());
      }
      if (!Ending.isOver()) {
        Step.current.replies.add(reply);
      }
    }
  }

  /** An operation that always fails would look safe. */
  private static boolean isSlipOfAdapter(Exception failure) {
    return Failures.isSlip(failure)
        && Place.allOf(failure.getStackTrace()).stream()
            .findFirst()
            .filter(Place::isInAdapter)
            .isPresent();
  }

  /** Says whether the node offers the input {@code write}. A search bounds the writes of a term. */
  static boolean takesWrite(Map<String, Object> view, boolean isBounded) {
    int done = isBounded ? writesIn(view.get("term")) : 0;
    return Node.current.write != null && Views.leads(view) && done < Cluster.count("max_writes");
  }

  private static int writesIn(Object term) {
    return Objects.equals(term, Node.current.termOfWrites) ? Node.current.writes : 0;
  }

  static void beginWrite() {
    Node node = Node.current;
    Map<String, Object> view = Views.read();
    if (view == null || node.write == null) {
      return;
    }
    node.writes = writesIn(view.get("term")) + 1;
    node.termOfWrites = view.get("term");
    String value = "w" + node.termOfWrites + "-" + node.writes;
    Scheduler.spawn(
        "a client's write",
        () -> {
          try {
            node.write.write(value);
          } catch (Exception failure) {
            throw Internals.rethrow(failure);
          }
        });
  }
}
