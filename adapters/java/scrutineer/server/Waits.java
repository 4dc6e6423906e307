package scrutineer.server;

import java.lang.StackWalker.StackFrame;
import java.lang.invoke.MethodHandle;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.AbstractOwnableSynchronizer;
import java.util.concurrent.locks.ReentrantLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.stream.Stream;
import scrutineer.clock.Alarm;
import scrutineer.clock.Alarms;
import scrutineer.json.Json;
import scrutineer.jvm.Internals;
import scrutineer.jvm.Mode;
import scrutineer.jvm.Slot;
import scrutineer.network.Call;
import scrutineer.network.Calls;
import scrutineer.program.Place;
import scrutineer.sched.Fiber;
import scrutineer.sched.Monitors;
import scrutineer.sched.Scheduler;
import scrutineer.sched.Sleep;
import scrutineer.socket.Sockets;
import scrutineer.state.Frames;
import scrutineer.step.Ending;
import scrutineer.step.Trail;

/** Says what the node's threads wait for, and finds those that wait for each other. */
final class Waits {
  private static final Slot OWNER =
      Slot.of(AbstractOwnableSynchronizer.class, "exclusiveOwnerThread");

  private static final MethodHandle READ_HOLDS =
      Internals.handle(
          Internals.type(ReentrantReadWriteLock.class.getName() + "$Sync"), "getReadHoldCount");

  private Waits() {}

  static List<Place> placesOf(Fiber fiber) {
    return Place.allOf(
        Frames.walk(fiber).stream()
            .map(StackFrame::toStackTraceElement)
            .toArray(StackTraceElement[]::new));
  }

  /** Answers the request {@code waits}. */
  static Map<String, Object> answer() {
    List<String> lines = new ArrayList<>();
    List<Map<String, Object>> notes = new ArrayList<>();
    for (Fiber fiber : Scheduler.all()) {
      List<Place> places = placesOf(fiber);
      List<Place> own = Trail.fromProjectOn(places);
      if (!own.isEmpty()) {
        notes.add(Trail.noteAt(reasonOf(fiber), own));
        notes.getLast().put("changes", List.of("(waits)"));
      }
      String place = Place.suffix(places);
      lines.add(
          (place.isEmpty() ? fiber.toString() : place.substring(" at ".length()))
              + " "
              + reasonOf(fiber));
    }
    for (Alarm alarm : Alarms.all()) {
      if (!(alarm instanceof Sleep)) {
        lines.add(alarm + " is running");
      }
    }
    return Json.object("waits", lines.stream().distinct().toList(), "note", notes);
  }

  private static String reasonOf(Fiber fiber) {
    for (Call call : Calls.open()) {
      if (call.caller == fiber) {
        return "waits for the reply of " + call.peer;
      }
    }
    if (fiber.status == Fiber.Status.PREEMPTED) {
      return "is preempted";
    } else if (fiber.wantedLock != null) {
      return "waits for a lock";
    } else if (Sockets.isWaitingForStore(fiber)) {
      return "waits for the store";
    } else if (fiber.isResting) {
      return "polls in a loop";
    }
    boolean isTimed =
        Alarms.all().stream().anyMatch(one -> one instanceof Sleep sleep && sleep.fiber == fiber);
    return isTimed ? "waits for a timer" : "waits for another thread";
  }

  /** Returns the member {@code spins} of an answer. */
  static List<Map<String, Object>> spins() {
    List<Map<String, Object>> all = new ArrayList<>();
    for (Fiber fiber : Scheduler.all()) {
      if (fiber.isResting && fiber.spin != null && !fiber.spin.isEmpty()) {
        Map<String, Object> spin = Trail.noteAt("spins", fiber.spin);
        spin.put(
            "blocks", Scheduler.all().stream().anyMatch(one -> blockersOf(one).contains(fiber)));
        all.add(spin);
      }
    }
    return all;
  }

  /** Returns the threads that hold the lock for which this one waits. */
  private static List<Fiber> blockersOf(Fiber fiber) {
    Object lock = fiber.isWaiting() ? fiber.wantedLock : null;
    if (lock == null || fiber.status == Fiber.Status.BLOCKED) {
      return Stream.ofNullable(lock == null ? null : Monitors.ownerOf(lock)).toList();
    }
    boolean isForWriting = lock instanceof ReentrantReadWriteLock.WriteLock;
    if (!isForWriting
        && !(lock instanceof ReentrantLock || lock instanceof ReentrantReadWriteLock.ReadLock)) {
      return List.of();
    }
    Object sync = Slot.of(lock.getClass(), "sync").get(lock);
    return Scheduler.all().stream()
        .filter(one -> one.thread == OWNER.get(sync) || isForWriting && reads(one, sync))
        .toList();
  }

  /** The JDK tells only the current thread whether it holds a read lock. */
  private static boolean reads(Fiber fiber, Object sync) {
    Mode.become(fiber.thread, false);
    try {
      return (int) READ_HOLDS.invoke(sync) > 0;
    } catch (Throwable failure) {
      throw Internals.rethrow(failure);
    } finally {
      Mode.become(Mode.carrier(), false);
    }
  }

  /**
   * Extends a chain of threads that wait for each other, and says whether it returns to its first.
   */
  private static boolean closes(List<Fiber> chain, Set<Fiber> tried) {
    for (Fiber next : blockersOf(chain.getLast())) {
      chain.add(next);
      if (next == chain.getFirst() || tried.add(next) && closes(chain, tried)) {
        return true;
      }
      chain.removeLast();
    }
    return false;
  }

  static void reportDeadlock() {
    for (Fiber first : Scheduler.all()) {
      List<Fiber> chain = new ArrayList<>(List.of(first));
      if (first.wantedLock != null && closes(chain, new HashSet<>())) {
        StringBuilder text = new StringBuilder("a deadlock: one thread waits");
        if (chain.size() == 2) {
          text.append(" for a write lock while it holds the read lock");
        }
        for (Fiber one : chain.subList(1, chain.size() - 1)) {
          text.append(Place.suffix(placesOf(one))).append(" for the lock of another, which waits");
        }
        Ending.panic(text.toString(), placesOf(first));
        return;
      }
    }
  }
}
