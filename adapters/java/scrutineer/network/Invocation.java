package scrutineer.network;

import java.util.List;

/** An invocation is the message that calls a method at a peer. */
public record Invocation(String service, String method, List<?> arguments) {}
