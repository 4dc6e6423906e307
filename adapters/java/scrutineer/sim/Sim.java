package scrutineer.sim;

import java.io.File;
import java.io.IOException;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Stream;
import scrutineer.codec.Decoder;
import scrutineer.codec.Encoder;
import scrutineer.disk.Disk;
import scrutineer.disk.Folder;
import scrutineer.hook.Instances;
import scrutineer.json.Json;
import scrutineer.network.Calls;
import scrutineer.network.Handlers;
import scrutineer.network.Invocation;
import scrutineer.program.Cluster;
import scrutineer.program.Declarations;
import scrutineer.sched.Scheduler;
import scrutineer.server.Hello;
import scrutineer.server.Node;
import scrutineer.server.Server;
import scrutineer.standin.Environment;
import scrutineer.standin.Machine;
import scrutineer.statics.LibraryStatics;
import scrutineer.step.Ending;

/** Has all that an adapter calls. docs/adapters.md explains it. */
public final class Sim {
  /** A view returns what properties see of a node, such as its role and term. It must not wait. */
  public interface View extends Callable<Map<String, Object>> {}

  /** A receiver takes a peer's message. For a call it returns the reply, or a future of it. */
  public interface Receiver {
    Object receive(String sender, Object message) throws Throwable;
  }

  /** A body runs in place of a method. {@code self} is null for a static one. */
  public interface Body {
    Object run(Object self, Object[] arguments) throws Throwable;
  }

  /** A handler runs in place of each method of an interface. Null counts as zero or false. */
  public interface Handler {
    Object run(String method, Object[] arguments) throws Throwable;
  }

  /** A writer takes a client's value. It may wait, and fails by throwing. */
  public interface Writer {
    void write(String value) throws Exception;
  }

  private Sim() {}

  /** Serves Scrutineer, and never returns. {@code start} makes one node, again after each crash. */
  public static void main(String name, Callable<View> start) {
    requireDeclaring("main");
    Reflection.installClients();
    Node.start = start;
    Server.serve(name);
  }

  // ---- These describe the program, before main.

  /**
   * Lets each socket lead to this store: "kubernetes", "postgres", "redis" or "zookeeper". The
   * names and values of its options alternate.
   */
  public static void useStore(String name, Object... options) {
    requireDeclaring("useStore");
    Store.declare(name, object(options));
  }

  /** Lets Spring Boot start only these beans, those that they declare, and all that they need. */
  public static void startBeans(Class<?>... types) {
    requireDeclaring("startBeans");
    Collections.addAll(Declarations.BEANS, types);
  }

  /** Ignores these fields, classes and packages when it compares two states of a node. */
  public static void leaveOut(String... names) {
    requireDeclaring("leaveOut");
    Collections.addAll(Declarations.LEFT_OUT, names);
  }

  /** No timer fires whose name, as a trace shows it, has one of these texts. */
  public static void neverFire(String... partsOfNames) {
    requireDeclaring("neverFire");
    Collections.addAll(Declarations.DEAD_TIMERS, partsOfNames);
  }

  /** Loses each message of these classes, and lets the report say so. */
  public static void lose(Class<?>... messages) {
    requireDeclaring("lose");
    Collections.addAll(Calls.LOST, messages);
  }

  /** In a search, a call of one of these classes ends the wait for older ones to the same peer. */
  public static void abandonOlder(Class<?>... messages) {
    requireDeclaring("abandonOlder");
    Collections.addAll(Calls.SUPERSEDED, messages);
  }

  /** These exceptions may end a thread, or stay in a future, without violating no_panic. */
  public static void mayThrow(Class<?>... exceptions) {
    requireDeclaring("mayThrow");
    Collections.addAll(Declarations.INTENDED_EXCEPTIONS, exceptions);
    assume(
        "these exceptions are intended: "
            + Arrays.stream(exceptions).map(Class::getSimpleName).toList());
  }

  /** Traces do not show these fields of messages. They still count in the search. */
  public static void hide(String... fields) {
    requireDeclaring("hide");
    Collections.addAll(Declarations.HIDDEN, fields);
  }

  /** Adds a line to the report's assumptions. */
  public static void assume(String text) {
    requireDeclaring("assume");
    Declarations.ASSUMPTIONS.add(text);
  }

  /** Declares a switch for {@code --set}. Read it in the start of a node, or later. */
  public static Supplier<Boolean> setting(String name, boolean usual, String sentence) {
    declare(name, Json.object("default", usual, "sentence", sentence));
    return () -> (Boolean) valueOf(name);
  }

  /** Declares a number for {@code --set}. */
  public static Supplier<Integer> setting(String name, int usual, String sentence) {
    declare(name, Json.object("default", usual, "sentence", sentence));
    return () -> ((Number) valueOf(name)).intValue();
  }

  /** Declares a word for {@code --set}. The usual one need not be among the other choices. */
  public static Supplier<String> setting(
      String name, String usual, String sentence, String... choices) {
    List<String> all = Stream.concat(Stream.of(usual), Arrays.stream(choices)).distinct().toList();
    declare(name, Json.object("default", usual, "sentence", sentence, "choices", all));
    return () -> (String) valueOf(name);
  }

  private static void declare(String name, Map<String, Object> declaration) {
    requireDeclaring("setting");
    if (Hello.SETTINGS.containsKey(name) || Declarations.SETTINGS.put(name, declaration) != null) {
      throw Ending.refuse("the setting " + name + " is declared twice", "choose another name");
    }
  }

  private static Object valueOf(String setting) {
    requireNode("the value of a setting");
    return Cluster.setting(setting);
  }

  /**
   * Runs the body instead of all methods of this name. {@code <init>} and {@code *} are names too.
   */
  public static void replace(Class<?> type, String method, Body body) {
    requireDeclaring("replace");
    Reflection.replace(type, method, body::run);
  }

  /** Only a leader may run the methods of this name. docs/adapters.md says how they are judged. */
  public static void work(Class<?> type, String method) {
    requireDeclaring("work");
    Reflection.markWork(type, method);
  }

  /** Returns a class by its full name, also one that the adapter may not name itself. */
  public static Class<?> type(String name) {
    return Reflection.type(name);
  }

  // ---- These connect a node, in its start or later.

  /** Returns this node's name, such as n1. It is also the name of its host. */
  public static String me() {
    requireNode("Sim.me");
    return Cluster.me;
  }

  public static List<String> nodes() {
    requireNode("Sim.nodes");
    return Cluster.nodes;
  }

  /** Returns the names of all other nodes. */
  public static List<String> peers() {
    return nodes().stream().filter(one -> !one.equals(Cluster.me)).toList();
  }

  /** Returns 1 for n1. */
  public static int number(String name) {
    return nodes().indexOf(name) + 1;
  }

  /** Returns n1 for 1, and null for a number that no node has, such as 0 or -1. */
  public static String name(long number) {
    return number < 1 || number > nodes().size() ? null : nodes().get((int) number - 1);
  }

  /** Sets an environment variable of this node. */
  public static void setEnv(String name, String value) {
    requireNode("Sim.setEnv");
    Environment.OWN.put(name, value);
  }

  /** Returns a function that gives the latest object of this class that the node makes from now. */
  public static <T> Supplier<Optional<T>> latest(Class<T> type) {
    requireNode("Sim.latest");
    Reflection.markConstructors(type);
    AtomicReference<Object> latest = Instances.watch(type);
    return () -> Optional.ofNullable(type.cast(latest.get()));
  }

  /** Runs the main method of this class in a thread. The process ends if that method throws. */
  public static void runMain(Class<?> type, String... arguments) {
    requireNode("Sim.runMain");
    Scheduler.spawn(
        type.getSimpleName() + ".main",
        () -> Machine.runMain(() -> invoke(type, "main", (Object) arguments)));
  }

  /** Lets peers call this object's methods through {@link #remote}. */
  public static void register(Object target) {
    requireNode("Sim.register");
    Handlers.endpoints.objects.add(target);
  }

  /**
   * Returns an interface whose methods run at a peer. One that returns a future does not wait, and
   * one that returns nothing and declares no exception gets no reply.
   */
  public static <T> T remote(Class<T> type, String peer) {
    return Reflection.remote(type, peer);
  }

  /** Takes the messages of {@link #send}, {@link #call} and {@link #callAsync}. */
  public static void onMessage(Receiver receiver) {
    requireNode("Sim.onMessage");
    Handlers.endpoints.receiver = receiver::receive;
  }

  public static void send(String peer, Object message) {
    Calls.send(peer, message);
  }

  /** Waits for the reply. The call may fail, or never return. */
  @SuppressWarnings("unchecked")
  public static <T> T call(String peer, Object message) throws IOException {
    return (T) Calls.call(peer, message);
  }

  @SuppressWarnings("unchecked")
  public static <T> CompletableFuture<T> callAsync(String peer, Object message) {
    return (CompletableFuture<T>) Calls.callAsync(peer, message);
  }

  /** Returns the message that calls this method of the peer's registered object. */
  public static Object invocation(String method, Object... arguments) {
    return new Invocation("", method, Arrays.asList(arguments));
  }

  /** Hands a client's request to the leader, max_writes times in each term. */
  public static void onWrite(Writer writer) {
    requireNode("Sim.onWrite");
    Node.current().write = writer::write;
  }

  /** Lets clients write and read one register, at any node. The empty register reads as null. */
  public static void clients(Writer put, Callable<String> get) {
    requireNode("Sim.clients");
    Node.current().put = put::write;
    Node.current().get = get;
  }

  /** An operator calls this. It fails by throwing an exception. */
  public interface Operation {
    void run() throws Exception;
  }

  /** Lets an operator call this at any time. The names "stop" and "resign" have a meaning. */
  public static void operation(String name, Operation function) {
    requireNode("Sim.operation");
    if (!name.matches("(?!(add|remove)$)\\S+")) {
      throw Ending.refuse(
          "an operation has the name '" + name + "'",
          "accepted: one word, and Sim.members for add and remove");
    }
    Node.current().operations.put(name, node -> function.run());
  }

  /** Gives the operations "add" and "remove", which get a node's name such as "n2". */
  public static void members(Writer add, Writer remove) {
    requireNode("Sim.members");
    Node.current().operations.put("add", add::write);
    Node.current().operations.put("remove", remove::write);
  }

  /** Returns the node's own folder, which survives its crashes. Relative paths begin there. */
  public static File folder() {
    return new File(Folder.ALIAS);
  }

  /** Saves a copy of this value at once, so that it survives a crash. */
  public static void store(Object value) {
    if (!Scheduler.isInThread()) {
      throw Ending.refuse("the view or the adapter's main stores", "only a node's threads can");
    }
    Disk.store(Encoder.encode(value));
  }

  /** Returns a copy of what the node has stored last, or else the given value. */
  @SuppressWarnings("unchecked")
  public static <T> T load(T ifNone) {
    requireNode("Sim.load");
    return Disk.stored() == null ? ifNone : (T) Decoder.decode(Disk.stored());
  }

  // ---- These help with code that was not written to be checked.

  /** Returns an object for the view, from names and values that alternate. Values may be null. */
  public static Map<String, Object> object(Object... pairs) {
    if (pairs.length % 2 != 0) {
      throw Ending.refuse("the adapter gives a name without a value", "let the two alternate");
    }
    return Json.object(pairs);
  }

  /** Implements an interface by one function. Its default methods stay as they are. */
  public static <T> T proxy(Class<T> type, Handler handler) {
    return Reflection.proxy(type, (method, arguments) -> handler.run(method.getName(), arguments));
  }

  /** Reads a private field, or a path such as {@code state.term}. A class has the static ones. */
  @SuppressWarnings("unchecked")
  public static <T> T field(Object holder, String path) {
    return (T) Reflection.field(holder, path);
  }

  /** Writes a private field. */
  public static void setField(Object holder, String name, Object value) {
    Reflection.setField(holder, name, value);
  }

  /** Calls a private method. If the adapter has replaced that method, this runs the original. */
  @SuppressWarnings("unchecked")
  public static <T> T invoke(Object holder, String method, Object... arguments) {
    return (T) Reflection.invoke(holder, method, arguments);
  }

  /** Marks what a draft could not guess. No check runs while one is left. */
  public static <T> T fillIn(String what) {
    throw Ending.refuse("the adapter is a draft", "replace this Sim.fillIn with " + what);
  }

  private static void requireDeclaring(String function) {
    if (Declarations.areFinal) {
      throw Ending.refuse(
          "the adapter calls Sim." + function + " too late", "call it before Sim.main");
    }
  }

  private static void requireNode(String what) {
    if (Node.current() == null || LibraryStatics.initialising() != null) {
      throw Ending.refuse(
          "the adapter asks for " + what + " outside any node",
          "do that inside the function that it gives to Sim.main");
    }
  }
}
