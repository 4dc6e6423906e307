package scrutineer.state;

import java.lang.StackWalker.StackFrame;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeElement;
import java.lang.classfile.Instruction;
import java.lang.classfile.MethodModel;
import java.lang.classfile.Opcode;
import java.lang.classfile.TypeKind;
import java.lang.classfile.attribute.CodeAttribute;
import java.lang.classfile.instruction.BranchInstruction;
import java.lang.classfile.instruction.ExceptionCatch;
import java.lang.classfile.instruction.IncrementInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.LoadInstruction;
import java.lang.classfile.instruction.LookupSwitchInstruction;
import java.lang.classfile.instruction.ReturnInstruction;
import java.lang.classfile.instruction.StoreInstruction;
import java.lang.classfile.instruction.SwitchCase;
import java.lang.classfile.instruction.TableSwitchInstruction;
import java.lang.classfile.instruction.ThrowInstruction;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import scrutineer.jvm.Bytecode;

/**
 * Says which slots of a frame the method will still read after its present call, and their types.
 * The interpreter and the compilers keep different dead slots, so the JVM cannot be asked.
 */
record Liveness(String place, Map<Integer, TypeKind> locals, List<TypeKind> operands) {
  static Liveness at(StackFrame frame) {
    ClassModel model = ClassFile.of().parse(Bytecode.of(frame.getClassName()));
    for (MethodModel method : model.methods()) {
      if (method.methodName().equalsString(frame.getMethodName())
          && method.methodType().equalsString(frame.getDescriptor())) {
        return new Graph((CodeAttribute) method.code().orElseThrow()).analyse(frame);
      }
    }
    throw new IllegalStateException("no code for " + frame);
  }

  private static final class Graph {
    private final CodeAttribute code;
    private final TreeMap<Integer, Instruction> instructions = new TreeMap<>();

    Graph(CodeAttribute code) {
      this.code = code;
      int offset = 0;
      for (CodeElement element : code) {
        if (element instanceof Instruction instruction) {
          instructions.put(offset, instruction);
          offset += instruction.sizeInBytes();
        }
      }
    }

    Liveness analyse(StackFrame frame) {
      int offset = frame.getByteCodeIndex();
      Map<Integer, TypeKind> locals = new TreeMap<>();
      for (int slot = 0; slot < code.maxLocals(); slot++) {
        TypeKind type = typeOfNextRead(slot, offset);
        if (type != null) {
          locals.put(slot, type);
        }
      }
      String place =
          frame.getFileName()
              + ":"
              + frame.getLineNumber()
              + " "
              + frame.getMethodName()
              + "@"
              + offset;
      return new Liveness(place, locals, operandsAt(offset));
    }

    /** Returns null if every path writes the slot before it reads it. */
    private TypeKind typeOfNextRead(int slot, int start) {
      BitSet seen = new BitSet();
      Deque<Integer> open = new ArrayDeque<>(List.of(start));
      while (!open.isEmpty()) {
        int offset = open.pop();
        Instruction instruction = instructions.get(offset);
        if (seen.get(offset) || instruction == null) {
          continue;
        }
        seen.set(offset);
        if (instruction instanceof LoadInstruction load && load.slot() == slot) {
          return load.typeKind();
        } else if (instruction instanceof IncrementInstruction step && step.slot() == slot) {
          return TypeKind.INT;
        } else if (!(instruction instanceof StoreInstruction store && store.slot() == slot)) {
          open.addAll(successors(offset, instruction));
        }
      }
      return null;
    }

    private List<Integer> successors(int offset, Instruction instruction) {
      List<Integer> all = new ArrayList<>();
      for (ExceptionCatch handler : code.exceptionHandlers()) {
        if (code.labelToBci(handler.tryStart()) <= offset
            && offset < code.labelToBci(handler.tryEnd())) {
          all.add(code.labelToBci(handler.handler()));
        }
      }
      List<SwitchCase> cases = List.of();
      if (instruction instanceof BranchInstruction branch) {
        all.add(code.labelToBci(branch.target()));
      } else if (instruction instanceof TableSwitchInstruction table) {
        all.add(code.labelToBci(table.defaultTarget()));
        cases = table.cases();
      } else if (instruction instanceof LookupSwitchInstruction lookup) {
        all.add(code.labelToBci(lookup.defaultTarget()));
        cases = lookup.cases();
      }
      cases.forEach(one -> all.add(code.labelToBci(one.target())));
      boolean isLast =
          instruction instanceof ReturnInstruction
              || instruction instanceof ThrowInstruction
              || instruction instanceof TableSwitchInstruction
              || instruction instanceof LookupSwitchInstruction
              || instruction.opcode() == Opcode.GOTO
              || instruction.opcode() == Opcode.GOTO_W;
      if (!isLast) {
        all.add(offset + instruction.sizeInBytes());
      }
      return all;
    }

    /** Returns the slots of the unfinished expression below the call's arguments, lowest first. */
    private List<TypeKind> operandsAt(int offset) {
      Map<Integer, List<TypeKind>> before = new HashMap<>(Map.of(0, List.of()));
      for (ExceptionCatch handler : code.exceptionHandlers()) {
        before.put(code.labelToBci(handler.handler()), List.of(TypeKind.REFERENCE));
      }
      Deque<Integer> open = new ArrayDeque<>(before.keySet());
      while (!before.containsKey(offset)) {
        int at = open.pop();
        List<TypeKind> after = Operands.after(instructions.get(at), before.get(at));
        for (int next : successors(at, instructions.get(at))) {
          if (before.putIfAbsent(next, after) == null) {
            open.add(next);
          }
        }
      }
      return Operands.during((InvokeInstruction) instructions.get(offset), before.get(offset));
    }
  }
}
