package scrutineer.program;

import java.io.FileInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import scrutineer.json.Json;
import scrutineer.json.JsonReader;

/** Has what the build has found out about the user's code. The class Prepare writes it. */
public final class Plan {
  private static final Map<String, Object> MEMBERS = read(System.getProperty("scrutineer.plan"));

  /** A source file is named by its package, as in {@code com/acme/Node.java}. */
  public static final String ADAPTER = (String) MEMBERS.get("adapter");

  /** This maps the name of each source file of the project to its path. */
  public static final Map<String, Object> SOURCES = Json.members(MEMBERS.get("sources"));

  /** These are the files of the wire's answer to {@code blocks}. */
  public static final List<?> COVERED_FILES = (List<?>) MEMBERS.get("files");

  /** Each start initialises these classes anew. */
  public static final List<?> RESTARTED_CLASSES = (List<?>) MEMBERS.get("restarted");

  /** These classes connect libraries such as gRPC, if the project has them. */
  public static final List<?> CLIENTS = (List<?>) MEMBERS.get("clients");

  /** This folder has the patched classes of the JDK. */
  public static final String PATCHED_JDK = (String) MEMBERS.get("patched");

  /** This file leads a client of Kubernetes to the store. */
  public static final String KUBECONFIG = (String) MEMBERS.get("kubeconfig");

  /** All processes share the rewritten classes of the libraries through this folder. */
  public static final String LIBRARY_CACHE = (String) MEMBERS.get("libraries");

  private Plan() {}

  private static Map<String, Object> read(String path) {
    try (FileInputStream in = new FileInputStream(path)) {
      return Json.members(JsonReader.parse(new String(in.readAllBytes(), StandardCharsets.UTF_8)));
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }
}
