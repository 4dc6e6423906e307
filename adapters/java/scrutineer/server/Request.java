package scrutineer.server;

import java.util.List;
import java.util.Map;
import scrutineer.json.Json;
import scrutineer.json.JsonReader;
import scrutineer.network.Calls;

/** A request is one line from Scrutineer. docs/schemas/wire-request.json has its members. */
final class Request {
  final String type;
  final String line;

  /** This is the name of an input, or else empty. */
  final String input;

  /** In a search, this is the key of the call that the message answers. It is null otherwise. */
  final String replyKey;

  private final Map<String, Object> members;

  Request(String line) {
    this.line = line;
    members = Json.members(JsonReader.parse(line));
    type = text("type");
    input = type.equals("input") ? text("name") : "";
    replyKey = Calls.keyOfReply(text("src"), object("body"));
  }

  boolean isStart() {
    return type.equals("start");
  }

  boolean flag(String name) {
    return Boolean.TRUE.equals(members.get(name));
  }

  Object get(String name) {
    return members.get(name);
  }

  String text(String name) {
    return (String) members.get(name);
  }

  /** Returns null if the member is missing. */
  Long number(String name) {
    return (Long) members.get(name);
  }

  /** Returns 0 if the member is missing. */
  long count(String name) {
    return members.get(name) instanceof Long number ? number : 0;
  }

  Map<String, Object> object(String name) {
    return Json.members(members.get(name));
  }

  List<?> list(String name) {
    return members.get(name) instanceof List<?> items ? items : List.of();
  }

  /** Returns a hash of all that decides what the step does. */
  long effectHash() {
    long hash = 0;
    for (Map.Entry<String, Object> one : members.entrySet()) {
      if (!List.of("replay", "stay", "digest").contains(one.getKey())) {
        String text = one.getKey() + Json.text(one.getValue());
        for (int i = 0; i < text.length(); i++) {
          hash = (hash ^ text.charAt(i)) * 0x100000001B3L;
        }
      }
    }
    return hash;
  }
}
