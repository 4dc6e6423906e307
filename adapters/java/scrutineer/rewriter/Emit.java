package scrutineer.rewriter;

import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassHierarchyResolver;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.TypeKind;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.MethodTypeDesc;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;

/** Has the pieces of bytecode that several rewriters write. */
final class Emit {
  static final ClassDesc HOOKS = ClassDesc.of("scrutineer.hook.Hooks");

  private Emit() {}

  /**
   * Returns a writer of classes. Their stack maps need the superclasses, which it reads from the
   * loader. Libraries name optional classes, so one that is missing counts as a subclass of Object.
   */
  static ClassFile writerFor(ClassLoader loader) {
    return ClassFile.of(
        ClassFile.ClassHierarchyResolverOption.of(
            ClassHierarchyResolver.ofResourceParsing(loader)
                .orElse(
                    absent ->
                        ClassHierarchyResolver.ClassHierarchyInfo.ofClass(ConstantDescs.CD_Object))
                .cached(ConcurrentHashMap::new)));
  }

  static void hook(CodeBuilder code, String name, String descriptor) {
    code.invokestatic(HOOKS, name, MethodTypeDesc.ofDescriptor(descriptor));
  }

  /** Notes that the thread uses data that another thread may change. */
  static void touch(CodeBuilder code) {
    code.iconst_1()
        .putstatic(
            ClassDesc.of("scrutineer.sched.Preemptions"), "hasTouched", ConstantDescs.CD_boolean);
  }

  /** Returns the class that boxes a primitive type, or else the type itself. */
  static ClassDesc boxed(ClassDesc type) {
    return switch (TypeKind.from(type)) {
      case BOOLEAN -> ConstantDescs.CD_Boolean;
      case BYTE -> ConstantDescs.CD_Byte;
      case CHAR -> ConstantDescs.CD_Character;
      case SHORT -> ConstantDescs.CD_Short;
      case INT -> ConstantDescs.CD_Integer;
      case LONG -> ConstantDescs.CD_Long;
      case FLOAT -> ConstantDescs.CD_Float;
      case DOUBLE -> ConstantDescs.CD_Double;
      case VOID -> ConstantDescs.CD_Object;
      case REFERENCE -> type;
    };
  }

  /** Pushes an Object[] with the values of these local variables. */
  static void array(CodeBuilder code, List<ClassDesc> types, int[] slots) {
    code.loadConstant(types.size()).anewarray(ConstantDescs.CD_Object);
    for (int i = 0; i < types.size(); i++) {
      ClassDesc type = types.get(i);
      code.dup().loadConstant(i).loadLocal(TypeKind.from(type), slots[i]);
      if (type.isPrimitive()) {
        code.invokestatic(boxed(type), "valueOf", MethodTypeDesc.of(boxed(type), type));
      }
      code.aastore();
    }
  }
}
