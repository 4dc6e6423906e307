package scrutineer.rewriter;

import java.lang.classfile.CodeElement;
import java.lang.classfile.Instruction;
import java.lang.classfile.Label;
import java.lang.classfile.Opcode;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.IncrementInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.LabelTarget;
import java.lang.classfile.instruction.LoadInstruction;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/** Follows the code of one method, and says what kind of loop a jump backwards closes. */
final class LoopKinds {
  /** These calls change nothing, and read nothing but plain fields. */
  private static final Set<String> PASSIVE_CALLS =
      Set.of(
          "java/lang/Thread.onSpinWait",
          "java/util/ArrayList.size",
          "java/util/HashMap.size",
          "java/util/HashSet.size",
          "java/util/List.size");

  private final List<Instruction> passed = new ArrayList<>();
  private final Map<Label, Integer> positions = new HashMap<>();

  void pass(CodeElement element) {
    if (element instanceof LabelTarget target) {
      positions.put(target.label(), passed.size());
    } else if (element instanceof Instruction instruction) {
      passed.add(instruction);
    }
  }

  /** Returns the instructions from this label to the present jump, or null for a jump forwards. */
  List<Instruction> bodyFrom(Label target) {
    Integer first = positions.get(target);
    return first == null ? null : passed.subList(first, passed.size());
  }

  /** Says whether the loop tests a variable first, and adds to it last, as a plain for does. */
  static boolean counts(List<Instruction> body) {
    return !body.isEmpty()
        && body.getFirst() instanceof LoadInstruction load
        && body.getLast() instanceof IncrementInstruction increment
        && load.slot() == increment.slot();
  }

  /** Says whether the loop writes nothing, and reads only variables and plain fields. */
  static boolean isPassive(List<Instruction> body, Predicate<FieldInstruction> isPlain) {
    return body.stream().allMatch(one -> isPassive(one, isPlain));
  }

  private static boolean isPassive(Instruction one, Predicate<FieldInstruction> isPlain) {
    return switch (one.opcode().kind()) {
      case LOAD, CONSTANT, OPERATOR, CONVERT, BRANCH, STACK -> true;
      case FIELD_ACCESS ->
          (one.opcode() == Opcode.GETFIELD || one.opcode() == Opcode.GETSTATIC)
              && isPlain.test((FieldInstruction) one);
      default ->
          one instanceof InvokeInstruction call
              && PASSIVE_CALLS.contains(call.owner().asInternalName() + "." + call.name());
    };
  }
}
