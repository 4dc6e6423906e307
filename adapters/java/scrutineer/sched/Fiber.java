package scrutineer.sched;

import java.util.ArrayList;
import java.util.List;
import jdk.internal.vm.Continuation;
import jdk.internal.vm.ContinuationScope;
import scrutineer.program.Place;

/** A fiber runs one thread of the node, or one task of a pool, as a continuation. */
public final class Fiber {
  public static final ContinuationScope SCOPE = new ContinuationScope("scrutineer");

  /** The three ways to wait differ in what ends them, besides {@link Fiber#wake}. */
  public enum Status {
    READY,
    /** An interrupt or {@code LockSupport.unpark} ends this wait. */
    PARKED,
    /** An interrupt ends this wait. */
    WAITING,
    BLOCKED,
    PREEMPTED,
    ENDED
  }

  public final transient Continuation stack =
      new Continuation(SCOPE, this::run) {
        /** A thread cannot yield below a native frame. The caller sees that by the result. */
        @Override
        protected void onPinned(Pinned reason) {}
      };

  public final Thread thread;

  /** This names the fiber's code, and is the same in every process. */
  public final transient String name;

  public Status status = Status.READY;

  /** {@code LockSupport.unpark} has come before the next {@code park}. */
  public boolean hasPermit;

  /** This is the place of the last lock, send or other operation. */
  public transient String site = "";

  /** The fiber waits to enter the monitor of this object, or to get this lock. */
  public transient Object wantedLock;

  /** The fiber works for the client with this number, or for none if that is 0. */
  public int client;

  /** The state caches the fiber's frames here, until it runs again. */
  public transient List<Object> frames;

  /** These run when the fiber ends or is dropped. */
  public final transient List<Runnable> atEnd = new ArrayList<>(1);

  /** These fibers wait for this one to end. */
  public final List<Fiber> joiners = new ArrayList<>(0);

  /** This is null once the fiber has begun. */
  Runnable body;

  /** The step has made this fiber for its event, so a delay would only repeat a later event. */
  public transient boolean isOfEvent;

  /** A simulation names the preempted fiber by this number. */
  transient int number;

  /** The fiber has polled without waiting, so a simulation lets it rest sooner. */
  transient boolean hasPolled;

  /** The fiber has begun a call since it last waited. */
  public transient boolean hasJustCalled;

  /** The fiber sleeps only because its loop never waits. */
  public transient boolean isResting;

  /** While the fiber rests, this is its stack if the loop reads no clock, and null otherwise. */
  public transient List<Place> spin;

  /** The loop has rested this often since it last read the clock. */
  transient int rests;

  /** The fiber holds this many locks of java.util.concurrent. */
  public transient int locks;

  Fiber(Thread thread, String name, Runnable body) {
    this.thread = thread;
    this.name = name;
    this.body = body;
  }

  private void run() {
    Runnable work = body;
    body = null;
    try {
      work.run();
    } catch (Throwable failure) {
      Failures.uncaught(thread, failure);
    }
    Scheduler.end(this);
  }

  public boolean hasBegun() {
    return body == null;
  }

  public boolean isWaiting() {
    return status == Status.PARKED || status == Status.WAITING || status == Status.BLOCKED;
  }

  /** Ends any wait. */
  public void wake() {
    if (isWaiting()) {
      Scheduler.makeReady(this);
    }
  }

  @Override
  public String toString() {
    return "the thread of " + name;
  }
}
