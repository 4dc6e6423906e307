package scrutineer.rewriter;

import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeTransform;
import java.lang.classfile.FieldModel;
import java.lang.classfile.Instruction;
import java.lang.classfile.Label;
import java.lang.classfile.MethodModel;
import java.lang.classfile.Opcode;
import java.lang.classfile.instruction.ArrayLoadInstruction;
import java.lang.classfile.instruction.ArrayStoreInstruction;
import java.lang.classfile.instruction.BranchInstruction;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.LineNumber;
import java.lang.classfile.instruction.MonitorInstruction;
import java.lang.classfile.instruction.ReturnInstruction;
import java.lang.reflect.AccessFlag;
import java.util.List;

/** Rewrites the code of one method: its monitors, static fields, writes, loops and lines. */
final class CodeRewriter implements CodeTransform {
  private static final String ENTER = "(Ljava/lang/Object;Ljava/lang/String;)V";
  private static final String EXIT = "(Ljava/lang/Object;)V";

  private final ClassModel model;
  private final MethodModel method;
  private final Project project;
  private final boolean isLean;
  private final boolean isConstructor;
  private final boolean isSynchronized;

  /** This is an initialiser that runs only once. */
  private final boolean isAnnounced;

  private final LoopKinds loops = new LoopKinds();
  private Label body;
  private int line;

  CodeRewriter(ClassModel model, MethodModel method, Project project, boolean isLean) {
    this.model = model;
    this.method = method;
    this.project = project;
    this.isLean = isLean;
    isConstructor = method.methodName().equalsString("<init>");
    isSynchronized = method.flags().has(AccessFlag.SYNCHRONIZED);
    isAnnounced = method.methodName().equalsString("<clinit>") && project.numberOf(model) < 0;
  }

  static void announce(CodeBuilder code, ClassModel model, String hook) {
    Emit.hook(code.loadConstant(model.thisClass().asSymbol()), hook, "(Ljava/lang/Class;)V");
  }

  private String site() {
    return Project.fileOf(model) + ":" + line;
  }

  private CodeBuilder loadMonitor(CodeBuilder code) {
    boolean isStatic = method.flags().has(AccessFlag.STATIC);
    return isStatic ? code.loadConstant(model.thisClass().asSymbol()) : code.aload(0);
  }

  private void use(CodeBuilder code, ClassModel type) {
    if (project.numberOf(type) >= 0) {
      Emit.hook(code.loadConstant(project.numberOf(type)), "use", "(I)V");
    }
  }

  @Override
  public void atStart(CodeBuilder code) {
    for (CodeElement element : method.code().orElseThrow()) {
      if (element instanceof LineNumber first) {
        line = first.line();
        code.lineNumber(line);
        break;
      }
    }
    if (isConstructor || method.flags().has(AccessFlag.STATIC)) {
      use(code, model);
    }
    if (isLean) {
      Emit.touch(code);
    }
    if (isAnnounced) {
      announce(code, model, "beginInitialiser");
    } else if (isSynchronized) {
      Emit.hook(loadMonitor(code).loadConstant(site()), "enter", ENTER);
    }
    body = code.newBoundLabel();
  }

  private void leave(CodeBuilder code) {
    if (isAnnounced) {
      announce(code, model, "endInitialiser");
    } else if (isSynchronized) {
      Emit.hook(loadMonitor(code), "exit", EXIT);
    }
  }

  @Override
  public void atEnd(CodeBuilder code) {
    if (isAnnounced || isSynchronized) {
      Label handler = code.newBoundLabel();
      leave(code);
      code.athrow().exceptionCatchAll(body, handler, handler);
    }
  }

  @Override
  public void accept(CodeBuilder code, CodeElement element) {
    switch (element) {
      case LineNumber number -> beginLine(code.with(element), number.line());
      case BranchInstruction branch -> {
        endRound(code, loops.bodyFrom(branch.target()));
        code.with(element);
      }
      case MonitorInstruction monitor -> {
        if (monitor.opcode() == Opcode.MONITORENTER) {
          Emit.hook(code.loadConstant(site()), "enter", ENTER);
        } else {
          Emit.hook(code, "exit", EXIT);
        }
      }
      case ReturnInstruction _ -> {
        leave(code);
        code.with(element);
      }
      case ArrayLoadInstruction _, ArrayStoreInstruction _ -> {
        if (!isLean && !isAnnounced) {
          Emit.touch(code);
        }
        code.with(element);
      }
      case FieldInstruction access -> access(code, access);
      case InvokeInstruction call -> {
        if (call.name().equalsString("unlock") && project.triesLocks(model)) {
          CallRewriter.offerPreemption(code, site());
        }
        CallRewriter.rewrite(code, call, site(), isLean, project.has(model));
      }
      case InvokeDynamicInstruction lambda -> CallRewriter.rewrite(code, lambda);
      default -> code.with(element);
    }
    loops.pass(element);
  }

  /** The round is null if the jump closes no loop. */
  private void endRound(CodeBuilder code, List<Instruction> round) {
    if (round == null || isLean) {
      return;
    } else if (project.has(model)) {
      Emit.hook(code, LoopKinds.isPassive(round, this::isPlain) ? "passiveLoop" : "loop", "()V");
    } else if (!LoopKinds.counts(round)) {
      Emit.hook(code, "libraryLoop", "()V");
    }
  }

  private FieldModel fieldOf(FieldInstruction access) {
    return project.fieldOf(model, access.owner().asInternalName(), access.name().stringValue());
  }

  private boolean isPlain(FieldInstruction access) {
    return fieldOf(access) instanceof FieldModel field && !field.flags().has(AccessFlag.VOLATILE);
  }

  private void beginLine(CodeBuilder code, int number) {
    line = number;
    int block = isLean ? -1 : project.blockOf(model, method, line);
    if (block >= 0) {
      Emit.hook(code.loadConstant(block), "ran", "(I)V");
    }
  }

  private void access(CodeBuilder code, FieldInstruction access) {
    Opcode opcode = access.opcode();
    FieldModel field = fieldOf(access);
    if (field != null && field.flags().has(AccessFlag.STATIC)) {
      use(code, field.parent().orElseThrow());
    }
    boolean isWrite =
        opcode == Opcode.PUTSTATIC && !isAnnounced || opcode == Opcode.PUTFIELD && !isConstructor;
    boolean isRead = opcode == Opcode.GETFIELD || opcode == Opcode.GETSTATIC;
    if ((isWrite || isRead && project.has(model))
        && field != null
        && field.flags().has(AccessFlag.VOLATILE)) {
      CallRewriter.offerPreemption(code, site());
    }
    if (!isLean
        && (field == null || !field.flags().has(AccessFlag.FINAL))
        && !(isConstructor && opcode == Opcode.PUTFIELD)) {
      Emit.touch(code);
    }
    code.with(access);
    if (isWrite && !isLean) {
      Emit.hook(code, "wrote", "()V");
    }
  }
}
