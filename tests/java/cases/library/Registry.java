package library;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;

/** The test packs this class into a jar, so its initialiser runs only once in a process. */
public final class Registry {
  public static final List<String> NAMES = new ArrayList<>(List.of("built in"));
  public static final Map<Object, String> OPEN = new WeakHashMap<>(Map.of("built in", ""));
  private static int count;

  private Registry() {}

  public static int next() {
    count = (count + 1) % 3;
    return count;
  }

  /** This class registers itself when it is first used. */
  public static final class Plugin {
    static {
      NAMES.add("plugin");
    }

    private Plugin() {}

    public static void load() {}
  }

  /** A thread spins here until another has opened the gate. */
  public static final class Gate {
    private volatile boolean isOpen;

    public void open() {
      isOpen = true;
    }

    public void pass() {
      while (!isOpen) {}
    }
  }

  /** This class starts a thread that no node would own. */
  public static final class Daemon {
    static {
      new Thread(() -> {}).start();
    }

    private Daemon() {}

    public static void load() {}
  }
}
