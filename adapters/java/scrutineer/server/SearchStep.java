package scrutineer.server;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import scrutineer.choice.Choice;
import scrutineer.clock.Alarms;
import scrutineer.network.Calls;
import scrutineer.program.Cluster;
import scrutineer.sched.Scheduler;
import scrutineer.sched.SearchPolicy;
import scrutineer.step.Ending;
import scrutineer.step.Step;

/** Takes one step of a search on the live node, and says which inputs may follow. */
final class SearchStep {
  private SearchStep() {}

  static Step take(Request request, boolean isReported, boolean isShown) {
    if (request.isStart()) {
      Incarnation.restart(request, new SearchPolicy(), false);
    }
    Step step = Incarnation.beginStep(request, isShown);
    step.isReported = isReported;
    step.wantsCrashPoints = isReported && !request.isStart();
    if (request.isStart()) {
      Incarnation.start();
    } else if (request.input.startsWith("resume")) {
      int index =
          request.input.equals("resume")
              ? 0
              : Integer.parseInt(request.input.substring("resume_".length())) - 1;
      Scheduler.resume(Scheduler.preempted().get(index));
      Incarnation.settle();
    } else {
      takeEvent(request);
    }
    if (Scheduler.preempted().isEmpty()) {
      Node.current.overtakers = 0;
    }
    if (!Ending.isOver()) {
      Alarms.tidy();
      Incarnation.settle(); // A dropped thread may have freed its pool.
    }
    Incarnation.endStep();
    return step;
  }

  private static void takeEvent(Request request) {
    // A read must leave the state as it is, and Scrutineer bounds the operations of clients itself.
    boolean isOperation = request.type.equals("put") || request.type.equals("get");
    Map<String, Object> view = null;
    if (!Scheduler.preempted().isEmpty() && !isOperation) {
      view = Views.read();
      if (isDelayUsedUp()) {
        Choice.DELAY.meet("");
        Incarnation.resumeAll();
      }
      Node.current.overtakers = Scheduler.preempted().isEmpty() ? 0 : Node.current.overtakers + 1;
    }
    if (Ending.isOver()) {
      return;
    } else if (request.input.equals("timeout") || request.input.equals("heartbeat")) {
      passTime();
    } else if (request.input.equals("fail")) {
      Calls.failSome();
    }
    Incarnation.take(request);
    // If the view is as it was, a step of its own for the resumption would show nothing new.
    if (view != null && isDelayUsedUp() && view.equals(Views.read())) {
      Choice.DELAY.meet("");
      Incarnation.resumeAll();
    }
  }

  /** Events would pile up without end in the queues of a thread that stands. */
  private static boolean isDelayUsedUp() {
    return !Scheduler.preempted().isEmpty()
        && Node.current.overtakers >= Cluster.count("preempt_depth");
  }

  private static void passTime() {
    Map<String, Object> view = Views.read();
    int preempted = Scheduler.preempted().size();
    Alarms.jump(
        () -> {
          Incarnation.settle();
          return Ending.isOver()
              || Step.current.hasOutput()
              || Scheduler.preempted().size() != preempted
              || !view.equals(Views.read());
        });
  }

  static List<String> inputs(Map<String, Object> view) {
    List<String> inputs = new ArrayList<>();
    for (int i = 1; i <= Scheduler.preempted().size(); i++) {
      inputs.add(i == 1 ? "resume" : "resume_" + i);
    }
    if (isDelayUsedUp()) {
      return inputs;
    }
    if (!Alarms.all().isEmpty()) {
      inputs.add(Views.leads(view) ? "heartbeat" : "timeout");
    }
    if (!Calls.open().isEmpty()) {
      inputs.add("fail");
    }
    if (Clients.takesWrite(view, true)) {
      inputs.add("write");
    }
    return inputs;
  }
}
