package scrutineer.server;

import java.lang.StackWalker.StackFrame;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.AbstractOwnableSynchronizer;
import java.util.concurrent.locks.ReentrantLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import scrutineer.clock.Alarm;
import scrutineer.clock.Alarms;
import scrutineer.jvm.Slot;
import scrutineer.network.Call;
import scrutineer.network.Calls;
import scrutineer.program.Place;
import scrutineer.sched.Fiber;
import scrutineer.sched.Monitors;
import scrutineer.sched.Scheduler;
import scrutineer.sched.Sleep;
import scrutineer.state.Frames;
import scrutineer.step.Ending;

/** Says what the node's threads wait for, and finds those that wait for each other. */
final class Waits {
  private static final Slot OWNER =
      Slot.of(AbstractOwnableSynchronizer.class, "exclusiveOwnerThread");

  private Waits() {}

  static List<Place> placesOf(Fiber fiber) {
    return Place.allOf(
        Frames.walk(fiber).stream()
            .map(StackFrame::toStackTraceElement)
            .toArray(StackTraceElement[]::new));
  }

  /** Answers the request {@code waits}. */
  static List<String> all() {
    List<String> lines = new ArrayList<>();
    for (Fiber fiber : Scheduler.all()) {
      String place = Place.suffix(placesOf(fiber));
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
    return lines.stream().distinct().toList();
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
    }
    boolean isTimed =
        Alarms.all().stream().anyMatch(one -> one instanceof Sleep sleep && sleep.fiber == fiber);
    return isTimed ? "waits for a timer" : "waits for another thread";
  }

  /** Returns the thread that holds the lock for which this one waits, or null. */
  private static Fiber blockerOf(Fiber fiber) {
    Object lock = fiber.isWaiting() ? fiber.wantedLock : null;
    if (lock == null || fiber.status == Fiber.Status.BLOCKED) {
      return lock == null ? null : Monitors.ownerOf(lock);
    }
    boolean hasOwner =
        lock instanceof ReentrantLock
            || lock instanceof ReentrantReadWriteLock.WriteLock
            || lock instanceof ReentrantReadWriteLock.ReadLock;
    return hasOwner
        ? Scheduler.fiberOf((Thread) OWNER.get(Slot.of(lock.getClass(), "sync").get(lock)))
        : null;
  }

  static void reportDeadlock() {
    for (Fiber first : Scheduler.all()) {
      List<Fiber> chain = new ArrayList<>();
      for (Fiber next = blockerOf(first);
          next != null && !chain.contains(next);
          next = blockerOf(next)) {
        chain.add(next);
      }
      if (chain.contains(first)) {
        StringBuilder text = new StringBuilder("a deadlock: one thread waits");
        for (Fiber one : chain.subList(0, chain.size() - 1)) {
          text.append(Place.suffix(placesOf(one))).append(" for the lock of another, which waits");
        }
        Ending.panic(text.toString(), placesOf(first));
        return;
      }
    }
  }
}
