package scrutineer.draft;

import java.lang.classfile.CodeElement;
import java.lang.classfile.FieldModel;
import java.lang.classfile.Instruction;
import java.lang.classfile.MethodModel;
import java.lang.classfile.Opcode;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.reflect.AccessFlag;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/**
 * Says how a class shows that its node holds a lease. The member is a field or a getter of its
 * owner, or else a method that only a leader runs.
 */
record Lease(Type user, Type owner, String member, Kind kind, boolean isStatic) {
  /** The code acts on its own test, so that says more than a flag, or than a library's role. */
  enum Kind {
    JOB,
    GETTER,
    FLAG,
    /** The field has the lock's object while the node holds it, and is null otherwise. */
    HELD_LOCK,
    LOCKED_CALL,
    LIBRARY
  }

  private static final String LEADS =
      "(is|am|iAm|has|holds)?(leader(ship)?|master|primary|leading|elected)"
          + "|(has|holds)(lock|lease)|(lock|lease)(held|acquired)|is(lock)?owner";
  private static final String TAKES = "(?i)(try)?(lock(Interruptibly)?|acquire)";
  private static final String FREES = "unlock|release";
  private static final String LATCH = "org.apache.curator.framework.recipes.leader.LeaderLatch";
  private static final String SPRING =
      "org.springframework.integration.support.leader.LockRegistryLeaderInitiator";

  /** Returns the likeliest first. */
  static List<Lease> allIn(Classes classes) {
    List<Lease> all = new ArrayList<>();
    for (Type type : classes.all().toList()) {
      for (boolean isStatic : List.of(false, true)) {
        classes
            .fields(type, isStatic)
            .map(Classes::variableOf)
            .filter(one -> one.type().content().is("[bB]oolean") && one.isNamed(LEADS))
            .forEach(one -> all.add(new Lease(type, type, one.name(), Kind.FLAG, isStatic)));
      }
      classes.fields(type, false).forEach(field -> addHeldLock(classes, type, field, all));
      classes.declaredMethods(type).forEach(method -> addMethod(classes, type, method, all));
      for (String[] known : new String[][] {{LATCH, "hasLeadership"}, {SPRING, "getContext"}}) {
        if (classes.namesType(type, known[0].replace('.', '/'))) {
          all.add(new Lease(type, new Type(known[0], List.of()), known[1], Kind.LIBRARY, false));
        }
      }
    }
    // A message or a page's model may have a flag too, but it is near no client of a store.
    all.sort(
        Comparator.comparing((Lease one) -> !classes.namesType(one.user, Stores.ELECTORS))
            .thenComparing(Lease::kind));
    return all.stream().distinct().toList();
  }

  private static void addHeldLock(Classes classes, Type type, FieldModel field, List<Lease> all) {
    Classes.Variable one = Classes.variableOf(field);
    boolean isAtomic = one.type().is("AtomicReference");
    if (one.type().content().simpleName().matches("(?!Reentrant).*(Lock|Lease)")
        && (isAtomic || isCleared(classes, type, one.name()))) {
      all.add(
          new Lease(type, type, one.name() + (isAtomic ? ".value" : ""), Kind.HELD_LOCK, false));
    }
  }

  private static boolean isCleared(Classes classes, Type type, String field) {
    return classes
        .declaredMethods(type)
        .filter(method -> !method.methodName().equalsString("<init>"))
        .flatMap(method -> method.code().orElseThrow().elementStream())
        .gather(Gatherers.windowSliding(2))
        .anyMatch(
            pair ->
                pair.getFirst() instanceof Instruction first
                    && first.opcode() == Opcode.ACONST_NULL
                    && pair.getLast() instanceof FieldInstruction write
                    && write.name().equalsString(field));
  }

  private static void addMethod(Classes classes, Type type, MethodModel method, List<Lease> all) {
    String name = method.methodName().toString();
    boolean isStatic = method.flags().has(AccessFlag.STATIC);
    if (name.equals("takeLeadership")) {
      all.add(new Lease(type, type, name, Kind.JOB, isStatic));
    } else if (Classes.hasAnnotation(method, ".*/SchedulerLock;")) {
      boolean runsByItself = Classes.hasAnnotation(method, ".*/Scheduled;");
      all.add(new Lease(type, type, name, runsByItself ? Kind.JOB : Kind.LOCKED_CALL, isStatic));
    } else if (method.methodType().equalsString("()Z")
        && name.matches("(?i)" + LEADS)
        && !asksStore(method)) {
      all.add(new Lease(type, type, name, Kind.GETTER, isStatic));
    }
    boolean holds = false;
    for (CodeElement element : method.code().orElseThrow()) {
      if (element instanceof InvokeInstruction call) {
        Type callee = Type.of(call.owner().asSymbol());
        String called = call.name().toString();
        if (called.matches(TAKES + "|" + FREES)) {
          holds = called.matches(TAKES) && !callee.simpleName().matches("Reentrant.*|Semaphore");
        } else if (holds
            && classes.hasCode(callee, called)
            && !called.matches("<.*|(get|set|become|on)[A-Z].*|.*[$].*")
            && !classes.hasCode(callee, "unlock")) {
          all.add(new Lease(type, callee, called, Kind.LOCKED_CALL, false));
        }
      }
    }
  }

  /** A view must not wait, and a client answers only the question for its role from memory. */
  private static boolean asksStore(MethodModel method) {
    return method
        .code()
        .orElseThrow()
        .elementStream()
        .anyMatch(
            one ->
                one instanceof InvokeInstruction call
                    && Stores.isClient(call.owner().asInternalName())
                    && !call.name().toString().matches("(?i)" + LEADS));
  }

  boolean isWork() {
    return kind == Kind.JOB || kind == Kind.LOCKED_CALL;
  }

  String name() {
    return owner.name().replace('$', '.') + "." + member;
  }

  boolean isCalled(String wanted) {
    return Stream.of(name(), owner.name().replace('$', '.'), user.name().replace('$', '.'))
        .anyMatch(one -> ("." + one).endsWith("." + wanted));
  }

  String shape() {
    return isWork() ? "work under a lock in a store" : "a role that a store decides";
  }

  /** Returns the code that reads the role from this object or class. */
  String roleIn(String holder) {
    if (kind == Kind.HELD_LOCK) {
      return "Sim.field(" + holder + ", \"" + member + "\") != null";
    }
    String read = "Sim." + (kind == Kind.FLAG ? "field(" : "invoke(") + holder + ", \"";
    return member.equals("getContext")
        ? holder + ".getContext().isLeader()"
        : read + member + "\")";
  }
}
