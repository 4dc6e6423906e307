package scrutineer.rewriter;

import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeModel;
import java.lang.classfile.CodeTransform;
import java.lang.classfile.Label;
import java.lang.classfile.MethodModel;
import java.lang.classfile.MethodTransform;
import java.lang.classfile.instruction.LineNumber;
import java.lang.classfile.instruction.ReturnInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import scrutineer.hook.Instances;
import scrutineer.hook.Work;

/** Lets the methods that the adapter watches call {@link Work} or {@link Instances}. */
final class Marker implements CodeTransform {
  private final String className;
  private final String method;
  private final boolean isWork;
  private final int firstLine;
  private Label body;

  private Marker(String className, MethodModel model) {
    this.className = className;
    method = model.methodName().stringValue();
    isWork = !method.equals("<init>");
    firstLine =
        model.code().stream()
            .flatMap(CodeModel::elementStream)
            .mapToInt(one -> one instanceof LineNumber number ? number.line() : 0)
            .filter(line -> line > 0)
            .findFirst()
            .orElse(0);
  }

  static byte[] apply(String className, byte[] bytes) {
    ClassTransform transform =
        (type, element) -> {
          if (element instanceof MethodModel one
              && (one.methodName().equalsString("<init>")
                  ? Instances.NAMES.contains(className)
                  : Work.NAMES.contains(className + "." + one.methodName().stringValue()))) {
            Marker marker = new Marker(className, one);
            type.transformMethod(one, MethodTransform.transformingCode(marker));
          } else {
            type.with(element);
          }
        };
    return Project.NONE.writer.transformClass(Project.NONE.writer.parse(bytes), transform);
  }

  private static void call(CodeBuilder code, Class<?> owner, String name, String type) {
    code.invokestatic(ClassDesc.of(owner.getName()), name, MethodTypeDesc.ofDescriptor(type));
  }

  @Override
  public void atStart(CodeBuilder code) {
    if (isWork) {
      code.lineNumber(firstLine);
      call(code.loadConstant(method), Work.class, "enter", "(Ljava/lang/String;)V");
      body = code.newBoundLabel();
    }
  }

  @Override
  public void accept(CodeBuilder code, CodeElement element) {
    if (element instanceof ReturnInstruction && isWork) {
      call(code, Work.class, "leave", "()V");
    } else if (element instanceof ReturnInstruction) {
      code.aload(0).loadConstant(className);
      call(code, Instances.class, "note", "(Ljava/lang/Object;Ljava/lang/String;)V");
    }
    code.with(element);
  }

  @Override
  public void atEnd(CodeBuilder code) {
    if (isWork) {
      Label handler = code.newBoundLabel();
      call(code, Work.class, "leave", "()V");
      code.athrow().exceptionCatchAll(body, handler, handler);
    }
  }
}
