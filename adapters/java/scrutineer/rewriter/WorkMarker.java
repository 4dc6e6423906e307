package scrutineer.rewriter;

import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeTransform;
import java.lang.classfile.MethodModel;
import java.lang.classfile.MethodTransform;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import scrutineer.hook.Work;

/** Lets a method of the leader's work begin with a call of {@link Work#enter}. */
record WorkMarker(String method) implements CodeTransform {
  static byte[] apply(String className, byte[] bytes) {
    ClassTransform transform =
        (type, element) -> {
          if (element instanceof MethodModel one
              && Work.NAMES.contains(className + "." + one.methodName().stringValue())) {
            WorkMarker marker = new WorkMarker(one.methodName().stringValue());
            type.transformMethod(one, MethodTransform.transformingCode(marker));
          } else {
            type.with(element);
          }
        };
    return Project.NONE.writer.transformClass(Project.NONE.writer.parse(bytes), transform);
  }

  @Override
  public void atStart(CodeBuilder code) {
    code.loadConstant(method)
        .invokestatic(
            ClassDesc.of(Work.class.getName()),
            "enter",
            MethodTypeDesc.ofDescriptor("(Ljava/lang/String;)V"));
  }

  @Override
  public void accept(CodeBuilder code, CodeElement element) {
    code.with(element);
  }
}
