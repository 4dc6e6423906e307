package scrutineer.rewriter;

import java.lang.classfile.ClassModel;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeTransform;
import java.lang.classfile.MethodModel;
import java.lang.classfile.MethodTransform;
import java.lang.classfile.Opcode;
import java.lang.classfile.TypeKind;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.MethodTypeDesc;
import java.lang.reflect.AccessFlag;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import scrutineer.hook.Replacements;
import scrutineer.jvm.Bytecode;
import scrutineer.statics.ProjectStatics;

/** Lets a method begin with a call of the adapter's replacement. */
final class Replacer implements CodeTransform {
  private static final ClassDesc REPLACEMENTS = ClassDesc.of(Replacements.class.getName());
  private static final MethodTypeDesc RUN =
      MethodTypeDesc.ofDescriptor(
          "(ILjava/lang/Object;[Ljava/lang/Object;Ljava/lang/Class;)Ljava/lang/Object;");

  private final MethodModel method;
  private final int index;

  private Replacer(MethodModel method, int index) {
    this.method = method;
    this.index = index;
  }

  static byte[] apply(String className, byte[] bytes) {
    ClassModel model = Project.NONE.writer.parse(bytes);
    ClassTransform transform =
        (type, element) -> {
          if (element instanceof MethodModel method && indexOf(className, method) >= 0) {
            Replacer replacer = new Replacer(method, indexOf(className, method));
            type.transformMethod(method, MethodTransform.transformingCode(replacer));
          } else {
            type.with(element);
          }
        };
    return Project.NONE.writer.transformClass(model, transform);
  }

  /** The latest replacement that matches counts. */
  private static int indexOf(String className, MethodModel method) {
    String name = method.methodName().stringValue();
    boolean isInitialiser = name.equals("<clinit>") || name.equals(ProjectStatics.INITIALISER);
    for (int i = Replacements.ALL.size() - 1; i >= 0 && !isInitialiser; i--) {
      Replacements.Entry entry = Replacements.ALL.get(i);
      boolean isNamed =
          entry.method().equals(name) && !method.flags().has(AccessFlag.BRIDGE)
              || entry.method().equals("*");
      if (isNamed && entry.className().equals(className)) {
        return i;
      }
    }
    return -1;
  }

  @Override
  public void atStart(CodeBuilder code) {
    code.invokestatic(REPLACEMENTS, "applies", MethodTypeDesc.of(ConstantDescs.CD_boolean));
    code.ifThen(this::callReplacement);
  }

  private void callReplacement(CodeBuilder code) {
    List<ClassDesc> types = method.methodTypeSymbol().parameterList();
    int[] slots = new int[types.size()];
    Arrays.setAll(slots, code::parameterSlot);
    if (method.methodName().equalsString("<init>")) {
      constructParent(code);
    }
    code.loadConstant(index);
    if (method.flags().has(AccessFlag.STATIC)) {
      code.aconst_null();
    } else {
      code.aload(0);
    }
    Emit.array(code, types, slots);
    ClassDesc result = method.methodTypeSymbol().returnType();
    TypeKind kind = TypeKind.from(result);
    code.loadConstant(Emit.boxed(result)).invokestatic(REPLACEMENTS, "run", RUN);
    if (kind != TypeKind.VOID && kind != TypeKind.REFERENCE) {
      code.dup().ifThen(Opcode.IFNULL, block -> zeroOf(block, kind.asLoadable()).return_(kind));
      code.checkcast(Emit.boxed(result))
          .invokevirtual(
              Emit.boxed(result), result.displayName() + "Value", MethodTypeDesc.of(result));
    } else if (kind == TypeKind.REFERENCE) {
      code.checkcast(result);
    }
    code.return_(kind);
  }

  /** The JVM demands a constructor of the superclass. This takes the shortest, and passes zeros. */
  private void constructParent(CodeBuilder code) {
    ClassEntry parent = method.parent().orElseThrow().superclass().orElseThrow();
    MethodTypeDesc type =
        Project.NONE
            .writer
            .parse(Bytecode.of(parent.asInternalName().replace('/', '.')))
            .methods()
            .stream()
            .filter(
                one ->
                    one.methodName().equalsString("<init>") && !one.flags().has(AccessFlag.PRIVATE))
            .map(MethodModel::methodTypeSymbol)
            .min(Comparator.comparing(MethodTypeDesc::parameterCount))
            .orElse(ConstantDescs.MTD_void);
    code.aload(0);
    type.parameterList().forEach(one -> zeroOf(code, TypeKind.from(one)));
    code.invokespecial(parent.asSymbol(), "<init>", type);
  }

  private static CodeBuilder zeroOf(CodeBuilder code, TypeKind kind) {
    return switch (kind) {
      case REFERENCE -> code.aconst_null();
      case LONG -> code.lconst_0();
      case FLOAT -> code.fconst_0();
      case DOUBLE -> code.dconst_0();
      default -> code.iconst_0();
    };
  }

  @Override
  public void accept(CodeBuilder code, CodeElement element) {
    code.with(element);
  }
}
