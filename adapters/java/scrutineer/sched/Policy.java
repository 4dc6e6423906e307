package scrutineer.sched;

import java.util.List;
import scrutineer.choice.Choice;

/** A policy makes the scheduler's decisions. A search has one, and a simulation another. */
public interface Policy {
  /** Returns the index of the ready thread that runs next. */
  int next(List<Fiber> ready);

  /** Returns the index of one of several candidates. */
  int choose(Choice kind, int candidates);

  /** Says whether this ready thread is preempted before it runs. */
  boolean delays(Fiber fiber);

  /** Says whether this step may preempt any thread. Only then is the view watched. */
  boolean mayPreempt();

  /** Says whether the running thread should be preempted at this site. */
  boolean wantsToStop(Fiber fiber, String site);

  /** Is called if the thread has really stopped. */
  void noteStop(Fiber fiber);
}
