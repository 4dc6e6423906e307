package scrutineer.draft;

import java.io.File;
import java.lang.classfile.MethodModel;
import java.lang.reflect.AccessFlag;
import java.net.URI;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Executors;
import scrutineer.draft.Classes.Variable;

/** Declares a variable for each parameter, with a value that its type and its name suggest. */
final class Arguments {
  private static final String PORT = "7000";
  private static final String ID = "(my|self|own|local|node|server|member)*(id|name)|me|self";
  private static final String ADDRESS = ".*(address|addr|endpoint|target)(e?s)?";
  private static final String PEERS = ".*(peer|other|neighbou?r).*";
  private static final String CLUSTER = ".*(member|node|server|cluster|replica|host|address).*|ids";
  private static final String SETTINGS = ".*(Config|Configuration|Options|Settings)";
  private static final int DEPTH_MAX = 3;

  private final Classes classes;
  private final Type node;
  private final Network network;
  private final Text text;
  private int depth;

  Arguments(Classes classes, Type node, Network network, Text text) {
    this.classes = classes;
    this.node = node;
    this.network = network;
    this.text = text;
  }

  /** Returns the code that makes an object, or null if the adapter has no way to get one. */
  String construct(Type type) {
    boolean isNear = type.packageName().equals(node.packageName());
    List<MethodModel> open =
        classes.constructors(type).stream()
            .filter(one -> isNear || one.flags().has(AccessFlag.PUBLIC))
            .toList();
    if (!classes.isConcrete(type) || depth == DEPTH_MAX) {
      return null;
    } else if (open.isEmpty()) {
      return classes.accessorOf(type).map(one -> text.nameOf(type) + "." + one + "()").orElse(null);
    }
    // A constructor without parameters would give all nodes the same id.
    MethodModel chosen =
        open.stream()
            .filter(one -> one.methodTypeSymbol().parameterCount() > 0)
            .findFirst()
            .orElse(open.getFirst());
    if (chosen.methodTypeSymbol().parameterCount() == 0 && type.simpleName().matches(SETTINGS)) {
      text.guess("peers", type.simpleName() + " needs no id and no peers of this node");
    }
    depth++;
    String list = listFor(chosen);
    depth--;
    return "new " + text.nameOf(type) + "(" + list + ")";
  }

  /** Returns the arguments for a call of this method, with commas between them. */
  String listFor(MethodModel method) {
    List<Variable> all = Classes.parametersOf(method);
    List<Type> stored =
        all.stream()
            .filter(Arguments::isStore)
            .flatMap(one -> one.type().arguments().stream())
            .toList();
    List<String> names = new ArrayList<>();
    for (Variable one : all) {
      String filled = declarePeers(one);
      if (filled != null) {
        names.add(filled);
        continue;
      }
      String value = isStore(one) ? "Sim::store" : valueOf(one);
      if (value == null) {
        value = Text.fillIn("the " + one.type().simpleName() + " for " + one.name());
      }
      value = stored.contains(one.type()) ? "Sim.load(" + value + ")" : value;
      names.add(text.declare(one.type(), one.name(), value));
    }
    return String.join(", ", names);
  }

  private static boolean isStore(Variable one) {
    return one.type().is("Consumer") && one.isNamed(".*(stor|save|persist).*");
  }

  /** Returns null unless the parameter is a collection or a map of nodes. */
  private String declarePeers(Variable one) {
    List<Type> parts = one.type().arguments();
    if (parts.isEmpty() || !one.type().is("List|Collection|Set|Map")) {
      return null;
    }
    Type item = parts.getLast();
    boolean isMap = one.type().is("Map");
    boolean isUri = item.name().equals(URI.class.getName());
    boolean fits =
        network.isPeer(item) || (item.isId() || isUri) && one.isNamed(PEERS + "|" + CLUSTER);
    if (!fits || isMap && !parts.getFirst().isId()) {
      return null;
    }
    boolean isOfOthers = one.isNamed(PEERS);
    text.guess("peers", one.name() + (isOfOthers ? " lacks" : " includes") + " the node itself");
    Class<?> kind =
        isMap ? LinkedHashMap.class : one.type().is("Set") ? LinkedHashSet.class : ArrayList.class;
    String name = text.declare(one.type(), one.name(), "new " + text.nameOf(kind) + "<>()");
    String value = network.isPeer(item) ? network.remote(item) : Network.idOf(item, "peer");
    if (isUri) {
      value = text.nameOf(URI.class) + ".create(\"http://\" + peer + \":" + PORT + "\")";
    } else if (item.is("String") && (isMap || one.isNamed(ADDRESS))) {
      value = "peer + \":" + PORT + "\"";
    }
    String call = isMap ? ".put(" + Network.idOf(parts.getFirst(), "peer") + ", " : ".add(";
    text.add("for (String peer : Sim." + (isOfOthers ? "peers" : "nodes") + "()) {");
    text.add("  " + name + call + value + ");\n}");
    return name;
  }

  private String valueOf(Variable one) {
    Type type = one.type();
    if (type.isId() && one.isNamed(ID)) {
      return Network.idOf(type, "Sim.me()");
    } else if (type.is("File|Path")
        || type.is("String") && one.isNamed(".*(dir|directory|folder|path|file)")) {
      String file =
          one.isNamed(".*file.*")
              ? "new " + text.nameOf(File.class) + "(Sim.folder(), \"state\")"
              : "Sim.folder()";
      return file + (type.is("Path") ? ".toPath()" : type.is("String") ? ".getPath()" : "");
    } else if (type.is("String")) {
      return textOf(one);
    } else if (type.isWhole() || type.is("Duration")) {
      return numberOf(one);
    } else if (type.is("boolean")) {
      text.guess("start", one.name() + " is false in production");
      return "false";
    } else if (type.is("(Scheduled)?Executor(Service)?")) {
      text.guess("start", one.name() + " has several threads");
      return text.nameOf(Executors.class) + ".newScheduledThreadPool(4)";
    } else if (type.name().equals(Random.class.getName())) {
      return "new " + text.nameOf(type) + "()";
    } else if (type.name().equals(Clock.class.getName())) {
      return text.nameOf(type) + ".systemUTC()";
    }
    String transport = network.transport(type);
    return transport != null || type.name().equals(node.name()) ? transport : objectOf(type);
  }

  private static String textOf(Variable one) {
    if (one.isNamed("voted?For")) {
      return "null";
    } else if (one.isNamed("(my|self|own|local|bind|listen)?(address|addr|endpoint)")) {
      return "Sim.me() + \":" + PORT + "\"";
    } else if (one.isNamed("(zk|zookeeper|connect).*")) {
      return "\"zookeeper:2181\"";
    }
    return one.isNamed("(my|self|own|local|bind|listen)?host(name)?") ? "Sim.me()" : null;
  }

  private String numberOf(Variable one) {
    boolean isDuration = one.type().is("Duration");
    if (isDuration || one.isNamed(".*(timeout|interval|period|millis|ms)")) {
      int millis =
          one.isNamed(".*(heartbeat|tick|interval|period).*")
              ? 50
              : one.isNamed(".*max.*") ? 600 : 300;
      text.guess("time", one.name() + " is " + millis + " milliseconds");
      return isDuration
          ? text.nameOf(Duration.class) + ".ofMillis(" + millis + ")"
          : millis + (one.type().is("Long") ? "L" : "");
    } else if (one.type().is("Long")) {
      return null;
    } else if (one.isNamed("(cluster|group)Size|(node|server|member)Count|num(Nodes|Servers)")) {
      return "Sim.nodes().size()";
    }
    return one.isNamed("(.*[^p])?port") ? PORT : one.isNamed("(current)?(term|epoch)") ? "0" : null;
  }

  /** An interface gets its only implementation. Among several, the user has to choose. */
  private String objectOf(Type type) {
    if (!classes.has(type, AccessFlag.ABSTRACT)) {
      return construct(type);
    }
    List<Type> kinds =
        classes
            .all()
            .filter(one -> classes.isConcrete(one) && classes.isA(one, type.name()))
            .toList();
    String made =
        kinds.size() == 1 && !classes.isA(node, type.name()) ? construct(kinds.getFirst()) : null;
    if (made != null) {
      text.guess("start", "production uses " + kinds.getFirst().simpleName());
    }
    return made;
  }
}
