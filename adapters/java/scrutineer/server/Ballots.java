package scrutineer.server;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Pattern;
import scrutineer.json.Json;
import scrutineer.program.Declarations;
import scrutineer.sched.Scheduler;
import scrutineer.step.Step;

/**
 * Follows a node's role, term and vote within a step. We call these three its ballot.
 *
 * <p>A node may forget a term that it got after its last message, so an answer says which ballot it
 * had at that message.
 *
 * <p>A thread may also wait for a preempted one between {@code term = 2} and {@code role =
 * FOLLOWER}. The step then ends with a false leader of term 2. So while any thread is preempted,
 * the properties keep the earlier ballot in place of such a torn one. They do see it once it was
 * complete under a lock, or a message may depend on it. The same goes for a new term, which another
 * thread's acknowledgement would otherwise seem to announce.
 */
final class Ballots {
  private static final Pattern TERM_IN_BODY = Pattern.compile("(?i)(?:term|epoch)\\\\*\": ?(\\d+)");

  /** Unless this is null, the properties see it in place of the view's ballot. */
  static Map<String, Object> shown;

  /** This is the last ballot that was not in the middle of a change. */
  private static Map<String, Object> whole;

  private static Map<String, Object> atSend;

  /** A leader has sent a message with this ballot, which no answer has shown. */
  private static Map<String, Object> acted;

  private static boolean hasLog;

  private Ballots() {}

  /** Returns null if the view has no term, or cannot be read now. */
  private static Map<String, Object> read() {
    Map<String, Object> view = Declarations.store == null ? Views.peek() : null;
    if (view == null || !(view.get("term") instanceof Long)) {
      return null;
    }
    hasLog = view.containsKey("log");
    view.keySet().retainAll(List.of("role", "term", "voted_for"));
    return view;
  }

  static void beginStep(boolean isStart) {
    shown = isStart || acted != null ? null : shown;
    whole = shown != null ? shown : read();
    atSend = null;
    acted = null;
  }

  static void finishChange() {
    whole = whole == null ? null : read();
    shown = null;
  }

  static void noteSend(Map<String, Object> body) {
    Map<String, Object> now = whole == null ? null : read();
    if (now != null && shown != null) {
      Map<String, Object> own = new TreeMap<>(body);
      own.remove("in_reply_to");
      boolean mayGrant = Json.text(own).contains("true"); // A vote need not name its term.
      if (isUnaware(own, now.get("term"))
          && (isTorn(now, shown) || hasEnteredTerm(now) && !mayGrant)) {
        atSend = shown;
        return;
      } else if (isTorn(now, shown) && Views.leads(now)) {
        acted = now;
      }
    }
    whole = now;
    atSend = now;
    shown = null;
  }

  static void endStep(Step step) {
    boolean isHeld = whole != null && !Scheduler.preempted().isEmpty() && step.replies.isEmpty();
    Map<String, Object> now = isHeld || atSend != null ? read() : null;
    shown = null;
    if (now == null) {
      return;
    } else if (acted != null) {
      shown = Views.leads(now) && now.get("term").equals(acted.get("term")) ? null : acted;
    } else if (isHeld && (isTorn(now, whole) || hasEnteredTerm(now))) {
      shown = whole;
    }
    if (atSend != null && !withoutRole(atSend).equals(withoutRole(shown == null ? now : shown))) {
      step.viewAtSend = withoutRole(atSend);
    }
  }

  /** Returns what the properties see of the node, or null if that has ended. */
  static Map<String, Object> shownView() {
    Map<String, Object> view = Views.read();
    if (view != null && shown != null) {
      view.putAll(shown);
    }
    return view;
  }

  private static Map<String, Object> withoutRole(Map<String, Object> ballot) {
    Map<String, Object> rest = new TreeMap<>(ballot);
    rest.remove("role");
    return rest;
  }

  /** Says whether the role or the vote seems to belong to another term than the ballot's. */
  private static boolean isTorn(Map<String, Object> now, Map<String, Object> old) {
    boolean hadVoted = old.get("voted_for") != null;
    boolean keepsVote = Objects.equals(now.get("voted_for"), old.get("voted_for"));
    if (now.get("term").equals(old.get("term"))) {
      return hadVoted && !keepsVote;
    }
    return Views.leads(now) && Views.leads(old) || hadVoted && keepsVote;
  }

  /** A log may already have entries of the new term, so its node must show that term. */
  private static boolean hasEnteredTerm(Map<String, Object> now) {
    return !(now.get("term").equals(whole.get("term"))
        || Views.leads(now)
        || Views.leads(whole)
        || hasLog);
  }

  /** Says whether a message names only other terms, or names none and is a reply. */
  private static boolean isUnaware(Map<String, Object> body, Object term) {
    List<String> terms =
        TERM_IN_BODY.matcher(Json.text(body)).results().map(one -> one.group(1)).toList();
    return terms.isEmpty()
        ? String.valueOf(body.get("type")).endsWith("Reply")
        : !terms.contains(term.toString());
  }
}
