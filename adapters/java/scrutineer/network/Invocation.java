package scrutineer.network;

import java.util.List;

/**
 * An invocation is the message that calls a method at a peer. The envelope is null, or has what a
 * library sends beside the arguments, such as headers.
 */
public record Invocation(String service, String method, List<?> arguments, Object envelope) {
  public Invocation(String service, String method, List<?> arguments) {
    this(service, method, arguments, null);
  }
}
