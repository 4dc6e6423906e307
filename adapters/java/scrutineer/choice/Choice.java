package scrutineer.choice;

import java.util.ArrayList;
import java.util.List;
import scrutineer.program.Place;
import scrutineer.step.Step;

/**
 * Lists every decision that Java leaves open, and says how a search treats it. A test compares this
 * table with docs/supported.md.
 */
public enum Choice {
  NEXT_THREAD("the next thread", true, "a thread runs until it waits"),
  LATE_THREAD("a late new or woken thread", true, null),
  OPERATION("a late lock, send or other operation", true, null),
  NOTIFIED_WAITER("the waiter that notify wakes", true, "notify wakes the longest waiter"),
  POOL_THREAD("the thread of a pool", true, "a pool takes the thread that was busy last"),
  FIRST_TIMER(
      "the first timer", true, "a timeout is a long pause, after which short timers fire first"),
  LATE_TIMER("a late timer", true, "time passes until the node sends or its view changes"),
  FAILING_CALL("the call that fails", true, "the open calls of a node fail together"),
  RANGE_END("an end of a random range", true, null),
  RANDOM_NUMBER("a random number", false, "random numbers are near the middle of their range"),
  RANDOM_ID("a random id", false, "random ids never collide"),
  SPURIOUS_WAKEUP("a spurious wakeup", false, "no thread wakes without a cause"),
  COMMON_POOL(
      "the size of the common pool",
      false,
      "the common pool has a thread for each task in a search, and those of 4 cores with real"
          + " timers"),
  HASH_ORDER(
      "the order of a hash table",
      false,
      "keys without a hashCode keep their order in a hash table"),
  PLAIN_ACCESS(
      "a race between plain accesses",
      false,
      "no thread is preempted between plain accesses, or inside the JDK"),
  HALF_DONE(
      "a race inside a change of the view",
      false,
      "no event comes while a thread is in the middle of changing the view"),
  START(
      "a race in the start",
      false,
      "no message comes during a start, and its threads switch only where they wait"),
  DELAY("the length of a delay", false, "at most preempt_depth events pass a preempted thread"),
  SURPLUS(
      "a race late in a long step",
      false,
      "a race late in a long step may need several preemptions");

  /** Scrutineer tries no more ways of one step. */
  private static final int WAYS_MAX = 32;

  /** This is a noun phrase, which " at FILE:LINE" may follow. */
  public final String phrase;

  /** Each other way of a preemption counts towards max_preemptions. Other choices are fixed. */
  public final boolean isPreemption;

  private final String assumption;

  Choice(String phrase, boolean isPreemption, String assumption) {
    this.phrase = phrase;
    this.isPreemption = isPreemption;
    this.assumption = assumption;
  }

  public static List<String> assumptions() {
    List<String> all = new ArrayList<>();
    for (Choice one : values()) {
      if (one.assumption != null) {
        all.add(one.assumption);
      }
    }
    return all;
  }

  /** Returns a number below {@code candidates}. The usual way takes 0. */
  public int among(int candidates) {
    Step step = Step.current;
    if (candidates < 2) {
      return 0;
    } else if (step.choices + candidates - 1 > WAYS_MAX) {
      SURPLUS.meet("");
      return 0;
    }
    int index = step.choice - step.choices;
    step.choices += candidates - 1;
    return index > 0 && index < candidates ? index : 0;
  }

  /** Reports that a fixed choice has had several candidates. The site may be empty. */
  public void meet(String site) {
    if (Step.current.isReported) {
      Step.current.fixed.add(site.isEmpty() ? phrase : phrase + " at " + site);
    }
  }

  public void meetHere() {
    if (Step.current.isReported) {
      Step.current.fixed.add(phrase + Place.suffix(Place.here()));
    }
  }
}
