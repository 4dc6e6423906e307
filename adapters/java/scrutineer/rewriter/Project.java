package scrutineer.rewriter;

import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeElement;
import java.lang.classfile.FieldModel;
import java.lang.classfile.MethodModel;
import java.lang.classfile.constantpool.NameAndTypeEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.lang.classfile.instruction.LineNumber;
import java.lang.reflect.AccessFlag;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import scrutineer.json.Json;
import scrutineer.program.Place;

/** Knows the user's own classes: which ones a start initialises, and the lines that they have. */
public final class Project {
  /** A library is rewritten one class at a time, so it has no project. */
  static final Project NONE = new Project(List.of(), Map.of(), ClassLoader.getSystemClassLoader());

  /** The compiler writes these methods, so they are nobody's code. */
  private static final Set<String> OF_ENUMS = Set.of("values", "valueOf", "<init>", "<clinit>");

  final ClassFile writer;

  private final Map<String, ClassModel> classes = new TreeMap<>();
  private final List<String> restarted = new ArrayList<>();
  private final List<Map<String, Object>> files = new ArrayList<>();
  private final Map<String, Integer> blocks = new HashMap<>();
  private final boolean triesLocks;

  /** Coverage counts the sources of that map, which leads from their names to their paths. */
  public Project(
      Collection<ClassModel> models, Map<String, String> covered, ClassLoader classPath) {
    writer = Emit.writerFor(classPath);
    models.forEach(one -> classes.put(one.thisClass().asInternalName(), one));
    triesLocks = models.stream().anyMatch(Project::namesTryLock);
    Map<String, List<ClassModel>> bySource = new TreeMap<>();
    classes.forEach(
        (name, model) -> {
          if (isRestarted(model)) {
            restarted.add(name);
          }
          if (covered.containsKey(sourceOf(model)) && !ClassRewriter.isGenerated(model)) {
            bySource.computeIfAbsent(sourceOf(model), unknown -> new ArrayList<>()).add(model);
          }
        });
    bySource.forEach(
        (source, inFile) -> {
          List<Object> list = new ArrayList<>();
          inFile.forEach(
              model -> model.methods().forEach(method -> addBlocks(model, method, list)));
          files.add(Json.object("name", source, "path", covered.get(source), "blocks", list));
        });
  }

  /** Returns a name such as {@code com/acme/Node.java}. */
  public static String sourceOf(ClassModel model) {
    String name = model.thisClass().asInternalName();
    return name.substring(0, name.lastIndexOf('/') + 1) + fileOf(model);
  }

  static String fileOf(ClassModel model) {
    return model
        .findAttribute(Attributes.sourceFile())
        .map(one -> one.sourceFile().stringValue())
        .orElse("?");
  }

  private static boolean isRestarted(ClassModel model) {
    for (AccessFlag flag : List.of(AccessFlag.ENUM, AccessFlag.INTERFACE, AccessFlag.SYNTHETIC)) {
      if (model.flags().has(flag)) {
        return false;
      }
    }
    return ClassRewriter.hasStaticState(model) && !ClassRewriter.isGenerated(model);
  }

  private void addBlocks(ClassModel model, MethodModel method, List<Object> list) {
    String name = method.methodName().stringValue();
    boolean runsOnce = name.equals("<clinit>") && !isRestarted(model);
    boolean isImplied =
        model.flags().has(AccessFlag.ENUM) && OF_ENUMS.contains(name)
            || method.flags().has(AccessFlag.SYNTHETIC) && !name.startsWith("lambda$")
            || isOfRecord(model, method);
    if (runsOnce || isImplied || method.code().isEmpty()) {
      return;
    }
    String function = Place.functionName(model.thisClass().asSymbol().displayName(), name);
    int entry = list.size();
    for (CodeElement element : method.code().get()) {
      if (element instanceof LineNumber number
          && blocks.putIfAbsent(keyOf(model, method, number.line()), blocks.size()) == null) {
        int line = number.line();
        list.add(
            Json.object(
                "line",
                line,
                "end_line",
                line,
                "lines",
                List.of(line),
                "function",
                function,
                "entry",
                entry));
      }
    }
  }

  private static boolean isOfRecord(ClassModel model, MethodModel method) {
    String name = method.methodName().stringValue();
    return model.findAttribute(Attributes.record()).isPresent()
        && (Set.of("<init>", "toString", "hashCode", "equals").contains(name)
            || model.fields().stream().anyMatch(field -> field.fieldName().equalsString(name)));
  }

  private static String keyOf(ClassModel model, MethodModel method, int line) {
    return model.thisClass().asInternalName()
        + "."
        + method.methodName()
        + method.methodType()
        + line;
  }

  public List<String> restartedClasses() {
    return restarted.stream().map(name -> name.replace('/', '.')).toList();
  }

  public List<Map<String, Object>> coveredFiles() {
    return files;
  }

  boolean has(ClassModel model) {
    return classes.containsKey(model.thisClass().asInternalName());
  }

  /** Only tryLock can tell that a thread has not yet freed its lock. */
  boolean triesLocks(ClassModel model) {
    return triesLocks || namesTryLock(model);
  }

  private static boolean namesTryLock(ClassModel model) {
    for (PoolEntry entry : model.constantPool()) {
      if (entry instanceof NameAndTypeEntry member && member.name().equalsString("tryLock")) {
        return true;
      }
    }
    return false;
  }

  /** Returns -1 if the line is not counted. */
  int blockOf(ClassModel model, MethodModel method, int line) {
    return blocks.isEmpty() ? -1 : blocks.getOrDefault(keyOf(model, method, line), -1);
  }

  /** Returns -1 if the class is initialised only once. */
  int numberOf(ClassModel model) {
    return restarted.indexOf(model.thisClass().asInternalName());
  }

  /** Finds a field in the class that is being rewritten, or in the project. Returns null if not. */
  FieldModel fieldOf(ClassModel user, String owner, String name) {
    ClassModel model = user.thisClass().name().equalsString(owner) ? user : classes.get(owner);
    if (model == null) {
      return null;
    }
    for (FieldModel field : model.fields()) {
      if (field.fieldName().equalsString(name)) {
        return field;
      }
    }
    return model
        .superclass()
        .map(parent -> fieldOf(user, parent.asInternalName(), name))
        .orElse(null);
  }
}
