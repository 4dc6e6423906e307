package scrutineer.server;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import scrutineer.sched.Failures;
import scrutineer.sched.Scheduler;
import scrutineer.standin.Machine;
import scrutineer.step.Ending;

/** Runs the adapter's operations, which an operator may call at any time. */
final class Operations {
  /** Only the answer to its own step has it. */
  private static String stopError;

  private Operations() {}

  static void addOffers(Map<String, Object> answer) {
    Answers.addAny(answer, "operations", List.copyOf(Node.current.operations.keySet()));
    List<String> running = new ArrayList<>(Node.current.running);
    if (Machine.isShuttingDown) {
      running.add("(exit)");
    }
    Answers.addAny(answer, "running", running);
    if (stopError != null) {
      answer.put("stop_error", stopError);
      stopError = null;
    }
    if (!Machine.HOOKS.isEmpty() && !Machine.isShuttingDown) {
      answer.put("signals", List.of("SIGTERM"));
    }
  }

  /** Takes an input such as "(call add n2)". A stopped node takes no further ones. */
  static void begin(String input) {
    String[] words = input.substring(1, input.length() - 1).split(" ");
    Node.Writer function = Node.current.operations.get(words[1]);
    if (function == null) {
      return;
    }
    if (words[1].equals("stop")) {
      Node.current.operations.clear();
      Ending.hasHadFault = true;
    }
    Node.current.running.add(words[1]);
    Scheduler.spawn("an operator", new Call(words[1], function, words[words.length - 1]));
  }

  private record Call(String name, Node.Writer function, String node) implements Runnable {
    @Override
    public void run() {
      try {
        function.write(node);
      } catch (Exception failure) {
        // Any other exception is how an operation reports that it has failed.
        if (Failures.isSlip(failure)) {
          Failures.report("", failure);
        } else if (name.equals("stop") && !Ending.isOver()) {
          stopError = failure.toString();
        }
      }
      if (!Ending.isOver()) {
        Node.current.running.remove(name);
      }
    }
  }
}
