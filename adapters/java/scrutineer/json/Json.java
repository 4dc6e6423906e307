package scrutineer.json;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;

/** Writes JSON. The runtime shares a class path with the user's code, so it brings no library. */
public final class Json {
  /** This text is JSON already. */
  public record Raw(String text) {}

  private Json() {}

  /** Returns an object with these names and values, which alternate. */
  public static Map<String, Object> object(Object... pairs) {
    Map<String, Object> members = new LinkedHashMap<>();
    for (int i = 0; i < pairs.length; i += 2) {
      members.put((String) pairs[i], pairs[i + 1]);
    }
    return members;
  }

  /** Returns a value of {@link JsonReader} as an object. */
  @SuppressWarnings("unchecked")
  public static Map<String, Object> members(Object value) {
    return (Map<String, Object>) value;
  }

  public static String text(Object value) {
    return append(new StringBuilder(), value).toString();
  }

  public static StringBuilder append(StringBuilder out, Object value) {
    if (value instanceof String text) {
      return quote(out, text);
    } else if (value instanceof Map<?, ?> members) {
      out.append('{');
      for (Map.Entry<?, ?> one : members.entrySet()) {
        append(quote(out, (String) one.getKey()).append(':'), one.getValue()).append(',');
      }
      return close(out, '}');
    } else if (value instanceof Collection<?> items) {
      out.append('[');
      for (Object one : items) {
        append(out, one).append(',');
      }
      return close(out, ']');
    }
    return out.append(value instanceof Raw raw ? raw.text : value);
  }

  /** Ends an object or a list, in which a comma follows each value. */
  public static StringBuilder close(StringBuilder out, char bracket) {
    if (out.charAt(out.length() - 1) == ',') {
      out.setLength(out.length() - 1);
    }
    return out.append(bracket);
  }

  private static StringBuilder quote(StringBuilder out, String text) {
    out.append('"');
    for (int i = 0; i < text.length(); ) {
      int point = text.codePointAt(i);
      i += Character.charCount(point);
      if (point == '"' || point == '\\') {
        out.append('\\').append((char) point);
      } else if (point < ' ') {
        out.append(point < 16 ? "\\u000" : "\\u00").append(Integer.toHexString(point));
      } else {
        out.appendCodePoint(point);
      }
    }
    return out.append('"');
  }
}
