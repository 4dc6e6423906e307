package scrutineer.draft;

import java.lang.classfile.Signature;
import java.lang.constant.ClassDesc;
import java.util.List;

/** A type has a binary name such as {@code a.B$C} or {@code int[]}, and its type arguments. */
record Type(String name, List<Type> arguments) {
  static Type of(ClassDesc type) {
    String prefix = type.isClassOrInterface() ? type.packageName() : "";
    String name = type.isArray() ? of(type.componentType()).name + "[]" : type.displayName();
    return new Type(prefix.isEmpty() ? name : prefix + "." + name, List.of());
  }

  /** An adapter cannot name a type variable, so a type that has one becomes raw. */
  static Type of(ClassDesc erased, Signature signature) {
    if (!(signature instanceof Signature.ClassTypeSig generic)) {
      return of(erased);
    }
    List<Type> arguments = generic.typeArgs().stream().map(Type::boundOf).toList();
    return arguments.contains(null) ? of(erased) : new Type(of(erased).name, arguments);
  }

  private static Type boundOf(Signature.TypeArg argument) {
    return argument instanceof Signature.TypeArg.Bounded bounded
            && bounded.boundType() instanceof Signature.ClassTypeSig bound
        ? of(bound.classDesc(), bound)
        : null;
  }

  String simpleName() {
    return name.replaceAll(".*[.$]", "");
  }

  String packageName() {
    return name.substring(0, Math.max(0, name.lastIndexOf('.')));
  }

  /** Tells whether this is one of the JDK's types that the pattern names. */
  boolean is(String pattern) {
    return (name.startsWith("java.") || !name.contains(".")) && simpleName().matches(pattern);
  }

  boolean isWhole() {
    return is("int|long|Integer|Long");
  }

  boolean isId() {
    return isWhole() || is("String");
  }

  /** Returns the type of the value that a view sees in a field of this type. */
  Type content() {
    if (is("Atomic(Integer|Long|Boolean)")) {
      return new Type("java.lang." + simpleName().substring("Atomic".length()), List.of());
    }
    return is("AtomicReference|Optional") && !arguments.isEmpty() ? arguments.getFirst() : this;
  }
}
