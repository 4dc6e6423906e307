package scrutineer.clients.netty;

import io.netty.util.HashedWheelTimer;
import io.netty.util.concurrent.SingleThreadEventExecutor;
import java.util.Queue;
import java.util.concurrent.locks.LockSupport;
import scrutineer.clock.Clock;
import scrutineer.program.Declarations;
import scrutineer.sim.Sim;

/**
 * Netty's timer wakes ten times a second, and each time costs a request. So its thread sleeps
 * through the ticks that have no task. Netty's own code then makes up for them, as after a pause.
 */
final class Wheels {
  private Wheels() {}

  static void install() {
    if (Declarations.store == null) {
      return;
    }
    // An idle event loop wakes each second too, only to drop cancelled tasks.
    Sim.setField(SingleThreadEventExecutor.class, "SCHEDULE_PURGE_INTERVAL", 2 * Clock.JUMP);
    Sim.replace(
        Sim.type(HashedWheelTimer.class.getName() + "$Worker"),
        "waitForNextTick",
        (worker, none) -> {
          awaitTask(Sim.field(worker, "this$0"), Sim.field(worker, "tick"));
          return Sim.invoke(worker, "waitForNextTick");
        });
    Sim.replace(
        HashedWheelTimer.class,
        "newTimeout",
        (timer, arguments) -> {
          Object timeout = Sim.invoke(timer, "newTimeout", arguments);
          LockSupport.unpark(Sim.field(timer, "workerThread"));
          return timeout;
        });
  }

  private static void awaitTask(Object timer, long tick) {
    long length = Sim.field(timer, "tickDuration");
    long end = Sim.<Long>field(timer, "startTime") + length * (tick + 1);
    if (end <= Clock.now) {
      return;
    }
    Object[] wheel = Sim.field(timer, "wheel");
    for (long k = tick;
        k < tick + wheel.length && Sim.field(wheel[(int) (k % wheel.length)], "head") == null;
        k++) {
      end += length;
    }
    Queue<?> added = Sim.field(timer, "timeouts");
    while (added.isEmpty() && Clock.now < end && !Thread.currentThread().isInterrupted()) {
      LockSupport.parkNanos(end - Clock.now);
    }
  }
}
