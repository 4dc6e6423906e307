package scrutineer.draft;

import java.lang.classfile.Attributes;
import java.lang.reflect.AccessFlag;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import scrutineer.draft.Classes.Variable;

/** Finds out by the names of its fields and getters whether a class runs an election. */
final class Election {
  private static final String LEADER = "(leader|master|primary|coordinator|leading)";
  private static final int DEPTH_MAX = 2;

  /** A source is a field or a getter. Its path begins at the node, and its code reads it. */
  private record Source(Variable variable, String path, String code, int depth) {}

  final Type type;

  /** This maps the view's role, term and voted_for to their code, as far as they are found. */
  final Map<String, String> view = new LinkedHashMap<>();

  private final Classes classes;
  private final List<Source> sources = new ArrayList<>();
  private final List<Source> used = new ArrayList<>();

  Election(Classes classes, Type type) {
    this.classes = classes;
    this.type = type;
    addFields(type, "", 0);
    // A getter may wait for a lock, which a view must not, so a field goes first.
    classes
        .methods(type)
        .filter(one -> one.methodTypeSymbol().parameterCount() == 0)
        .forEach(
            one ->
                addGetter(
                    one.methodName().toString(), Type.of(one.methodTypeSymbol().returnType())));
    if (!find("role", this::roleIn)) {
      find("role", this::leadersIdIn);
    }
    find("term", Election::termIn);
    find("voted_for", Election::voteIn);
  }

  private void addFields(Type holder, String prefix, int depth) {
    for (Variable field : classes.fields(holder, false).map(Classes::variableOf).toList()) {
      String path = prefix + field.name();
      sources.add(new Source(field, path, "Sim.<Object>field(node, \"" + path + "\")", depth));
      if (depth < DEPTH_MAX && !classes.has(field.type(), AccessFlag.ENUM)) {
        addFields(field.type(), path + ".", depth + 1);
      }
    }
  }

  private void addGetter(String name, Type result) {
    Variable variable = new Variable(name.replaceFirst("^get", ""), result);
    String code = "Sim.<Object>invoke(node, \"" + name + "\")";
    sources.add(new Source(variable, name + "()", code, DEPTH_MAX + 1));
  }

  private boolean find(String member, Function<Source, String> reading) {
    sources.sort((one, other) -> one.depth - other.depth);
    for (Source source : sources) {
      String code = reading.apply(source);
      if (code != null) {
        view.put(member, code.equals(source.code) ? code.replace("<Object>", "") : code);
        return used.add(source);
      }
    }
    return false;
  }

  private String roleIn(Source source) {
    Type content = source.variable.type().content();
    if (content.is("[bB]oolean")) {
      return source.variable.isNamed("(is|am|iAm|has)?" + LEADER + "(ship)?") ? source.code : null;
    } else if (!source.variable.isNamed(".*(role|state|status|mode)")
        && !content.simpleName().contains("Role")) {
      return null;
    } else if (content.is("String")) {
      return classes.mentions(type, "(?i)leader") ? source.code : null;
    }
    boolean isEnum = classes.has(content, AccessFlag.ENUM);
    // A role that is a number may have its constants in a class of their own.
    Stream<Type> others =
        classes.all().filter(one -> one.simpleName().matches(".*(Role|State|Status)s?"));
    return (isEnum ? Stream.of(content) : Stream.concat(Stream.of(type), others))
        .flatMap(one -> classes.fields(one, true))
        .filter(one -> Classes.variableOf(one).isNamed("(state|role|status)?" + LEADER))
        .flatMap(
            one ->
                isEnum
                    ? Stream.of(one.fieldName().toString())
                    : one
                        .findAttribute(Attributes.constantValue())
                        .filter(_ -> content.isWhole())
                        .map(value -> "" + value.constant().constantValue())
                        .stream())
        .map(
            word -> word.equalsIgnoreCase("leader") ? source.code : holds(source, '"' + word + '"'))
        .findFirst()
        .orElse(null);
  }

  private String leadersIdIn(Source source) {
    Type content = source.variable.type().content();
    if (!content.isId() || !source.variable.isNamed("(current)?" + LEADER + "(id|name)?")) {
      return null;
    }
    return holds(source, content.isWhole() ? "String.valueOf(Sim.number(Sim.me()))" : "Sim.me()");
  }

  /** A holder such as AtomicReference prints as its value, so this also sees through one. */
  private static String holds(Source source, String text) {
    return "String.valueOf(" + source.code + ").equals(" + text + ")";
  }

  private static String termIn(Source source) {
    boolean fits = source.variable.isNamed("(current|cur|curr|my)?(term|epoch|ballot|generation)");
    return fits && source.variable.type().content().isWhole() ? source.code : null;
  }

  private static String voteIn(Source source) {
    Type content = source.variable.type().content();
    if (!content.isId() || !source.variable.isNamed("voted?For(id)?")) {
      return null;
    }
    String named = " instanceof Number vote ? Sim.name(vote.longValue()) : null";
    return content.isWhole() ? source.code + named : source.code;
  }

  /** A message has a term and a leader's id too, but it does nothing by itself. */
  boolean isLikely() {
    return (view.containsKey("role") || view.size() > 1) && (isActive() || view.size() > 2);
  }

  private boolean isActive() {
    return classes.mentions(
        type, "java/.*(Thread|Runnable|Executor|Timer).*|start|run|tick|(?i).*elect(ion)?");
  }

  /** The class that acts ranks above the one that only keeps its state, and above its wrappers. */
  int score() {
    int depth = used.stream().mapToInt(Source::depth).min().orElse(0);
    return 2 * view.size() + (view.containsKey("role") ? 2 : 0) + (isActive() ? 3 : 0) - depth;
  }

  /** Many classes may share one object with the role, and then only their names differ. */
  boolean isNamedLikeOne() {
    return type.simpleName().matches(".*(Elect|Node).*");
  }

  String shape() {
    String paths = used.stream().map(Source::path).collect(Collectors.joining(", "));
    return used.isEmpty() ? "no role and no term were found" : "a class with " + paths;
  }

  /** Returns the name that {@code --from} takes. */
  String name() {
    return type.name().replace('$', '.');
  }

  boolean isCalled(String name) {
    return ("." + name()).endsWith("." + name) || Objects.equals(type.name(), name);
  }
}
