package scrutineer.state;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** Writes bytes as a text in which a token or a word stays visible. */
public final class Bytes {
  private static final byte[] ZEROS = new byte[64];

  private Bytes() {}

  /** Returns the length, a colon, and the bytes as Latin-1. Buffers mostly end in omitted zeros. */
  public static String text(byte[] bytes) {
    int end = bytes.length;
    while (end >= ZEROS.length
        && Arrays.equals(bytes, end - ZEROS.length, end, ZEROS, 0, ZEROS.length)) {
      end -= ZEROS.length;
    }
    while (end > 0 && bytes[end - 1] == 0) {
      end--;
    }
    return bytes.length + ":" + new String(bytes, 0, end, StandardCharsets.ISO_8859_1);
  }

  public static byte[] parse(String text) {
    int colon = text.indexOf(':');
    byte[] used = text.substring(colon + 1).getBytes(StandardCharsets.ISO_8859_1);
    return Arrays.copyOf(used, Integer.parseInt(text, 0, colon, 10));
  }
}
