package scrutineer.program;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import scrutineer.json.Json;

/** A place is a line of the user's code, or of a library. */
public record Place(String source, int line, String function) {
  /** Returns the places of a stack, the innermost first, without the JDK and the runtime. */
  public static List<Place> allOf(StackTraceElement[] stack) {
    List<Place> all = new ArrayList<>();
    for (StackTraceElement frame : stack) {
      String type = frame.getClassName();
      if (type.equals("scrutineer.sched.Fiber") && frame.getMethodName().equals("run")) {
        break; // The frames beyond belong to the server, and to the adapter's main.
      }
      boolean isBridge = frame.getMethodName().startsWith("access$");
      if (frame.getModuleName() == null
          && !type.startsWith("scrutineer.")
          && frame.getLineNumber() > 0
          && !isBridge
          && !isOfGrpc(type)) {
        int dot = type.lastIndexOf('.');
        String source = type.substring(0, dot + 1).replace('.', '/') + frame.getFileName();
        String function = functionName(type.substring(dot + 1), frame.getMethodName());
        all.add(new Place(source, frame.getLineNumber(), function));
      }
    }
    return all;
  }

  /** The frames of gRPC and of its stubs would push the user's line out of a trace. */
  private static boolean isOfGrpc(String type) {
    return type.startsWith("io.grpc.") || type.contains("Grpc$") && type.endsWith("Stub");
  }

  /** Returns the callers of the runtime, and begins outside the adapter if any is outside. */
  public static List<Place> here() {
    List<Place> all = allOf(new Throwable().getStackTrace());
    List<Place> outside = all.stream().dropWhile(Place::isInAdapter).toList();
    return outside.isEmpty() ? all : outside;
  }

  /** Returns {@code " at Node.java:12"}. It prefers a line of the project to one of a library. */
  public static String suffix(List<Place> places) {
    Place best = places.isEmpty() ? null : places.getFirst();
    for (Place one : places) {
      if (one.isInProject()) {
        return " at " + one;
      }
    }
    return best == null ? "" : " at " + best;
  }

  /** Names a lambda after the method that has it, and a constructor after its class. */
  public static String functionName(String simpleClass, String method) {
    String name = method;
    if (name.startsWith("lambda$") && name.lastIndexOf('$') > "lambda".length()) {
      name = name.substring("lambda$".length(), name.lastIndexOf('$'));
    }
    boolean isOfClass =
        name.startsWith("<") || name.equals("new") || name.startsWith("scrutineer$");
    return isOfClass ? simpleClass : simpleClass + "." + name;
  }

  public boolean isInProject() {
    return Plan.SOURCES.containsKey(source) && !isInAdapter();
  }

  public boolean isInAdapter() {
    return source.equals(Plan.ADAPTER);
  }

  /** Returns the members by which the wire names a place. */
  public Map<String, Object> toWire() {
    return Json.object(
        "file", Plan.SOURCES.getOrDefault(source, source), "line", line, "function", function);
  }

  @Override
  public String toString() {
    return source.substring(source.lastIndexOf('/') + 1) + ":" + line;
  }
}
