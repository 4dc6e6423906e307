package scrutineer.network;

import java.io.IOException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import scrutineer.sched.Failures;
import scrutineer.sched.Fiber;
import scrutineer.sched.Scheduler;

/** A call is a request that waits for its reply. Either a thread waits, or a future. */
public final class Call {
  public final transient String peer;

  /** In a search, a reply finds its call by this text, which has the peer and the whole request. */
  public final String key;

  /** In a simulation, a reply finds its call by this number. */
  final transient long id;

  /** The call's message has this class. */
  final transient Class<?> type;

  public Fiber caller;

  /** A library's client has its own object for the call here, and takes the reply by the future. */
  public Object owner;

  public final CompletableFuture<Object> result = new CompletableFuture<>();

  Call(String peer, String key, long id, Class<?> type) {
    this.peer = peer;
    this.key = key;
    this.id = id;
    this.type = type;
  }

  /** Takes a reply, or null if the connection has failed. */
  void end(Map<String, Object> body) {
    // Decoding may initialise the user's classes, and callbacks may wait. So both need a thread.
    if (caller == null || owner != null) {
      Scheduler.spawn("the reply to a call", () -> complete(body));
    } else {
      result.complete(body);
      caller.wake();
    }
  }

  private void complete(Map<String, Object> body) {
    try {
      result.complete(valueOf(body));
    } catch (IOException failure) {
      result.completeExceptionally(failure);
    }
  }

  Object valueOf(Map<String, Object> body) throws IOException {
    if (body == null) {
      throw new Failures.Injected("the call to " + peer + " has failed");
    } else if (body.get(Bodies.ERROR) instanceof String text) {
      throw new Failures.Injected(peer + " has answered with " + text);
    }
    return Bodies.messageOf(body);
  }
}
