package scrutineer.server;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import scrutineer.coverage.Coverage;
import scrutineer.disk.Disk;
import scrutineer.json.Json;
import scrutineer.network.Call;
import scrutineer.network.Calls;
import scrutineer.network.Handlers;
import scrutineer.program.Cluster;
import scrutineer.sched.Failures;
import scrutineer.sched.Scheduler;
import scrutineer.sched.Stream;
import scrutineer.standin.Pools;
import scrutineer.step.Ending;
import scrutineer.step.Step;
import scrutineer.step.Trail;

/**
 * Answers the requests of a search, from one hello to the next. Threads cannot be copied, so the
 * node returns to an earlier state by a new start and a replay of its history.
 *
 * <p>A reply that only closes its call is undone, and counts as lost. That hides no violation of
 * safety, as adapters/go/server/undo.go explains.
 */
final class Search {
  /** The hash covers this request and all before it. */
  private record Entry(Request request, long hash) {}

  /** A description has what an answer says about the node at the end of the history. */
  private record Description(Map<String, Object> members, State state, List<String> awaited) {
    boolean isLike(Description other) {
      return state.digest() == other.state.digest()
          && Objects.equals(members.get("disk"), other.members.get("disk"));
    }
  }

  private final boolean explains;
  private final List<Entry> history = new ArrayList<>();
  private final Set<Long> sentDigests = new HashSet<>();

  /** The last step of these histories is not undone, so a replay needs no dumps to find out. */
  private final Set<Long> keptHistories = new HashSet<>();

  /** The live node has taken steps that the history lacks. */
  private boolean isAhead;

  /** This is null if it is out of date. */
  private Description description;

  /** The last request without {@code stay} has left the node so, or this is null. */
  private Description base;

  private int baseLength;

  Search(boolean explains) {
    this.explains = explains;
  }

  Map<String, Object> answer(Request request) {
    boolean stays = request.flag("stay");
    if (!stays) {
      base = null;
    } else if (base == null) {
      base = describe(false);
      baseLength = history.size();
    }
    Step step = take(request);
    if (request.flag("replay")) {
      return Map.of();
    }
    Map<String, Object> answer = report(request, step);
    if (base != null && (description == null || !description.isLike(base))) {
      history.subList(baseLength, history.size()).clear();
      isAhead = true;
      description = base;
    }
    return answer;
  }

  /** Brings the live node back to the end of the history. */
  void goBack() {
    if (isAhead) {
      isAhead = false;
      for (Entry one : history) {
        SearchStep.take(one.request, false, false);
        Views.read(); // It may fill a cache, and a state must not depend on who has looked.
      }
    }
  }

  private Step take(Request request) {
    boolean isReplay = request.flag("replay");
    if (request.isStart()) {
      history.clear();
      isAhead = false;
    } else if (isIgnored(request)) {
      Coverage.forget();
      return new Step();
    }
    goBack();
    long hash = Stream.mix(history.isEmpty() ? 0 : history.getLast().hash, request.effectHash());
    List<Call> ending =
        isReplay && keptHistories.contains(hash) ? List.of() : callsThatEnd(request);
    State rest = ending.isEmpty() ? null : State.without(ending, false);
    Object disk = ending.isEmpty() ? null : Disk.toWire(false);
    Coverage.forget();
    Step step = SearchStep.take(request, !isReplay, explains && !isReplay);
    Views.read();
    boolean isIdle = false;
    State after = null;
    if (rest != null
        && !Ending.isOver()
        && !step.hasOutput()
        && Objects.equals(disk, Disk.toWire(false))) {
      after = State.without(List.of(), false);
      isIdle = after.equals(rest) && !Ending.isOver();
    }
    if (isIdle || isSurplus(request)) {
      isAhead = true;
      step.sent.clear();
      step.replies.clear();
      step.crashPoints.clear();
      return step;
    } else if (rest != null) {
      keptHistories.add(hash);
    }
    history.add(new Entry(request, hash));
    description = after == null || Ending.isOver() ? null : describe(after);
    if (!isReplay && !Ending.isOver() && !Failures.unread().isEmpty()) {
      description = null;
      isAhead = !Unread.reportIfNeverRead();
    }
    return step;
  }

  /** A reply that no call waits for runs no code, and so needs no replay. */
  private boolean isIgnored(Request request) {
    if (description != null) {
      return request.replyKey != null && !description.awaited.contains(request.replyKey);
    }
    goBack();
    return Ending.isOver() || request.replyKey != null && callsWith(request.replyKey).isEmpty();
  }

  private static List<Call> callsWith(String key) {
    return Calls.open().stream().filter(call -> call.key.equals(key)).toList();
  }

  /** Returns the calls that the request ends, if the node could do as much with them still open. */
  private static List<Call> callsThatEnd(Request request) {
    if (request.isStart() || !Cluster.isOn("undo") || !Scheduler.preempted().isEmpty()) {
      return List.of();
    }
    List<Call> all =
        request.input.equals("fail")
            ? Calls.failingIn((int) request.count("choice"))
            : callsWith(request.replyKey);
    return all.stream().anyMatch(call -> Pools.isHoldingUp(call.caller)) ? List.of() : all;
  }

  /** The network may repeat a message, so waiting handlers would pile up for ever. */
  private static boolean isSurplus(Request request) {
    int most = Cluster.count("max_handlers");
    boolean isSurplus =
        request.type.equals("deliver")
            && !Ending.isOver()
            && Handlers.endpoints.waiting > most + Scheduler.preempted().size()
            && request.replyKey == null;
    if (isSurplus) {
      Step.bound("a message is lost if its handler would wait, since max_handlers is " + most);
    }
    return isSurplus;
  }

  /** Returns null if the node has ended. */
  private Description describe(boolean needsText) {
    if (description == null || needsText && description.state.text() == null) {
      goBack();
      State state = Ending.isOver() ? null : State.without(List.of(), needsText);
      description = Ending.isOver() ? null : describe(state);
    }
    return description;
  }

  private static Description describe(State state) {
    Map<String, Object> view = Ballots.shownView();
    if (view == null) {
      return null;
    }
    Map<String, Object> members =
        Json.object("view", view, "inputs", SearchStep.inputs(view), "disk", Disk.toWire(false));
    if (Node.current.put != null) {
      members.put("clients", true);
    }
    Operations.addOffers(members);
    return new Description(members, state, Calls.open().stream().map(call -> call.key).toList());
  }

  private Map<String, Object> report(Request request, Step step) {
    Map<String, Object> ran = Coverage.take();
    Trail.isOn = false;
    boolean wantsDigest = request.flag("digest");
    Description now = describe(!wantsDigest);
    boolean hasText = now != null && (!wantsDigest || sentDigests.add(now.state.digest()));
    now = hasText ? describe(true) : now;
    Map<String, Object> answer = Json.object();
    if (now == null) {
      Answers.addEnding(answer);
    } else {
      answer.putAll(now.members);
      if (wantsDigest) {
        answer.put("digest", Long.toUnsignedString(now.state.digest(), Character.MAX_RADIX));
      }
      if (hasText) {
        answer.put("state", new Json.Raw(now.state.text()));
      }
    }
    if (now != null || Ending.isExit()) {
      Answers.addEffects(answer, step);
      Answers.addAny(answer, "tokens", step.tokens);
      Answers.addAny(answer, "fixed", step.fixed);
      if (step.choices > 0 && step.choice == 0) {
        answer.put("choices", step.choices);
      }
      if (step.writes > 0) {
        answer.put("faults", Map.of("write", step.writes));
      }
    }
    Answers.addAny(answer, "note", step.notes);
    if (!ran.isEmpty()) {
      answer.put("ran", ran);
    }
    return answer;
  }
}
