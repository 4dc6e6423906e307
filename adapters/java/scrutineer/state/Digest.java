package scrutineer.state;

import scrutineer.json.Json;

/** Hashes a tree of values. It also writes them as JSON if asked, which takes much longer. */
final class Digest {
  /** This is null unless the text is wanted. */
  final StringBuilder json;

  long hash;

  Digest(boolean hasText) {
    json = hasText ? new StringBuilder(1 << 12) : null;
  }

  void mix(long bits) {
    long product = (hash ^ bits) * 0x9E3779B97F4A7C15L + 1;
    hash = product ^ product >>> 29;
  }

  void number(long value) {
    mix(1);
    mix(value);
    if (json != null) {
      json.append(value).append(',');
    }
  }

  void text(String value) {
    for (int i = 0; i < value.length(); i++) {
      mix(value.charAt(i));
    }
    mix(-1);
    if (json != null) {
      Json.append(json, value).append(',');
    }
  }

  void nothing() {
    mix(-2);
    if (json != null) {
      json.append("null,");
    }
  }

  /** Refers to an object that has appeared before. */
  void reference(Shape shape, int index) {
    mix(-3);
    mix(shape.name.hashCode() * 31L + shape.shortName.length());
    mix(index);
    if (json != null) {
      Json.append(json, shape.shortName + "#" + index).append(',');
    }
  }

  /** Adds the class of a collection, which decides whether it can change and what it keeps. */
  void type(Shape shape) {
    mix(-4);
    mix(shape.name.hashCode());
    if (json != null) {
      Json.append(json, "(" + shape.shortName + ")").append(',');
    }
  }

  /** Names the next value. The name counts in the hash, so a member may be missing. */
  void key(String name) {
    mix(name.hashCode());
    if (json != null) {
      Json.append(json, name).append(':');
    }
  }

  void open(char bracket) {
    mix(-bracket);
    if (json != null) {
      json.append(bracket);
    }
  }

  void close(char bracket) {
    mix(-bracket);
    if (json != null) {
      Json.close(json, bracket).append(',');
    }
  }
}
