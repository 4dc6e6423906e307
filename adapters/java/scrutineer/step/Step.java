package scrutineer.step;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Records what one request does, apart from changing the node's state. */
public final class Step {
  public static Step current = new Step();

  /** A replay only leads back to a known state, so nobody reads its effects. */
  public boolean isReported;

  public boolean isStart;

  /** The answer needs the places inside the step at which a crash may come. */
  public boolean wantsCrashPoints;

  /** The search has picked this other way of the step, from 1 on. The usual way is 0. */
  public int choice;

  /** The step has met this many other ways so far. */
  public int choices;

  /** The write with this number fails, from 1 on. */
  public int failingWrite;

  public int writes;

  /** The node has taken so many messages from itself. */
  public int ownMessages;

  /** The node had this term and vote at its last message. It is null if it still has them. */
  public Map<String, Object> viewAtSend;

  public final List<Map<String, Object>> sent = new ArrayList<>();
  public final List<Map<String, Object>> sockets = new ArrayList<>();
  public final List<Map<String, Object>> replies = new ArrayList<>();
  public final List<Map<String, Object>> crashPoints = new ArrayList<>();
  public final List<Map<String, Object>> tokens = new ArrayList<>();
  public final List<Object> notes = new ArrayList<>();
  public final List<Long> givenUp = new ArrayList<>();
  public final Set<String> bounds = new LinkedHashSet<>();
  public final Set<String> fixed = new LinkedHashSet<>();

  /** Says that the runtime has left something out of this step. A remark quotes the text. */
  public static void bound(String text) {
    current.bounds.add(text);
  }

  public boolean hasOutput() {
    return !sent.isEmpty() || !replies.isEmpty();
  }
}
