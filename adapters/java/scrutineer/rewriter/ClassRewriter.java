package scrutineer.rewriter;

import java.lang.classfile.AccessFlags;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassBuilder;
import java.lang.classfile.ClassElement;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassFileVersion;
import java.lang.classfile.ClassModel;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeModel;
import java.lang.classfile.FieldModel;
import java.lang.classfile.MethodModel;
import java.lang.constant.ConstantDescs;
import java.lang.reflect.AccessFlag;
import scrutineer.statics.ProjectStatics;

/** Rewrites one class of the project or of a library, so that it runs on the scheduler. */
public final class ClassRewriter implements ClassTransform {
  private final ClassModel model;
  private final Project project;
  private final boolean isRestarted;

  /** The class gets only what changes its meaning, and nothing for traces or coverage. */
  private final boolean isLean;

  private boolean hasInitialiser;

  private ClassRewriter(ClassModel model, Project project, boolean isLean) {
    this.model = model;
    this.project = project;
    this.isLean = isLean;
    isRestarted = project.numberOf(model) >= 0;
  }

  static byte[] rewriteLibrary(byte[] original) {
    return rewrite(original, Project.NONE);
  }

  public static byte[] rewrite(byte[] original, Project project) {
    ClassFile files = project.writer;
    ClassModel model = files.parse(original);
    if (isGenerated(model)) {
      return original;
    }
    try {
      return files.transformClass(model, new ClassRewriter(model, project, false));
    } catch (IllegalArgumentException tooLong) { // A method may have only 64 KiB.
      return files.transformClass(model, new ClassRewriter(model, project, true));
    }
  }

  /** The code of protobuf's and gRPC's compilers has only constants and caches of its own. */
  static boolean isGenerated(ClassModel model) {
    return model
            .superclass()
            .filter(one -> one.asInternalName().startsWith("com/google/protobuf/"))
            .isPresent()
        || model.fields().stream()
            .anyMatch(
                field ->
                    field
                            .fieldType()
                            .equalsString("Lcom/google/protobuf/Descriptors$FileDescriptor;")
                        || field.fieldType().equalsString("Lio/grpc/ServiceDescriptor;")
                            && field.flags().has(AccessFlag.STATIC));
  }

  private static boolean isVariable(FieldModel field) {
    boolean isConstant =
        field.flags().has(AccessFlag.FINAL)
            && field.findAttribute(Attributes.constantValue()).isPresent();
    return field.flags().has(AccessFlag.STATIC) && !isConstant;
  }

  static boolean hasStaticState(ClassModel model) {
    return model.fields().stream().anyMatch(ClassRewriter::isVariable)
        || model.methods().stream().anyMatch(one -> one.methodName().equalsString("<clinit>"));
  }

  @Override
  public void accept(ClassBuilder type, ClassElement element) {
    if (element instanceof FieldModel field && isRestarted && isVariable(field)) {
      int flags = field.flags().flagsMask() & ~ClassFile.ACC_FINAL;
      type.transformField(
          field,
          (builder, part) -> {
            if (part instanceof AccessFlags) {
              builder.withFlags(flags);
            } else {
              builder.with(part);
            }
          });
    } else if (element instanceof MethodModel method && method.code().isPresent()) {
      rewrite(type, method);
    } else if (element instanceof ClassFileVersion old
        && old.majorVersion() < ClassFile.JAVA_5_VERSION) {
      type.withVersion(ClassFile.JAVA_5_VERSION, 0); // Older code cannot name its own class.
    } else {
      type.with(element);
    }
  }

  private void rewrite(ClassBuilder type, MethodModel method) {
    String name = method.methodName().stringValue();
    boolean isInitialiser = name.equals("<clinit>");
    hasInitialiser |= isInitialiser;
    type.withMethod(
        isInitialiser && isRestarted ? ProjectStatics.INITIALISER : name,
        method.methodTypeSymbol(),
        method.flags().flagsMask() & ~ClassFile.ACC_SYNCHRONIZED,
        builder ->
            method.forEach(
                part -> {
                  if (part instanceof CodeModel code) {
                    builder.transformCode(code, new CodeRewriter(model, method, project, isLean));
                  } else if (!(part instanceof AccessFlags)) {
                    builder.with(part);
                  }
                }));
  }

  /** A class whose static fields begin as zeros has no initialiser that could announce them. */
  @Override
  public void atEnd(ClassBuilder type) {
    if (!hasInitialiser && !isRestarted && hasStaticState(model)) {
      type.withMethodBody(
          "<clinit>",
          ConstantDescs.MTD_void,
          ClassFile.ACC_STATIC,
          code -> {
            CodeRewriter.announce(code, model, "beginInitialiser");
            CodeRewriter.announce(code, model, "endInitialiser");
            code.return_();
          });
    }
  }
}
