package scrutineer.coverage;

import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import scrutineer.json.Json;
import scrutineer.program.Plan;

/** Records which lines of the project run. The blocks of all files are numbered in one row. */
public final class Coverage {
  private static final BitSet RAN = new BitSet();

  private Coverage() {}

  public static void mark(int block) {
    RAN.set(block);
  }

  public static void forget() {
    RAN.clear();
  }

  /** Returns the wire's member {@code ran} for the blocks since the last call, and forgets them. */
  public static Map<String, Object> take() {
    Map<String, Object> ran = new LinkedHashMap<>();
    int first = 0;
    for (Object one : Plan.COVERED_FILES) {
      Map<String, Object> file = Json.members(one);
      int end = first + ((List<?>) file.get("blocks")).size();
      int next = RAN.nextSetBit(first);
      if (next >= 0 && next < end) {
        ran.put((String) file.get("name"), ranges(RAN.get(first, end)));
      }
      first = end;
    }
    forget();
    return ran;
  }

  private static String ranges(BitSet blocks) {
    StringJoiner text = new StringJoiner(",");
    for (int from = blocks.nextSetBit(0); from >= 0; ) {
      int end = blocks.nextClearBit(from);
      text.add(from + "-" + (end - 1));
      from = blocks.nextSetBit(end);
    }
    return text.toString();
  }

  /** Answers the request {@code blocks}. */
  public static Map<String, Object> blocksOf(List<?> names) {
    return Json.object(
        "files",
        Plan.COVERED_FILES.stream()
            .filter(file -> names.contains(Json.members(file).get("name")))
            .toList());
  }
}
