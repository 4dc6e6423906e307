package scrutineer.network;

import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import scrutineer.clock.Clock;
import scrutineer.json.Json;
import scrutineer.jvm.Internals;
import scrutineer.jvm.Methods;
import scrutineer.program.Cluster;
import scrutineer.sched.Failures;
import scrutineer.sched.Fiber;
import scrutineer.sched.Scheduler;
import scrutineer.step.Ending;
import scrutineer.step.Step;

/** Runs each message that arrives in a thread of its own, and sends the reply. */
public final class Handlers {
  /** A receiver takes the messages that are not for a registered object. */
  public interface Receiver {
    Object receive(String sender, Object message) throws Throwable;
  }

  /** This is all that the node has set up to take messages. It is a root of the state. */
  public static final class Endpoints {
    public final List<Object> objects = new ArrayList<>();

    /** A library's client serves the invocations of these services itself. */
    public final Map<String, Receiver> services = new TreeMap<>();

    public Receiver receiver;

    /** So many messages have arrived, and have neither been handled nor answered. */
    public int waiting;
  }

  private static final int OWN_MESSAGES_MAX = 20;
  private static final long LOOPBACK_DELAY = 10 * Clock.MILLISECOND;

  public static Endpoints endpoints;

  private Handlers() {}

  static void restart() {
    endpoints = new Endpoints();
  }

  static void begin(String sender, Map<String, Object> body, Long id) {
    endpoints.waiting++;
    Handler handler = new Handler(sender, body, id);
    Fiber fiber = Scheduler.spawn("the handler of " + body.get("type"), handler);
    if (body.get(Bodies.CLIENT) instanceof Number client) {
      fiber.client = client.intValue();
    }
  }

  private record Handler(String sender, Map<String, Object> body, Long id) implements Runnable {
    @Override
    public void run() {
      if (sender.equals(Cluster.me) && ++Step.current.ownMessages > OWN_MESSAGES_MAX) {
        letTimePass();
      }
      Object result;
      try {
        result = dispatch(sender, Bodies.messageOf(body));
      } catch (Throwable failure) {
        finish(null, failure);
        // A checked exception is part of the method's contract, and goes to the caller.
        if (failure instanceof RuntimeException || failure instanceof Error) {
          Failures.uncaught(Thread.currentThread(), failure);
        }
        return;
      }
      if (result instanceof CompletionStage<?> later && body.containsKey(Bodies.IS_CALL)) {
        later.whenComplete(this::finish);
      } else {
        finish(result, null);
      }
    }

    private void finish(Object result, Throwable failure) {
      endpoints.waiting--;
      if (!body.containsKey(Bodies.IS_CALL) || Ending.isOver()) {
        return;
      }
      Map<String, Object> reply =
          failure == null
              ? Bodies.of(result)
              : Json.object("type", "Error", Bodies.ERROR, failure.getClass().getSimpleName());
      if (reply.get("type").equals("Value")) {
        reply.put("type", body.get("type") + "Reply");
      }
      if (id == null) {
        reply.put(Bodies.REPLY_TO, body);
      }
      Calls.post(sender, reply, id == null ? Map.of() : Map.of("reply_to", id));
    }
  }

  /** A node may ask itself again and again until some time has come, so that must take time. */
  private static void letTimePass() {
    if (!Clock.isReal) {
      Step.bound(
          "after " + OWN_MESSAGES_MAX + " messages of a node to itself, the next awaits a timeout");
    }
    Scheduler.await(Fiber.Status.BLOCKED, LOOPBACK_DELAY);
  }

  private static Object dispatch(String sender, Object message) throws Throwable {
    if (!(message instanceof Invocation call)) {
      if (endpoints.receiver == null) {
        throw Ending.refuse("a message arrives, but the adapter has not called Sim.onMessage");
      }
      return endpoints.receiver.receive(sender, message);
    }
    Receiver service = endpoints.services.get(call.service());
    if (service != null) {
      return service.receive(sender, call);
    } else if (!call.service().isEmpty()) {
      throw new Failures.Injected("Connection refused");
    }
    for (Object target : endpoints.objects) {
      Method method = Methods.find(target.getClass(), call.method(), call.arguments());
      if (method != null) {
        return Internals.call(method, target, call.arguments().toArray());
      }
    }
    if (endpoints.objects.isEmpty()) {
      throw new Failures.Injected("Connection refused"); // The node does not listen yet.
    }
    throw Ending.refuse(
        "no object of Sim.register has a method "
            + call.method()
            + " for the arguments "
            + call.arguments());
  }
}
