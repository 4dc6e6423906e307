package scrutineer.json;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Reads the JSON that Scrutineer has written, into maps, lists, longs and doubles. */
public final class JsonReader {
  private final String text;
  private int at;

  private JsonReader(String text) {
    this.text = text;
  }

  public static Object parse(String text) {
    return new JsonReader(text).value();
  }

  private Object value() {
    if (takes('{')) {
      Map<String, Object> members = new LinkedHashMap<>();
      while (!takes('}')) {
        String name = (String) value();
        takes(':');
        members.put(name, value());
        takes(',');
      }
      return members;
    } else if (takes('[')) {
      List<Object> items = new ArrayList<>();
      while (!takes(']')) {
        items.add(value());
        takes(',');
      }
      return items;
    }
    return takes('"') ? string() : word();
  }

  private boolean takes(char wanted) {
    while (text.charAt(at) <= ' ') {
      at++;
    }
    boolean isThere = text.charAt(at) == wanted;
    at += isThere ? 1 : 0;
    return isThere;
  }

  private String string() {
    StringBuilder out = new StringBuilder();
    for (char next = text.charAt(at++); next != '"'; next = text.charAt(at++)) {
      out.append(next == '\\' ? escaped() : next);
    }
    return out.toString();
  }

  private char escaped() {
    char letter = text.charAt(at++);
    if (letter == 'u') {
      at += 4;
      return (char) Integer.parseInt(text, at - 4, at, 16);
    }
    int index = "bfnrt".indexOf(letter);
    return index < 0 ? letter : "\b\f\n\r\t".charAt(index);
  }

  private Object word() {
    int begin = at;
    while (at < text.length() && ",]} \t\r\n".indexOf(text.charAt(at)) < 0) {
      at++;
    }
    String word = text.substring(begin, at);
    if (word.equals("null")) {
      return null;
    } else if (word.equals("true") || word.equals("false")) {
      return word.equals("true");
    } else if (word.contains(".") || word.contains("e") || word.contains("E")) {
      return Double.parseDouble(word);
    }
    return word.startsWith("-") ? Long.parseLong(word) : Long.parseUnsignedLong(word);
  }
}
