package scrutineer.network;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import scrutineer.choice.Choice;
import scrutineer.clock.Alarms;
import scrutineer.clock.Clock;
import scrutineer.json.Json;
import scrutineer.program.Cluster;
import scrutineer.sched.Fiber;
import scrutineer.sched.Preemptions;
import scrutineer.sched.Scheduler;
import scrutineer.step.Ending;
import scrutineer.step.Step;
import scrutineer.step.Trail;

/** Sends messages and calls, and gives each reply to its call. */
public final class Calls {
  /** This gets the body of each message for a peer. */
  public static Consumer<Map<String, Object>> beforeSend;

  /** The adapter says that the messages of these classes are lost. */
  public static final List<Class<?>> LOST = new ArrayList<>();

  /** A new call of one of these classes abandons the older ones to its peer. */
  public static final List<Class<?>> SUPERSEDED = new ArrayList<>();

  /** In a simulation, calls have numbers. In a search, each reply repeats its call. */
  static boolean areNumbered;

  private static final List<Call> OPEN = new ArrayList<>();
  private static long lastId;

  private Calls() {}

  public static void restart(boolean isSimulated) {
    areNumbered = isSimulated;
    OPEN.clear();
    lastId = 0;
    Handlers.restart();
  }

  /** Returns the open calls, in an order that follows from the state. */
  public static List<Call> open() {
    OPEN.sort(Comparator.comparing(one -> one.key));
    return OPEN;
  }

  public static void send(String peer, Object message) {
    Map<String, Object> body = prepare(peer, message, false);
    if (body != null) {
      post(peer, body, Map.of());
    }
  }

  public static CompletableFuture<Object> callAsync(String peer, Object message) {
    return begin(peer, message, null).result;
  }

  /** Begins a library's call. The waiter is null, or a thread that only the reply lets go on. */
  public static Call callFor(Object owner, String peer, Object message, Fiber waiter) {
    Call call = begin(peer, message, waiter);
    call.owner = owner;
    return call;
  }

  /** An interrupt does not end the wait, just as it does not end the read of a socket. */
  public static Object call(String peer, Object message) throws IOException {
    Call call = begin(peer, message, Scheduler.current);
    while (!call.result.isDone()) {
      Scheduler.await(Fiber.Status.BLOCKED, Alarms.FOREVER);
    }
    return call.valueOf(Json.members(call.result.join()));
  }

  /** Says that nobody waits for this future of {@link #callAsync} any more. */
  public static void giveUp(CompletableFuture<Object> result) {
    for (Call call : List.copyOf(OPEN)) {
      if (call.result == result && OPEN.remove(call) && areNumbered) {
        Step.current.givenUp.add(call.id);
      }
    }
  }

  /** Returns the body, or null if the message is lost. */
  private static Map<String, Object> prepare(String peer, Object message, boolean waits) {
    if (!Scheduler.isInThread()) {
      throw Ending.refuse("the view or the adapter's main sends", "only a node's threads can send");
    } else if (!Cluster.nodes.contains(peer)) {
      throw Ending.refuse(
          "a message goes to " + peer, "accepted: " + String.join(", ", Cluster.nodes));
    } else if (isOneOf(LOST, typeOf(message))) {
      if (!Clock.isReal) { // A bound would void a simulated run. The report has the assumption.
        Step.bound("the adapter loses each " + typeOf(message).getSimpleName());
      }
      return null;
    }
    // A real transport has copied the message by the time that another thread could change it.
    Map<String, Object> body = Bodies.of(message);
    if (!waits) { // Otherwise a slow network has the same effect.
      Preemptions.offer("the sending of " + body.get("type"));
    }
    return body;
  }

  private static Class<?> typeOf(Object message) {
    Object content =
        message instanceof Invocation call && call.arguments().size() == 1
            ? call.arguments().getFirst()
            : message;
    return content == null ? Void.class : content.getClass();
  }

  private static boolean isOneOf(List<Class<?>> types, Class<?> type) {
    return !types.isEmpty() && types.stream().anyMatch(one -> one.isAssignableFrom(type));
  }

  private static Call begin(String peer, Object message, Fiber caller) {
    Map<String, Object> body = prepare(peer, message, caller != null);
    if (body == null) {
      return new Call(peer, "", 0, Void.class);
    }
    body.put(Bodies.IS_CALL, true);
    if (Scheduler.current.client > 0 && !areNumbered) {
      // Otherwise the reply to an earlier, equal call could answer this one with a stale read.
      body.put(Bodies.CLIENT, Scheduler.current.client);
    }
    Call call =
        new Call(peer, areNumbered ? "" : Bodies.keyOf(peer, body), ++lastId, typeOf(message));
    call.caller = caller;
    Scheduler.current.hasJustCalled = true;
    if (!Clock.isReal) {
      drop(
          one -> one.key.equals(call.key),
          "of two equal open calls to one peer, the older never returns");
      if (isOneOf(SUPERSEDED, call.type)) {
        drop(
            one -> one.peer.equals(peer) && one.type == call.type,
            "an older " + call.type.getSimpleName() + " never gets its reply");
      }
    }
    OPEN.add(call);
    post(peer, body, areNumbered ? Map.of("id", call.id) : Map.of());
    return call;
  }

  private static void drop(Predicate<Call> matches, String bound) {
    for (Call older : List.copyOf(OPEN)) {
      if (matches.test(older)) {
        OPEN.remove(older);
        Step.bound(bound);
        if (older.caller != null) {
          Scheduler.end(older.caller);
        }
      }
    }
  }

  /** A message to the node itself arrives at once. */
  static void post(String peer, Map<String, Object> body, Map<String, Object> more) {
    if (peer.equals(Cluster.me)) {
      deliver(peer, body, (Long) more.get("id"), (Long) more.get("reply_to"));
      return;
    }
    Map<String, Object> message = Json.object("dest", peer, "body", body);
    message.putAll(more);
    beforeSend.accept(body);
    Step.current.sent.add(message);
    if (Trail.isOn) {
      Trail.addHere("sends " + body.get("type") + " to " + peer, "(network)");
    }
  }

  /** Returns the text by which this reply finds its call in a search, or null for another body. */
  public static String keyOfReply(String peer, Map<String, Object> body) {
    Object call = body == null ? null : body.get(Bodies.REPLY_TO);
    return call == null ? null : Bodies.keyOf(peer, call);
  }

  /** The numbers are null outside a simulation. The body is null if a numbered call has failed. */
  public static void deliver(String peer, Map<String, Object> body, Long id, Long replyTo) {
    String key = keyOfReply(peer, body);
    if (key == null && replyTo == null) {
      Handlers.begin(peer, body, id);
      return;
    }
    for (Call call : OPEN) {
      if (replyTo != null ? call.id == replyTo : call.key.equals(key)) {
        OPEN.remove(call);
        call.end(body);
        return;
      }
    }
  }

  /** Returns the calls that the input {@code fail} ends in the way of the step with this number. */
  public static List<Call> failingIn(int choice) {
    List<Call> all = List.copyOf(open());
    return choice > 0 && choice <= all.size() && all.size() > 1
        ? all.subList(choice - 1, choice)
        : all;
  }

  /** Takes the input {@code fail}. */
  public static void failSome() {
    int choice = OPEN.size() > 1 ? Choice.FAILING_CALL.among(OPEN.size() + 1) : 0;
    List<Call> failing = failingIn(choice);
    fail(failing::contains);
  }

  public static void fail(Predicate<Call> matches) {
    for (Call call : List.copyOf(open())) {
      if (matches.test(call)) {
        OPEN.remove(call);
        call.end(null);
      }
    }
  }
}
