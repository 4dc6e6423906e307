package scrutineer.random;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import scrutineer.choice.Choice;
import scrutineer.clock.Clock;
import scrutineer.json.Json;
import scrutineer.program.Cluster;
import scrutineer.sched.Scheduler;
import scrutineer.sched.Stream;
import scrutineer.step.Step;
import scrutineer.step.Trail;

/**
 * Decides what is random. With a real clock, the step's seed does. A search needs states that
 * repeat, so there a number is near the middle of its range, and an id is one of eight tokens.
 */
public final class Draws {
  /** A number from a range this wide counts as an id. */
  private static final long ID_RANGE = 100_000_000;

  private static final int TOKENS_MAX = 8;

  /** After so many draws in a step, the code probably draws until it likes the number. */
  private static final int STEADY_DRAWS = 16;

  private static final Stream STREAM = new Stream();
  private static List<?> taken = List.of();
  private static int drawn;
  private static int nextToken;

  private Draws() {}

  /** The seed is null in a search. The node still uses the tokens with the taken numbers. */
  public static void beginStep(Long seed, List<?> takenTokens) {
    if (seed != null) {
      STREAM.reseed(Stream.mix(seed, Cluster.number()));
    }
    taken = takenTokens;
    drawn = 0;
    nextToken = 0;
  }

  /** Returns a number below the range. A shared generator gives the same ones to every node. */
  static long below(long range, boolean isShared) {
    if (!Scheduler.isInThread()) {
      return range >>> 1;
    } else if (Clock.isReal) {
      return STREAM.below(range);
    } else if (range < 0 || range >= ID_RANGE) {
      long id = Long.remainderUnsigned(id(isShared), range);
      name(Long.toString(id));
      return id;
    } else if (++drawn > STEADY_DRAWS) {
      return Long.remainderUnsigned(Stream.mix(drawn, range), range);
    }
    // A start with choices would double the steps of each run, only for its first timeout.
    int end = Step.current.isStart ? 0 : Choice.RANGE_END.among((int) Math.min(range, 3));
    if (end > 0) {
      long value = end == 1 ? 0 : range - 1;
      Trail.explain("a random number below " + range + " is " + value);
      return value;
    } else if (range > 3 || Step.current.isStart) {
      Choice.RANDOM_NUMBER.meetHere();
    }
    return range / 2 + (range < 100 || isShared ? 0 : Cluster.number());
  }

  /** Returns 64 random bits. The caller passes each form in which it hands them on to name. */
  static long id(boolean isShared) {
    if (!Scheduler.isInThread()) {
      return Stream.mix(0, 1);
    } else if (Clock.isReal) {
      return STREAM.next();
    }
    while (taken.contains((long) nextToken)) {
      nextToken++;
    }
    if (nextToken >= TOKENS_MAX) {
      Step.bound("a node has only " + TOKENS_MAX + " random ids, so one is used again");
      return Stream.mix(Cluster.number(), nextToken++);
    }
    Choice.RANDOM_ID.meetHere();
    // Both halves are positive, so that Math.abs changes no digit.
    long bits = Stream.mix(isShared ? 0 : Cluster.number(), nextToken) & 0x7FFFFFFF_7FFFFFFFL;
    Step.current.tokens.add(Json.object("number", nextToken++, "texts", new ArrayList<>()));
    name(Long.toString(bits));
    name(HexFormat.of().toHexDigits(bits).substring(0, 8));
    return bits;
  }

  /** Tells Scrutineer a text by which it can see whether the latest id is still in use. */
  @SuppressWarnings("unchecked")
  static void name(String text) {
    List<Map<String, Object>> tokens = Step.current.tokens;
    if (!tokens.isEmpty() && Scheduler.isInThread()) {
      ((List<Object>) tokens.getLast().get("texts")).add(text);
    }
  }
}
