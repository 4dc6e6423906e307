package scrutineer.server;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;

/**
 * Has the functions that the adapter has given in the start of a node. It is a root of the state.
 */
public final class Node {
  /** A client hands over a value. The function may wait. */
  public interface Writer {
    void write(String value) throws Exception;
  }

  /** This starts one node, and returns its view. Only what it captures can change. */
  public static Callable<? extends Callable<Map<String, Object>>> start;

  static transient Node current;

  public Writer write;
  public Writer put;
  public Callable<String> get;

  /** Only add and remove use their argument, which names a node. */
  public final Map<String, Writer> operations = new TreeMap<>();

  /** These operations have not returned. */
  final List<String> running = new ArrayList<>();

  /** This is null until the start has returned. */
  Callable<Map<String, Object>> view;

  /** The leader has had so many writes in that term. */
  int writes;

  Object termOfWrites;

  /** So many events have passed the preempted threads. */
  int overtakers;

  /** The nodes of a lease need not start together, so each waits for its input begin. */
  transient boolean isWaiting;

  /** This is not the node's first start. */
  transient boolean hasFoundDisk;

  /** Returns null before the first start. */
  public static Node current() {
    return current;
  }
}
