package scrutineer.clients.netty;

import io.netty.util.HashedWheelTimer;
import io.netty.util.Timeout;
import io.netty.util.concurrent.SingleThreadEventExecutor;
import java.util.Queue;
import java.util.concurrent.locks.LockSupport;
import scrutineer.clock.Clock;
import scrutineer.jvm.Slot;
import scrutineer.program.Declarations;
import scrutineer.sim.Sim;

/**
 * Netty's timer wakes ten times a second, and each time costs a request. So its thread sleeps
 * through the ticks that have no task. A client sets a timeout for each call and soon cancels it,
 * so the thread also takes each such change at once, which needs no further request.
 */
final class Wheels {
  private static final String TIMER = HashedWheelTimer.class.getName();
  private static final Slot HEAD = Slot.of(Sim.type(TIMER + "$HashedWheelBucket"), "head");

  private Wheels() {}

  static void install() {
    if (Declarations.store == null) {
      return;
    }
    // An idle event loop wakes each second too, only to drop cancelled tasks.
    Sim.setField(SingleThreadEventExecutor.class, "SCHEDULE_PURGE_INTERVAL", 2 * Clock.JUMP);
    Sim.replace(
        Sim.type(TIMER + "$Worker"),
        "waitForNextTick",
        (worker, none) -> {
          skipIdleTicks(worker, Sim.field(worker, "this$0"));
          return Sim.invoke(worker, "waitForNextTick");
        });
    Sim.replace(
        HashedWheelTimer.class,
        "newTimeout",
        (timer, arguments) -> wake(timer, Sim.invoke(timer, "newTimeout", arguments)));
    Sim.replace(
        Sim.type(TIMER + "$HashedWheelTimeout"),
        "cancel",
        (timeout, none) -> wake(((Timeout) timeout).timer(), Sim.invoke(timeout, "cancel")));
  }

  private static Object wake(Object timer, Object result) {
    LockSupport.unpark(Sim.field(timer, "workerThread"));
    return result;
  }

  private static void skipIdleTicks(Object worker, Object timer) {
    long start = Sim.field(timer, "startTime");
    long length = Sim.field(timer, "tickDuration");
    Object[] wheel = Sim.field(timer, "wheel");
    Queue<?> added = Sim.field(timer, "timeouts");
    Queue<?> cancelled = Sim.field(timer, "cancelledTimeouts");
    while (!Thread.currentThread().isInterrupted()) {
      long tick = Sim.field(worker, "tick");
      long busy = tick;
      while (busy < tick + wheel.length && HEAD.get(wheel[(int) busy & wheel.length - 1]) == null) {
        busy++;
      }
      Sim.setField(worker, "tick", Math.clamp((Clock.now - start) / length - 1, tick, busy));
      long left = start + length * (busy + 1) - Clock.now;
      if (!added.isEmpty() || !cancelled.isEmpty()) {
        Sim.invoke(worker, "processCancelledTasks");
        Sim.invoke(worker, "transferTimeoutsToBuckets");
      } else if (left > 0) {
        LockSupport.parkNanos(left);
      } else {
        return;
      }
    }
  }
}
