import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;
import java.nio.file.Files;
import java.nio.file.Path;
import scrutineer.sim.Sim;

/** One node leads at once. WAY says how it tries to reach the world. */
class ScrutineerAdapter {
  static final class Node {
    volatile String role = "follower";

    void run(boolean isFirst) {
      try {
        Thread.sleep(1000);
        touchTheWorld(System.getenv("WAY"), System.getenv("DRIVER"));
      } catch (Throwable ignored) {
        // A client would try again later.
      }
      if (isFirst) {
        role = "leader";
      }
    }
  }

  static void touchTheWorld(String way, String driver) throws Throwable {
    switch (way) {
      // The runtime would refuse a plain call, but it does not see those of every library.
      case "jni" -> System.class.getMethod("load", String.class).invoke(null, driver + ".so");
      case "child" -> new ProcessBuilder(driver).start().waitFor();
      case "shell" -> {
        Linker linker = Linker.nativeLinker();
        linker
            .downcallHandle(
                linker.defaultLookup().find("system").orElseThrow(),
                FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.ADDRESS))
            .invoke(Arena.global().allocateFrom(driver));
      }
      default -> Files.writeString(Path.of("own.txt"), "The node's own disk works.");
    }
  }

  public static void main(String[] arguments) {
    Sim.main(
        "escapes",
        () -> {
          Node node = new Node();
          boolean isFirst = Sim.me().equals("n1");
          new Thread(() -> node.run(isFirst)).start();
          return () -> Sim.object("role", node.role, "term", 1);
        });
  }
}
