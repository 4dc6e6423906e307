package scrutineer.prepare;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import scrutineer.json.Json;

/** Answers Scrutineer's build or draft with one line of JSON, or ends with a text. */
public final class Main {
  private static final int EXIT_MISTAKE = 1;
  private static final int EXIT_OUTPUT_ERROR = 74;

  private Main() {}

  /** The arguments are the folders of the runtime and of its sources, a verb, a path and a name. */
  public static void main(String[] arguments) {
    Path runtime = Path.of(arguments[0]);
    try (FileChannel _ = Tree.beginBuild(runtime.resolve("builds"))) {
      Target target = new Target(arguments[3]);
      Object answer;
      if (!arguments[2].equals("draft")) {
        answer = new Prepare(target, runtime, Path.of(arguments[1])).command();
      } else if (Files.isDirectory(Path.of(arguments[3]))) {
        answer = new Init(target, runtime).answer(arguments.length > 4 ? arguments[4] : "");
      } else {
        throw new Mistake(
            arguments[3] + " is a file; init takes the project's folder, and --from names a class");
      }
      System.out.println(Json.text(answer));
    } catch (Mistake mistake) {
      System.err.println(mistake.getMessage());
      System.exit(EXIT_MISTAKE);
    } catch (IOException failure) {
      System.err.println(
          "the build of "
              + arguments[3]
              + " has failed: "
              + failure
              + "; XDG_CACHE_HOME chooses another cache");
      System.exit(EXIT_OUTPUT_ERROR);
    }
  }
}
