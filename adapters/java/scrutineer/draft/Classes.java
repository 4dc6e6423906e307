package scrutineer.draft;

import java.lang.classfile.AttributedElement;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassModel;
import java.lang.classfile.FieldModel;
import java.lang.classfile.MethodModel;
import java.lang.classfile.Signature;
import java.lang.classfile.TypeKind;
import java.lang.classfile.attribute.LocalVariableInfo;
import java.lang.classfile.constantpool.Utf8Entry;
import java.lang.constant.ClassDesc;
import java.lang.reflect.AccessFlag;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/** Answers questions about the project's class files. It loads none, so no user's code runs. */
final class Classes {
  /** This is a field or a parameter. */
  record Variable(String name, Type type) {
    boolean isNamed(String pattern) {
      return name.replace("_", "").matches("(?i)" + pattern);
    }
  }

  private final Map<String, ClassModel> models = new TreeMap<>();

  Classes(List<ClassModel> all) {
    all.forEach(one -> models.putIfAbsent(Type.of(one.thisClass().asSymbol()).name(), one));
  }

  Stream<Type> all() {
    return models.keySet().stream().map(name -> new Type(name, List.of()));
  }

  boolean has(Type type, AccessFlag flag) {
    return models.containsKey(type.name()) && models.get(type.name()).flags().has(flag);
  }

  /** Returns the class and those of its superclasses that belong to the project. */
  private Stream<ClassModel> lineage(Type type) {
    return Stream.iterate(
        models.get(type.name()),
        one -> one != null,
        one -> one.superclass().map(up -> models.get(Type.of(up.asSymbol()).name())).orElse(null));
  }

  boolean isA(Type type, String ancestor) {
    return type.name().equals(ancestor)
        || lineage(type)
            .limit(1)
            .flatMap(one -> Stream.concat(one.superclass().stream(), one.interfaces().stream()))
            .anyMatch(up -> isA(Type.of(up.asSymbol()), ancestor));
  }

  /** Tells whether {@code new} can make one without an outer object. */
  boolean isConcrete(Type type) {
    return models.containsKey(type.name())
        && !has(type, AccessFlag.ABSTRACT)
        && !has(type, AccessFlag.ENUM)
        && !type.name().matches(".*[$]\\d.*")
        && fields(type, false).noneMatch(one -> one.fieldName().equalsString("this$0"));
  }

  /** Tells whether any name or text in the class file has a match of the pattern. */
  boolean mentions(Type type, String pattern) {
    return lineage(type)
        .flatMap(one -> StreamSupport.stream(one.constantPool().spliterator(), false))
        .anyMatch(one -> one instanceof Utf8Entry text && text.toString().matches(pattern));
  }

  /** Tells whether the class file names a class whose name, with slashes, matches the pattern. */
  boolean namesType(Type type, String pattern) {
    return mentions(type, "(.*[(;)<\\[]L|L)?(" + pattern + ")(;.*)?");
  }

  /** Returns the methods with code that the class itself has, also private and static ones. */
  Stream<MethodModel> declaredMethods(Type type) {
    return lineage(type)
        .limit(1)
        .flatMap(one -> one.methods().stream())
        .filter(one -> one.code().isPresent());
  }

  boolean hasCode(Type type, String method) {
    return declaredMethods(type).anyMatch(one -> one.methodName().equalsString(method));
  }

  static boolean hasAnnotation(AttributedElement element, String pattern) {
    return element.findAttribute(Attributes.runtimeVisibleAnnotations()).stream()
        .flatMap(all -> all.annotations().stream())
        .anyMatch(one -> one.className().toString().matches(pattern));
  }

  String sourceOf(Type type) {
    return models
        .get(type.name())
        .findAttribute(Attributes.sourceFile())
        .map(one -> one.sourceFile().stringValue())
        .orElse(type.simpleName() + ".class");
  }

  Stream<FieldModel> fields(Type type, boolean areStatic) {
    return lineage(type)
        .flatMap(one -> one.fields().stream())
        .filter(one -> one.flags().has(AccessFlag.STATIC) == areStatic);
  }

  static Variable variableOf(FieldModel field) {
    Signature signature =
        field.findAttribute(Attributes.signature()).map(one -> one.asTypeSignature()).orElse(null);
    return new Variable(field.fieldName().toString(), Type.of(field.fieldTypeSymbol(), signature));
  }

  /** Returns the methods of an object that are not private, with the inherited ones. */
  Stream<MethodModel> methods(Type type) {
    return lineage(type)
        .flatMap(one -> one.methods().stream())
        .filter(one -> isOpen(one) && !one.flags().has(AccessFlag.STATIC))
        .filter(one -> !one.methodName().equalsString("<init>"));
  }

  /** Returns the name of a static method, such as getInstance, that returns the class's object. */
  Optional<String> accessorOf(Type type) {
    return lineage(type)
        .limit(1)
        .flatMap(one -> one.methods().stream())
        .filter(one -> one.flags().has(AccessFlag.PUBLIC) && one.flags().has(AccessFlag.STATIC))
        .filter(one -> one.methodType().equalsString("()L" + type.name().replace('.', '/') + ";"))
        .map(one -> one.methodName().toString())
        .findFirst();
  }

  /** Returns the constructors that are not private, the one with the fewest parameters first. */
  List<MethodModel> constructors(Type type) {
    return lineage(type)
        .limit(1)
        .flatMap(one -> one.methods().stream())
        .filter(one -> isOpen(one) && one.methodName().equalsString("<init>"))
        .sorted(Comparator.comparing(one -> one.methodTypeSymbol().parameterCount()))
        .toList();
  }

  private static boolean isOpen(MethodModel method) {
    return !method.flags().has(AccessFlag.PRIVATE) && !method.flags().has(AccessFlag.SYNTHETIC);
  }

  static List<Variable> parametersOf(MethodModel method) {
    List<ClassDesc> erased = method.methodTypeSymbol().parameterList();
    Optional<List<Signature>> generic =
        method
            .findAttribute(Attributes.signature())
            .map(one -> one.asMethodSignature().arguments())
            .filter(all -> all.size() == erased.size());
    List<LocalVariableInfo> locals =
        method
            .findAttribute(Attributes.code())
            .flatMap(code -> code.findAttribute(Attributes.localVariableTable()))
            .map(table -> table.localVariables())
            .orElse(List.of());
    List<Variable> all = new ArrayList<>();
    int slot = 1;
    for (int i = 0; i < erased.size(); slot += TypeKind.from(erased.get(i++)).slotSize()) {
      String name = "argument" + (i + 1);
      for (LocalVariableInfo local : locals) {
        name = local.slot() == slot && local.startPc() == 0 ? local.name().toString() : name;
      }
      Signature signature = generic.isPresent() ? generic.get().get(i) : null;
      all.add(new Variable(name, Type.of(erased.get(i), signature)));
    }
    return all;
  }
}
