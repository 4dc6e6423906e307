package scrutineer.draft;

import java.lang.classfile.MethodModel;
import java.lang.reflect.AccessFlag;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import scrutineer.draft.Classes.Variable;

/** Guesses how the interfaces that an election takes lead to its peers. */
final class Network {
  private final Classes classes;
  private final Type node;
  private final Text text;
  private boolean isUsed;

  Network(Classes classes, Type node, Text text) {
    this.classes = classes;
    this.node = node;
    this.text = text;
  }

  /** Returns a node's id in this type. The code {@code name} gives its name. */
  static String idOf(Type type, String name) {
    return type.is("String")
        ? name
        : (type.is("Long") ? "(long) " : "") + "Sim.number(" + name + ")";
  }

  boolean isPeer(Type type) {
    return classes.has(type, AccessFlag.INTERFACE) && classes.isA(node, type.name());
  }

  /** Returns the code of the node whose name is in the variable {@code peer}. */
  String remote(Type type) {
    isUsed = true;
    return "Sim.remote(" + text.nameOf(new Type(type.name(), List.of())) + ".class, peer)";
  }

  /** Returns null unless each method takes a peer's id and a message that the node handles. */
  String transport(Type type) {
    if (!classes.has(type, AccessFlag.INTERFACE)) {
      return null;
    }
    List<String> cases = new ArrayList<>();
    Set<String> names = new LinkedHashSet<>();
    for (MethodModel method : classes.methods(type).toList()) {
      String delivery = delivery(method);
      if (delivery == null || !names.add(method.methodName().toString())) {
        return null;
      }
      cases.add("case \"" + method.methodName() + "\" -> " + delivery);
    }
    if (cases.isEmpty()) {
      return null;
    }
    isUsed = true;
    cases.add("default -> throw new UnsupportedOperationException(method);");
    text.guess(
        "network", type.simpleName() + " hands each message to the peer's method that takes it");
    String name = text.nameOf(new Type(type.name(), List.of()));
    return "Sim.proxy("
        + name
        + ".class, (method, values) -> switch (method) {\n"
        + String.join("\n", cases).indent(2)
        + "})";
  }

  private String delivery(MethodModel method) {
    List<Variable> parameters = Classes.parametersOf(method);
    if (parameters.size() != 2
        || !parameters.getFirst().type().isId()
        || parameters.getLast().type().name().matches("java[.].*|[a-z]+")) {
      return null;
    }
    Type id = parameters.getFirst().type();
    Type message = parameters.getLast().type();
    List<MethodModel> handlers =
        classes
            .methods(node)
            .filter(one -> takes(one, List.of(message)) || takes(one, List.of(id, message)))
            .toList();
    if (handlers.size() != 1) {
      return null;
    }
    MethodModel handler = handlers.getFirst();
    String sender = takes(handler, List.of(message)) ? "" : idOf(id, "Sim.me()") + ", ";
    String peer =
        id.isWhole() ? "Sim.name(((Number) values[0]).longValue())" : "(String) values[0]";
    String words =
        "("
            + peer
            + ", Sim.invocation(\""
            + handler.methodName()
            + "\", "
            + sender
            + "values[1]));";
    Type result = Type.of(method.methodTypeSymbol().returnType());
    if (result.is("void")) {
      return "{\n  Sim.send" + words + "\n  yield null;\n}";
    }
    return (result.is(".*Future|CompletionStage") ? "Sim.callAsync" : "Sim.call") + words;
  }

  private static boolean takes(MethodModel method, List<Type> types) {
    return Classes.parametersOf(method).stream().map(Variable::type).toList().equals(types);
  }

  /** Writes how the node takes its peers' messages, or else how the user can arrange that. */
  void listen() {
    if (isUsed) {
      text.guessUntilTrial("network", "the peers call the methods of this object");
      text.add("Sim.register(node);");
    } else if (classes.all().anyMatch(one -> classes.mentions(one, "io/grpc/.*"))) {
      text.add("// Unary gRPC needs no transport here. The hosts are n1, n2 and so on.");
      text.guessUntilTrial("network", "the node starts its own gRPC server");
    } else {
      text.guessUntilTrial("network", "nothing here connects the nodes yet");
      advise(text);
    }
  }

  static void advise(Text text) {
    text.add(
        """
        // Sim.remote(Peer.class, "n2") calls the object that n2 has given to Sim.register.
        // Sim.send and Sim.call reach a peer's Sim.onMessage. Sim.replace, before Sim.main, swaps
        // a method that opens a socket. Unary gRPC needs none of these, with hosts such as n1.\
        """);
  }
}
