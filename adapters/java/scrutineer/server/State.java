package scrutineer.server;

import java.io.FileDescriptor;
import java.util.ArrayList;
import java.util.List;
import scrutineer.clock.Alarms;
import scrutineer.disk.Disk;
import scrutineer.disk.FilePatches;
import scrutineer.disk.Folder;
import scrutineer.json.Json;
import scrutineer.network.Call;
import scrutineer.network.Calls;
import scrutineer.network.Handlers;
import scrutineer.sched.Failures;
import scrutineer.sched.Fiber;
import scrutineer.sched.Monitors;
import scrutineer.sched.Scheduler;
import scrutineer.standin.Machine;
import scrutineer.standin.Pools;
import scrutineer.state.Dump;
import scrutineer.statics.LibraryStatics;
import scrutineer.statics.ProjectStatics;
import scrutineer.statics.SystemProperties;
import scrutineer.step.Ending;

/** A state tells the live node from all others. Its text is null unless somebody has asked. */
record State(long digest, String text) {
  /** Dumps the node as if these calls had never been made. A failure ends the node. */
  static State without(List<Call> absent, boolean hasText) {
    List<Fiber> callers = absent.stream().map(call -> call.caller).toList();
    Dump.surroundings = new Parts(callers);
    List<Call> calls = new ArrayList<>(Calls.open());
    calls.removeAll(absent);
    try {
      Dump dump = new Dump(hasText);
      dump.add("node", Node.current);
      dump.add("(endpoints)", Handlers.endpoints);
      ProjectStatics.addTo(dump);
      LibraryStatics.addTo(dump);
      SystemProperties.addTo(dump);
      dump.add("(timers)", Alarms.all());
      dump.add("(calls)", calls);
      dump.add("(preempted)", Scheduler.preempted());
      dump.add("(monitors)", Dump.sorted(Monitors.all()));
      dump.add("(unread)", Failures.unread());
      dump.add("(files)", Disk.unsynced());
      dump.add("(has had a fault)", Ending.hasHadFault);
      if (!Machine.HOOKS.isEmpty()) {
        dump.add("(shutdown hooks)", List.of(Machine.HOOKS, Machine.isShuttingDown));
      }
      if (Ballots.shown != null) {
        dump.add("(shown)", Json.text(Ballots.shown));
      }
      return new State(dump.finish(), dump.text());
    } catch (RuntimeException | LinkageError | StackOverflowError | Ending.Stop failure) {
      Ending.refuseSearch(
          "the node's state cannot be read: "
              + failure
              + " in "
              + failure.getStackTrace()[0]
              + "; name what does not matter in Sim.leaveOut");
      return new State(0, null);
    }
  }

  private record Parts(List<Fiber> absent) implements Dump.Surroundings {
    @Override
    public String nameOfConstant(Object object) {
      return LibraryStatics.nameOfConstant(object);
    }

    @Override
    public Object partsOfPool(Object pool) {
      return Pools.partsOf(pool, absent);
    }

    @Override
    public String describe(FileDescriptor file) {
      return FilePatches.describe(file);
    }

    @Override
    public String withoutFolder(String text) {
      return Folder.withoutRealName(text);
    }
  }
}
