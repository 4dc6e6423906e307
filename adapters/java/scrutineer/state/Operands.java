package scrutineer.state;

import java.lang.classfile.Instruction;
import java.lang.classfile.Opcode;
import java.lang.classfile.TypeKind;
import java.lang.classfile.instruction.ArrayLoadInstruction;
import java.lang.classfile.instruction.ArrayStoreInstruction;
import java.lang.classfile.instruction.BranchInstruction;
import java.lang.classfile.instruction.ConstantInstruction;
import java.lang.classfile.instruction.ConvertInstruction;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.LoadInstruction;
import java.lang.classfile.instruction.NewMultiArrayInstruction;
import java.lang.classfile.instruction.OperatorInstruction;
import java.lang.classfile.instruction.StackInstruction;
import java.util.ArrayList;
import java.util.List;

/**
 * Follows the types on the operand stack. A long or a double has two slots, and the first is VOID.
 */
final class Operands {
  private final List<TypeKind> slots;

  private Operands(List<TypeKind> slots) {
    this.slots = new ArrayList<>(slots);
  }

  static List<TypeKind> after(Instruction instruction, List<TypeKind> before) {
    Operands stack = new Operands(before);
    stack.apply(instruction);
    return stack.slots;
  }

  /** Returns what stays on the stack while this call runs. */
  static List<TypeKind> during(InvokeInstruction call, List<TypeKind> before) {
    Operands stack = new Operands(before);
    stack.replace(argumentsOf(call), TypeKind.VOID);
    return stack.slots;
  }

  private static int argumentsOf(InvokeInstruction call) {
    return call.typeSymbol().parameterCount() + (call.opcode() == Opcode.INVOKESTATIC ? 0 : 1);
  }

  /** Pops so many values, and pushes one unless its type is VOID. */
  private void replace(int values, TypeKind result) {
    for (int i = 0; i < values; i++) {
      if (slots.removeLast().slotSize() == 2) {
        slots.removeLast();
      }
    }
    if (result.slotSize() == 2) {
      slots.add(TypeKind.VOID);
    }
    if (result != TypeKind.VOID) {
      slots.add(result);
    }
  }

  private void apply(Instruction instruction) {
    Opcode opcode = instruction.opcode();
    switch (instruction) {
      case LoadInstruction load -> replace(0, load.typeKind());
      case ConstantInstruction constant -> replace(0, constant.typeKind());
      case ArrayLoadInstruction load -> replace(2, load.typeKind());
      case ArrayStoreInstruction _ -> replace(3, TypeKind.VOID);
      case ConvertInstruction conversion -> replace(1, conversion.toType());
      case InvokeInstruction call ->
          replace(argumentsOf(call), TypeKind.from(call.typeSymbol().returnType()));
      case InvokeDynamicInstruction call ->
          replace(
              call.typeSymbol().parameterCount(), TypeKind.from(call.typeSymbol().returnType()));
      case NewMultiArrayInstruction array -> replace(array.dimensions(), TypeKind.REFERENCE);
      case BranchInstruction _ ->
          replace(
              opcode.name().startsWith("GOTO") ? 0 : opcode.name().startsWith("IF_") ? 2 : 1,
              TypeKind.VOID);
      case FieldInstruction field -> {
        int holder = opcode == Opcode.GETFIELD || opcode == Opcode.PUTFIELD ? 1 : 0;
        boolean reads = opcode == Opcode.GETFIELD || opcode == Opcode.GETSTATIC;
        replace(
            reads ? holder : holder + 1, reads ? TypeKind.from(field.typeSymbol()) : TypeKind.VOID);
      }
      case OperatorInstruction operator -> {
        boolean isUnary = opcode == Opcode.ARRAYLENGTH || opcode.name().endsWith("NEG");
        replace(
            isUnary ? 1 : 2, opcode.name().contains("CMP") ? TypeKind.INT : operator.typeKind());
      }
      case StackInstruction _ -> shuffle(opcode);
      default -> applyOther(opcode);
    }
  }

  private void applyOther(Opcode opcode) {
    switch (opcode.kind()) {
      case STORE, MONITOR, LOOKUP_SWITCH, TABLE_SWITCH -> replace(1, TypeKind.VOID);
      case NEW_OBJECT -> replace(0, TypeKind.REFERENCE);
      case NEW_PRIMITIVE_ARRAY, NEW_REF_ARRAY -> replace(1, TypeKind.REFERENCE);
      case TYPE_CHECK -> replace(1, opcode == Opcode.CHECKCAST ? TypeKind.REFERENCE : TypeKind.INT);
      case INCREMENT, NOP, RETURN, THROW_EXCEPTION -> {}
      default -> throw new IllegalArgumentException("the instruction " + opcode + " is too old");
    }
  }

  private void shuffle(Opcode opcode) {
    int size = slots.size();
    String name = opcode.name();
    int width = name.startsWith("DUP2") || opcode == Opcode.POP2 ? 2 : 1;
    if (opcode == Opcode.SWAP) {
      slots.add(slots.remove(size - 2));
    } else if (name.startsWith("POP")) {
      slots.subList(size - width, size).clear();
    } else {
      int below = name.endsWith("X1") ? 1 : name.endsWith("X2") ? 2 : 0;
      slots.addAll(size - width - below, List.copyOf(slots.subList(size - width, size)));
    }
  }
}
