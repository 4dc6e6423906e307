package scrutineer.server;

import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStreamWriter;
import java.io.PrintStream;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import scrutineer.coverage.Coverage;
import scrutineer.hook.Replacements;
import scrutineer.json.Json;
import scrutineer.jvm.Mode;
import scrutineer.network.Calls;
import scrutineer.program.Cluster;
import scrutineer.program.Declarations;
import scrutineer.sched.Preemptions;
import scrutineer.sched.Sleep;
import scrutineer.state.Frames;
import scrutineer.statics.LibraryStatics;
import scrutineer.step.Ending;

/** Reads the wire's requests, and hands each to a search or a simulation. */
public final class Server {
  private static final int BUFFER = 1 << 16;
  private static final int EXIT_BROKEN = 70;

  private final String name;
  private boolean explains;
  private Search search;
  private Simulation simulation;

  /** The adapter's main has been refused, so every step is. This is null otherwise. */
  private final Map<String, Object> refusal = Ending.members();

  private Server(String name) {
    this.name = name;
  }

  /** Never returns. */
  public static void serve(String name) {
    Mode.become(Mode.carrier(), false);
    int status = 0;
    try {
      Declarations.SETTINGS.putAll(Hello.SETTINGS);
      if (Declarations.store != null) {
        Declarations.SETTINGS.keySet().removeAll(Hello.SETTINGS_OF_PEERS);
      }
      Declarations.areFinal = true;
      LibraryStatics.begin(Node.class, Replacements.class);
      Preemptions.viewReader = Views::peek;
      Preemptions.afterChange = Ballots::finishChange;
      Calls.beforeSend = Ballots::noteSend;
      Sleep.framesOf = Frames::of;
      new Server(name).loop();
    } catch (Throwable failure) {
      failure.printStackTrace(new PrintStream(new FileOutputStream(FileDescriptor.err), true));
      status = EXIT_BROKEN;
    }
    Mode.become(Mode.carrier(), false);
    Runtime.getRuntime().halt(status);
  }

  private void loop() throws IOException {
    BufferedReader in =
        new BufferedReader(
            new InputStreamReader(new FileInputStream(FileDescriptor.in), StandardCharsets.UTF_8),
            BUFFER);
    Writer out =
        new BufferedWriter(
            new OutputStreamWriter(
                new FileOutputStream(FileDescriptor.out), StandardCharsets.UTF_8),
            BUFFER);
    long flushed = System.nanoTime();
    for (String line = in.readLine(); line != null; line = in.readLine()) {
      out.append(Json.append(new StringBuilder(), answerOrRefusal(new Request(line)))).append('\n');
      // Scrutineer takes a long silence for a hang, also in the middle of a batch.
      if (!in.ready() || System.nanoTime() - flushed > 50_000_000) {
        out.flush();
        flushed = System.nanoTime();
      }
    }
    out.flush();
  }

  private Map<String, Object> answerOrRefusal(Request request) {
    try {
      return answer(request);
    } catch (Ending.Stop stop) { // The runtime has met an obstacle outside the node's threads.
      return Ending.members();
    }
  }

  private Map<String, Object> answer(Request request) {
    return switch (request.type) {
      case "hello" -> greet(request);
      case "blocks" -> Coverage.blocksOf(request.list("files"));
      case "ran" -> Map.of("ran", Coverage.take());
      case "waits" -> waits();
      default -> refusal != null ? refusal : step(request);
    };
  }

  private Map<String, Object> greet(Request request) {
    if (!request.list("nodes").isEmpty()) {
      Cluster.nodes = request.list("nodes").stream().map(String.class::cast).toList();
    }
    Cluster.settings = Objects.requireNonNullElse(request.object("settings"), Map.of());
    explains = request.flag("explain");
    search = new Search(explains);
    simulation = null;
    return Hello.answer(name);
  }

  private Map<String, Object> waits() {
    if (simulation == null) {
      search.goBack();
    }
    return Ending.isOver() ? Map.of("waits", List.of()) : Waits.answer();
  }

  private Map<String, Object> step(Request request) {
    if (request.isStart()) {
      boolean isSimulated = request.get("seed") != null;
      if (isSimulated && simulation == null) {
        Coverage.forget();
      }
      simulation = isSimulated ? new Simulation(explains) : null;
    }
    if (simulation == null && Declarations.store != null) {
      String text = "only a simulation can run Java beside a store";
      return Json.object("unsupported", text, "search_only", true);
    }
    return simulation != null ? simulation.answer(request) : search.answer(request);
  }
}
