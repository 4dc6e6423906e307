package scrutineer.server;

import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import scrutineer.clock.Alarm;
import scrutineer.clock.Alarms;
import scrutineer.clock.Clock;
import scrutineer.disk.Disk;
import scrutineer.disk.FilePatches;
import scrutineer.hook.Instances;
import scrutineer.hook.Work;
import scrutineer.jvm.Internals;
import scrutineer.network.Calls;
import scrutineer.program.Cluster;
import scrutineer.program.Declarations;
import scrutineer.program.Place;
import scrutineer.random.Draws;
import scrutineer.sched.Fiber;
import scrutineer.sched.Policy;
import scrutineer.sched.Preemptions;
import scrutineer.sched.Scheduler;
import scrutineer.socket.Sockets;
import scrutineer.standin.Environment;
import scrutineer.standin.Machine;
import scrutineer.standin.Pools;
import scrutineer.standin.Threads;
import scrutineer.statics.LibraryStatics;
import scrutineer.statics.ProjectStatics;
import scrutineer.statics.SystemProperties;
import scrutineer.step.Ending;
import scrutineer.step.Step;
import scrutineer.step.Trail;

/** Runs the node's code from one start to its crash. A search and a simulation both use it. */
final class Incarnation {
  private static final int START_TIMERS_MAX = 1000;

  private Incarnation() {}

  /** Drops the last node. No code of the new one runs yet. */
  static void restart(Request start, Policy policy, boolean isSimulated) {
    Ending.restart();
    Scheduler.restart(policy);
    Preemptions.bans = 0;
    Clock.restart();
    Clock.isReal = isSimulated;
    Alarms.restart();
    Threads.restart();
    Pools.restart();
    Calls.restart(isSimulated);
    Sockets.restart();
    Machine.restart();
    Work.restart();
    Instances.restart();
    FilePatches.restart();
    LibraryStatics.restart();
    ProjectStatics.restart();
    SystemProperties.restart();
    Cluster.me = start.text("node");
    Environment.restart();
    Node.current = new Node();
    Node.current.hasFoundDisk = start.get("disk") != null;
    Disk.mount(start.get("disk"));
  }

  static Step beginStep(Request request, boolean isShown) {
    Step step = new Step();
    Step.current = step;
    step.isStart = request.isStart();
    step.choice = (int) request.count("choice");
    step.failingWrite = "write".equals(request.get("fail")) ? (int) request.count("at") : 0;
    Draws.beginStep(request.number("seed"), request.list("taken"));
    Ballots.beginStep(step.isStart);
    Work.beginStep(Views::isStandby);
    Trail.isOn = isShown;
    if (isShown) {
      Trail.watch(Views::peek);
    }
    return step;
  }

  static void endStep() {
    Ballots.endStep(Step.current);
    if (!Ending.isOver()) {
      Waits.reportDeadlock();
    }
    if (!Ending.isOver() || Ending.isExit()) {
      Disk.endStep();
    }
  }

  static void settle() {
    do {
      Scheduler.settle();
    } while (!Ending.isOver() && Pools.startIdleWork());
  }

  /** Runs the adapter's start. Its sleeps take their time at once, since a view needs a node. */
  static void start() {
    Node node = Node.current;
    if (Declarations.store != null) {
      node.isWaiting = true;
      node.view = () -> Map.of("role", "waiting");
      return;
    }
    Fiber starter = Scheduler.spawn("the start", () -> node.view = callStart());
    settle();
    for (int i = 0; i < START_TIMERS_MAX && starter.isWaiting() && !Ending.isOver(); i++) {
      Alarm first = Alarms.earliest(one -> one.length <= Clock.JUMP);
      if (first != null) {
        Alarms.fireOnTime(first);
        settle();
      }
    }
    if (starter.isWaiting()) {
      Ending.refuse(
          "the adapter's start does not return, but waits"
              + Place.suffix(Waits.placesOf(starter))
              + "; run that part in a thread");
    } else if (node.view == null) {
      Ending.exit("the start has failed");
    }
  }

  /** Beside a store, the start is the main thread of a process, and may wait for that store. */
  private static void begin() {
    Node node = Node.current;
    node.isWaiting = false;
    Runnable main =
        () -> {
          node.view = callStart();
          Trail.watch(Views::peek);
        };
    Scheduler.spawn("the start", () -> Machine.runMain(main));
  }

  private static Callable<Map<String, Object>> callStart() {
    try {
      var view = Node.start.call();
      if (view == null) {
        throw Ending.refuse("the adapter's start returns null; accepted: the node's view");
      }
      return view;
    } catch (Exception failure) {
      throw Internals.rethrow(failure);
    }
  }

  /** Takes the requests that mean the same in a search and with a real clock. */
  static void take(Request request) {
    if (request.type.equals("deliver")) {
      Calls.deliver(
          request.text("src"),
          request.object("body"),
          request.number("id"),
          request.number("reply_to"));
    } else if (request.type.equals("put") || request.type.equals("get")) {
      Clients.begin(request);
    } else if (request.type.equals("socket")) {
      Sockets.receive((int) request.count("socket"), request.text("event"), request.text("data"));
    } else if (request.input.equals("begin") && Node.current.isWaiting) {
      begin();
    } else if (request.input.equals("(SIGTERM)")) {
      Machine.terminate();
    } else if (request.input.equals("write")) {
      Clients.beginWrite();
    } else if (request.input.startsWith("(call ")) {
      Operations.begin(request.input);
    }
    settle();
  }

  static void resumeAll() {
    List.copyOf(Scheduler.preempted()).forEach(Scheduler::resume);
    settle();
  }
}
