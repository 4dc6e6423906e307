package scrutineer.sched;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import scrutineer.choice.Choice;
import scrutineer.step.Step;
import scrutineer.step.Trail;

/** Takes the usual way, and offers every other one to the search. */
public final class SearchPolicy implements Policy {
  /** A loop may pass one line hundreds of times, and would use up all choices of its step. */
  private static final int VISITS_MAX = 3;

  private final Map<String, Integer> visits = new HashMap<>();
  private Step visitedStep;

  /** No further thread runs in this step. */
  private Step stalledStep;

  @Override
  public int next(List<Fiber> ready) {
    int index = Choice.NEXT_THREAD.among(ready.size());
    if (index > 0) {
      Trail.explain(ready.get(index) + " overtakes " + ready.getFirst());
    }
    return index;
  }

  @Override
  public int choose(Choice kind, int candidates) {
    return kind.among(candidates);
  }

  @Override
  public boolean delays(Fiber fiber) {
    boolean isLate =
        Step.current == stalledStep || !Step.current.isStart && stops(Choice.LATE_THREAD);
    if (isLate) {
      Trail.explain(fiber + " is preempted before it runs");
    }
    return isLate;
  }

  @Override
  public boolean mayPreempt() {
    return Step.current.choice > 0;
  }

  @Override
  public boolean wantsToStop(Fiber fiber, String site) {
    Step step = Step.current;
    if (step.isStart && Scheduler.hasReady()) {
      Choice.START.meet("");
    }
    if (step.isStart || !step.isReported && step.choice == 0) {
      return false;
    } else if (step != visitedStep) {
      visitedStep = step;
      visits.clear();
    }
    if (visits.merge(site, 1, Integer::sum) > VISITS_MAX) {
      Choice.SURPLUS.meet("");
      return false;
    }
    return stops(Choice.OPERATION);
  }

  /** The other ready threads may go on, or stop too, so that later steps can interleave them. */
  private boolean stops(Choice kind) {
    int way = kind.among(Scheduler.hasReady() ? 3 : 2);
    if (way == 2) {
      stalledStep = Step.current;
    }
    return way > 0;
  }

  @Override
  public void noteStop(Fiber fiber) {}
}
