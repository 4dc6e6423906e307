package scrutineer.network;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import scrutineer.codec.Decoder;
import scrutineer.codec.Encoder;
import scrutineer.json.Json;

/** Turns messages into the bodies of the wire, and back. */
public final class Bodies {
  /** This member marks a message that expects a reply. */
  static final String IS_CALL = "rpc";

  static final String REPLY_TO = "in_reply_to";
  static final String CLIENT = "for_client";
  static final String ERROR = "(error)";

  /** This member has the service and the method of an {@link Invocation}, with a slash between. */
  private static final String METHOD = "(method)";

  private static final String ENVELOPE = "(envelope)";
  private static final String ARGUMENTS = "args";

  /** Traces do not show these members. */
  public static final List<String> HIDDEN =
      List.of(IS_CALL, REPLY_TO, METHOD, ENVELOPE, Encoder.CLASS, Encoder.BYTES);

  private Bodies() {}

  /** An invocation with one argument has that argument's fields, so that traces show its term. */
  static Map<String, Object> of(Object message) {
    if (message instanceof Invocation call) {
      String type = Character.toUpperCase(call.method().charAt(0)) + call.method().substring(1);
      Map<String, Object> body =
          Json.object("type", type, METHOD, call.service() + "/" + call.method());
      if (call.envelope() != null) {
        body.put(ENVELOPE, Encoder.encode(call.envelope()));
      }
      if (call.arguments().size() == 1) {
        return withContent(body, call.arguments().getFirst());
      }
      body.put(ARGUMENTS, Encoder.encode(call.arguments()));
      body.put(Encoder.CLASS, "");
      return body;
    }
    boolean isPlain = message == null || message.getClass().getClassLoader() == null;
    return withContent(
        Json.object("type", isPlain ? "Value" : message.getClass().getSimpleName()), message);
  }

  private static Map<String, Object> withContent(Map<String, Object> body, Object message) {
    Object content = Encoder.encode(message);
    if (content instanceof Map) {
      body.putAll(Json.members(content));
    } else {
      body.put(Encoder.CONTENT, content);
    }
    return body;
  }

  static Object messageOf(Map<String, Object> body) {
    boolean hasList = "".equals(body.get(Encoder.CLASS));
    Object content =
        Decoder.decode(
            hasList
                ? body.get(ARGUMENTS)
                : body.containsKey(Encoder.CLASS) ? body : body.get(Encoder.CONTENT));
    if (!(body.get(METHOD) instanceof String method)) {
      return content;
    }
    List<?> arguments = hasList ? (List<?>) content : Collections.singletonList(content);
    Object envelope = Decoder.decode(body.get(ENVELOPE));
    int slash = method.lastIndexOf('/');
    return new Invocation(
        method.substring(0, slash), method.substring(slash + 1), arguments, envelope);
  }

  /** Returns a text that is equal for bodies that differ only in the order of their members. */
  static String keyOf(String peer, Object body) {
    return Json.append(new StringBuilder(peer).append(' '), sorted(body)).toString();
  }

  private static Object sorted(Object json) {
    if (json instanceof Map) {
      Map<String, Object> members = new TreeMap<>();
      Json.members(json).forEach((name, value) -> members.put(name, sorted(value)));
      return members;
    } else if (json instanceof List<?> items) {
      List<Object> copy = new ArrayList<>(items);
      copy.replaceAll(Bodies::sorted);
      return copy;
    }
    return json;
  }
}
