package scrutineer.draft;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Collects the lines that start a node, and lays out the adapter around them. */
final class Text {
  private static final String FRAME =
      """
      %s/**
       * Connects the election to Scrutineer, whose docs/adapters.md explains Sim. Scrutineer
       * compiles this file itself, so leave it out of your build.
       */
      final class ScrutineerAdapter {
        public static void main(String[] arguments) {
      %s    Sim.main("%s", ScrutineerAdapter::startNode);
        }

        /** Starts one node, and again after each crash. The nodes are called n1, n2 and so on. */
        private static Sim.View startNode() throws Exception {
      %s  }
      }
      """;

  /** An election in the trial confirms some guesses, and their lines then go. */
  private record Line(String text, boolean isConfirmable) {}

  private final String packageName;
  private final List<Line> lines = new ArrayList<>();
  private final Map<String, String> imports = new TreeMap<>(Map.of("Sim", "scrutineer.sim.Sim"));
  private final Set<String> variables =
      new HashSet<>(List.of("node", "peer", "method", "values", "vote"));

  private int declarations;

  Text(String packageName) {
    this.packageName = packageName;
  }

  void add(String line) {
    lines.add(new Line(line, false));
  }

  /** The lines so far go before Sim.main. */
  void endDeclarations() {
    declarations = lines.size();
  }

  void guess(String topic, String text) {
    add("// guess (" + topic + "): " + text);
  }

  void guessUntilTrial(String topic, String text) {
    lines.add(new Line("// guess (" + topic + "): " + text, true));
  }

  static String fillIn(String what) {
    return "Sim.fillIn(\"" + what + "\")";
  }

  /** Declares a variable, and returns the name that it has got. */
  String declare(Type type, String wanted, String value) {
    String name = wanted;
    for (int i = 2; !variables.add(name); i++) {
      name = wanted + i;
    }
    add(nameOf(type) + " " + name + " = " + value + ";");
    return name;
  }

  /** Returns a type as the source has it, and imports it unless its simple name is taken. */
  String nameOf(Type type) {
    String outer = type.name().replaceAll("[$\\[].*", "");
    String simple = outer.replaceAll(".*[.]", "");
    boolean isFree = imports.computeIfAbsent(simple, _ -> outer).equals(outer);
    String name = (isFree ? simple : outer) + type.name().substring(outer.length());
    String arguments =
        type.arguments().stream().map(this::nameOf).collect(Collectors.joining(", "));
    return name.replace('$', '.') + (arguments.isEmpty() ? "" : "<" + arguments + ">");
  }

  String nameOf(Class<?> type) {
    return nameOf(new Type(type.getName(), List.of()));
  }

  /** Returns the adapter, which takes its name from this class. */
  Drafter.Draft draft(String heading, Type type) {
    String title =
        type.simpleName().replaceAll("(?<=[a-z])(?=[A-Z])", "-").toLowerCase(Locale.ROOT);
    return new Drafter.Draft(whole(heading, title, false), whole(heading, title, true));
  }

  String whole(String heading, String name, boolean isConfirmed) {
    String imported =
        imports.values().stream()
            .filter(
                one ->
                    !List.of("", "java.lang", packageName)
                        .contains(new Type(one, List.of()).packageName()))
            .sorted()
            .map(one -> "import " + one + ";\n")
            .collect(Collectors.joining());
    String first = joined(lines.subList(0, declarations), isConfirmed);
    String body = joined(lines.subList(declarations, lines.size()), isConfirmed);
    String declaration = packageName.isEmpty() ? "" : "package " + packageName + ";\n\n";
    return FRAME.formatted(heading + declaration + imported + "\n", first, name, body);
  }

  private static String joined(List<Line> lines, boolean isConfirmed) {
    return lines.stream()
        .filter(one -> !(isConfirmed && one.isConfirmable))
        .map(one -> one.text.isEmpty() ? "\n" : one.text.indent(4))
        .collect(Collectors.joining());
  }
}
