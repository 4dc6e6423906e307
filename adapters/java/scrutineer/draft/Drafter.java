package scrutineer.draft;

import java.lang.classfile.Attributes;
import java.lang.classfile.ClassModel;
import java.lang.classfile.MethodModel;
import java.lang.reflect.AccessFlag;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import scrutineer.json.Json;

/** Chooses the class that runs a project's election, and writes adapters for it. */
public final class Drafter {
  /** The second text lacks the guesses that an election in the trial confirms. */
  public record Draft(String text, String confirmed) {}

  private final Classes classes;
  private final List<Election> elections;

  /** This is null unless the election uses a store. */
  private final Service service;

  /** The name is empty, or the user's choice of a class. Any class may be chosen. */
  public Drafter(List<ClassModel> models, List<Path> files, String name) {
    classes = new Classes(models);
    elections =
        classes
            .all()
            .filter(classes::isConcrete)
            .map(type -> new Election(classes, type))
            .filter(one -> name.isEmpty() ? one.isLikely() : one.isCalled(name))
            .sorted(
                Comparator.comparing(Election::score)
                    .thenComparing(Election::isNamedLikeOne)
                    .reversed())
            .toList();
    // Peers that count terms may still keep their data in a database.
    boolean hasTerms = elections.stream().anyMatch(one -> one.view.containsKey("voted_for"));
    service =
        Stores.usedBy(classes)
            .filter(_ -> !hasTerms)
            .map(store -> new Service(classes, files, store, name))
            .orElse(null);
  }

  /** Returns the name, place and shape of each class that fits, the likeliest first. */
  public List<Map<String, Object>> candidates() {
    if (service != null) {
      return service.candidates();
    }
    return elections.stream()
        .map(
            one ->
                Json.object(
                    "name", one.name(), "place", classes.sourceOf(one.type), "shape", one.shape()))
        .toList();
  }

  /** Returns the adapter for the first candidate, if there is one. The heading opens its file. */
  public Optional<Draft> draft(String heading) {
    if (service != null) {
      return Optional.of(service.draft(heading));
    }
    return elections.stream().findFirst().map(one -> draft(heading, one));
  }

  private Draft draft(String heading, Election election) {
    Type type = election.type;
    Text text = new Text(type.packageName());
    makeNode(classes, type, text, true);
    view(text, election.view);
    return text.draft(heading, type);
  }

  /** Adds the lines that make the variable node, and start it. */
  static void makeNode(Classes classes, Type type, Text text, boolean hasPeers) {
    Network network = new Network(classes, type, text);
    String name = text.nameOf(type);
    Arguments arguments = new Arguments(classes, type, network, text);
    String made = arguments.construct(type);
    text.guessUntilTrial("start", type.simpleName() + " runs the election");
    text.guess("disk", "only files and what Sim.store has saved survive a crash");
    text.add(name + " node = " + (made != null ? made : Text.fillIn("a new " + name)) + ";");
    methodCalled(classes, type, "set(Peers|Members|Cluster)|connect", 1)
        .ifPresent(
            one -> text.add("node." + one.methodName() + "(" + arguments.listFor(one) + ");"));
    text.add("");
    if (hasPeers) {
      network.listen();
    }
    start(classes, type, text, arguments);
    operation(classes, type, text, "resign", "stepDown|resign|abdicate|(yield|transfer)Leadership");
    operation(classes, type, text, "stop", "stop|shutdown");
  }

  private static void operation(
      Classes classes, Type type, Text text, String name, String pattern) {
    methodCalled(classes, type, pattern, 0)
        .filter(one -> one.flags().has(AccessFlag.PUBLIC) && !throwsThrowable(one))
        .filter(one -> one.methodTypeSymbol().parameterCount() == 0)
        .ifPresent(
            one -> {
              text.guess("start", "an operator may call " + one.methodName() + " at any time");
              text.add("Sim.operation(\"" + name + "\", node::" + one.methodName() + ");");
            });
  }

  private static Optional<MethodModel> methodCalled(
      Classes classes, Type type, String pattern, int parametersMin) {
    return classes
        .methods(type)
        .filter(one -> one.methodName().toString().matches(pattern))
        .filter(one -> one.methodTypeSymbol().parameterCount() >= parametersMin)
        .min(Comparator.comparing(one -> one.methodTypeSymbol().parameterCount()));
  }

  private static void start(Classes classes, Type type, Text text, Arguments arguments) {
    Optional<MethodModel> init = methodCalled(classes, type, "init|initiali[sz]e", 0);
    Optional<MethodModel> start = methodCalled(classes, type, "start|start[uU]p|begin|launch", 0);
    Optional<MethodModel> run =
        methodCalled(classes, type, "run", 0)
            .filter(one -> one.methodTypeSymbol().parameterCount() == 0);
    for (MethodModel method : Stream.concat(init.stream(), start.stream()).toList()) {
      String list = arguments.listFor(method);
      text.guessUntilTrial("start", method.methodName() + " sets the node going, and returns");
      String name = method.methodName().toString();
      text.add(
          throwsThrowable(method)
              ? "Sim.invoke(node, \"" + name + (list.isEmpty() ? "\"" : "\", ") + list + ");"
              : "node." + name + "(" + list + ");");
    }
    if (start.isEmpty() && classes.isA(type, Thread.class.getName())) {
      text.add("node.start();");
    } else if (start.isEmpty() && run.isPresent()) {
      boolean throwsChecked = run.get().findAttribute(Attributes.exceptions()).isPresent();
      text.guessUntilTrial("start", "run is the node's loop, so it gets a thread");
      text.add(
          "new Thread("
              + (throwsChecked ? "() -> Sim.invoke(node, \"run\")" : "node::run")
              + ").start();");
    } else if (start.isEmpty() && init.isEmpty()) {
      text.guessUntilTrial("start", "the constructor starts the node's threads and timers");
    }
  }

  /** A start may throw only an Exception, so it cannot call such a method directly. */
  private static boolean throwsThrowable(MethodModel method) {
    return method.findAttribute(Attributes.exceptions()).stream()
        .flatMap(one -> one.exceptions().stream())
        .anyMatch(one -> one.name().equalsString("java/lang/Throwable"));
  }

  private static void view(Text text, Map<String, String> members) {
    text.add("");
    text.add("// Properties see this view. A role is a text, an enum, or true for a leader.");
    if (!members.isEmpty()) {
      text.guess("view", "the node acts on these values, so they say who leads");
    }
    String role = members.getOrDefault("role", Text.fillIn("whether the node leads"));
    String others =
        members.entrySet().stream()
            .filter(one -> !one.getKey().equals("role"))
            .map(one -> ",\n    \"" + one.getKey() + "\", " + one.getValue())
            .collect(Collectors.joining());
    text.add("return () -> Sim.object(\n    \"role\", " + role + others + ");");
  }

  /** Returns an adapter that names nothing of the project, so it compiles in any case. */
  public Draft template(String heading) {
    Text text = new Text("");
    text.add(
        elections.isEmpty()
            ? "// No class looks like an election. To name one, delete this file, and run init"
                + " again\n"
                + "// with --from CLASS."
            : "// "
                + elections.getFirst().name()
                + " looks like the election, but no draft for it compiles.");
    text.add(
        "// Sim.me() is this node's name, Sim.peers() has the others, and Sim.folder() is its"
            + " disk.");
    text.add("Object node = " + Text.fillIn("a node that has been started") + ";");
    text.add("");
    Network.advise(text);
    text.add(
        "// Sim.field(node, \"state.term\") reads a private field, such as for the view's"
            + " \"term\".");
    view(text, Map.of());
    String whole = text.whole(heading, "election", false);
    return new Draft(whole, whole);
  }
}
