package scrutineer.rewriter;

import java.lang.classfile.CodeBuilder;
import java.lang.classfile.Opcode;
import java.lang.classfile.TypeKind;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.DirectMethodHandleDesc;
import java.lang.constant.DynamicCallSiteDesc;
import java.lang.constant.MethodHandleDesc;
import java.lang.constant.MethodTypeDesc;
import java.util.List;
import java.util.Map;
import java.util.Set;
import scrutineer.program.Libraries;

/** Redirects the calls that no patch of the JDK can catch, and adds the places of preemptions. */
final class CallRewriter {
  private static final ClassDesc LOGS = ClassDesc.of("scrutineer.hook.Logs");
  private static final ClassDesc HASHES = ClassDesc.of("scrutineer.standin.Hashes");
  private static final ClassDesc THREADS = ClassDesc.of("scrutineer.standin.Threads");
  private static final ClassDesc LOCK = ClassDesc.of("java.util.concurrent.locks.Lock");
  private static final Set<String> CLOCKS = Set.of("nanoTime", "currentTimeMillis");
  private static final Set<String> IDS = Set.of("getId", "threadId");
  private static final Map<String, String> OF_OBJECT =
      Map.of(
          "wait()V",
          "await",
          "wait(J)V",
          "await",
          "wait(JI)V",
          "await",
          "notify()V",
          "wakeOne",
          "notifyAll()V",
          "wakeAll");
  private static final Set<String> LOCKS =
      Set.of(
          "java/util/concurrent/locks/Lock",
          "java/util/concurrent/locks/ReentrantLock",
          "java/util/concurrent/locks/ReentrantReadWriteLock$ReadLock",
          "java/util/concurrent/locks/ReentrantReadWriteLock$WriteLock");
  private static final Set<String> OF_LOCK =
      Set.of("lock", "lockInterruptibly", "tryLock", "unlock");
  private static final Set<String> LOGGERS =
      Set.of(
          "org/slf4j/Logger",
          "org/apache/log4j/Logger",
          "org/apache/log4j/Category",
          "org/apache/logging/log4j/Logger",
          "org/apache/commons/logging/Log",
          "java/util/logging/Logger",
          "java/lang/System$Logger");
  private static final Set<String> LEVELS =
      Set.of(
          "trace", "debug", "info", "warn", "warning", "error", "severe", "fatal", "fine", "finer",
          "finest", "config", "log", "logp");

  /** Another thread can notice a call whose name begins like this, or race with it. */
  private static final List<String> CHANGES =
      List.of(
          "add",
          "put",
          "offer",
          "remove",
          "poll",
          "take",
          "clear",
          "replace",
          "compute",
          "merge",
          "set",
          "lazySet",
          "compareAnd",
          "getAnd",
          "incrementAnd",
          "decrementAnd",
          "updateAnd",
          "accumulateAnd",
          "increment",
          "decrement",
          "push",
          "pop",
          "drain",
          "retain",
          "reset",
          "weakCompareAnd");

  private static final List<String> SIGNALS =
      List.of(
          "acquire",
          "tryAcquire",
          "release",
          "countDown",
          "complete",
          "cancel",
          "execute",
          "submit",
          "schedule",
          "shutdown",
          "writeLock",
          "readLock");

  private static final List<String> READS =
      List.of("get", "is", "size", "peek", "contains", "available", "await", "join");

  /** The calls of these classes neither change nor read what another thread uses. */
  private static final List<String> UNSHARED =
      List.of("ReadWriteLock", "Condition", "Exception", "ThreadLocalRandom");

  private CallRewriter() {}

  static void offerPreemption(CodeBuilder code, String site) {
    Emit.hook(code.loadConstant(site), "operation", "(Ljava/lang/String;)V");
  }

  static void rewrite(
      CodeBuilder code, InvokeInstruction call, String site, boolean isLean, boolean isOfProject) {
    String owner = call.owner().asInternalName();
    String name = call.name().stringValue();
    MethodTypeDesc type = call.typeSymbol();
    boolean isStatic = call.opcode() == Opcode.INVOKESTATIC;
    if (owner.equals("java/lang/System") && CLOCKS.contains(name)
        || isStatic && name.equals("holdsLock") && owner.endsWith("Thread")) {
      code.invokestatic(Emit.HOOKS, name, type);
    } else if (!isStatic && OF_OBJECT.get(name + type.descriptorString()) instanceof String hook) {
      code.invokestatic(Emit.HOOKS, hook, type.insertParameterTypes(0, ConstantDescs.CD_Object));
    } else if (name.equals("hashCode")
        && call.opcode() == Opcode.INVOKEVIRTUAL
        && (owner.equals("java/lang/Object") || owner.equals("java/lang/Class"))) {
      code.invokestatic(HASHES, "of", type.insertParameterTypes(0, ConstantDescs.CD_Object));
    } else if (name.equals("identityHashCode") && owner.equals("java/lang/System")) {
      code.invokestatic(HASHES, name, type);
    } else if (owner.equals("java/lang/Thread")
        && IDS.contains(name)
        && call.opcode() == Opcode.INVOKEVIRTUAL) {
      code.invokestatic(THREADS, "idOf", type.insertParameterTypes(0, call.owner().asSymbol()));
    } else if (name.equals("getPlatformMBeanServer") && isStatic) {
      code.invokestatic(Emit.HOOKS, name, type);
    } else if (name.equals("timedWait") && owner.equals("java/util/concurrent/TimeUnit")) {
      code.invokestatic(Emit.HOOKS, name, type.insertParameterTypes(0, call.owner().asSymbol()));
    } else if (name.startsWith("signal") && owner.equals("java/util/concurrent/locks/Condition")) {
      code.invokestatic(Emit.HOOKS, name, type.insertParameterTypes(0, call.owner().asSymbol()));
    } else if (LOCKS.contains(owner)
        && OF_LOCK.contains(name)
        && call.opcode() != Opcode.INVOKESPECIAL) {
      MethodTypeDesc hook = type.insertParameterTypes(0, LOCK);
      code.loadConstant(site)
          .invokestatic(
              Emit.HOOKS,
              name,
              hook.insertParameterTypes(hook.parameterCount(), ConstantDescs.CD_String));
    } else if (LOGGERS.contains(owner)
        && LEVELS.contains(name)
        && type.returnType().equals(ConstantDescs.CD_void)) {
      log(code, name, type.parameterList());
    } else if (isStatic
        && (name.equals("getLogger") || name.equals("getLog"))
        && isOfLogger(owner)) {
      code.invokestatic(LOGS, "beginSetup", ConstantDescs.MTD_void)
          .with(call)
          .invokestatic(LOGS, "endSetup", ConstantDescs.MTD_void);
    } else {
      if (isOperation(call, isOfProject)) {
        offerPreemption(code, site);
      }
      surround(code, call, isLean);
    }
  }

  private static boolean isOfLogger(String owner) {
    return Libraries.isIgnored(owner.replace('/', '.'));
  }

  /** A library's many reads would use up the choices of a step, so only the project's count. */
  private static boolean isOperation(InvokeInstruction call, boolean isOfProject) {
    String owner = call.owner().asInternalName();
    String name = call.name().stringValue();
    return owner.startsWith("java/util/concurrent/")
        && call.opcode() != Opcode.INVOKESTATIC
        && UNSHARED.stream().noneMatch(owner::endsWith)
        && (beginsWithAny(name, CHANGES)
            || beginsWithAny(name, SIGNALS)
            || isOfProject && beginsWithAny(name, READS));
  }

  private static boolean beginsWithAny(String name, List<String> beginnings) {
    return beginnings.stream().anyMatch(name::startsWith);
  }

  private static void surround(CodeBuilder code, InvokeInstruction call, boolean isLean) {
    String owner = call.owner().asInternalName();
    String name = call.name().stringValue();
    boolean isOfUtil = owner.startsWith("java/util/") && call.opcode() != Opcode.INVOKESTATIC;
    boolean changes = isOfUtil && beginsWithAny(name, CHANGES);
    if ((owner.equals("java/lang/System") || owner.equals("java/lang/Runtime"))
        && (name.equals("load") || name.equals("loadLibrary"))) {
      Emit.hook(code, "loadNativeCode", "()V");
    }
    code.with(call);
    if (isOfUtil && !isLean) {
      Emit.touch(code);
    }
    if (changes && !isLean) {
      Emit.hook(code, "wrote", "()V");
    }
  }

  private static void log(CodeBuilder code, String level, List<ClassDesc> types) {
    int[] slots = new int[types.size()];
    for (int i = types.size() - 1; i >= 0; i--) {
      TypeKind kind = TypeKind.from(types.get(i));
      slots[i] = code.allocateLocal(kind);
      code.storeLocal(kind, slots[i]);
    }
    Emit.array(code.pop().loadConstant(level), types, slots);
    code.invokestatic(
        LOGS, "log", MethodTypeDesc.ofDescriptor("(Ljava/lang/String;[Ljava/lang/Object;)V"));
  }

  /** Redirects a method reference such as {@code System::nanoTime} or {@code this::notifyAll}. */
  static void rewrite(CodeBuilder code, InvokeDynamicInstruction lambda) {
    ConstantDesc[] arguments = lambda.bootstrapArgs().toArray(new ConstantDesc[0]);
    MethodTypeDesc captured = lambda.typeSymbol();
    boolean isChanged = false;
    for (int i = 0; i < arguments.length; i++) {
      if (arguments[i] instanceof DirectMethodHandleDesc handle
          && handle.owner().descriptorString().equals("Ljava/lang/System;")
          && CLOCKS.contains(handle.methodName())) {
        arguments[i] =
            MethodHandleDesc.of(
                handle.kind(), Emit.HOOKS, handle.methodName(), handle.lookupDescriptor());
        isChanged = true;
      } else if (arguments[i] instanceof DirectMethodHandleDesc handle
          && OF_OBJECT.get(handle.methodName() + handle.lookupDescriptor())
              instanceof String hook) {
        MethodTypeDesc type =
            handle.invocationType().changeParameterType(0, ConstantDescs.CD_Object);
        arguments[i] =
            MethodHandleDesc.ofMethod(DirectMethodHandleDesc.Kind.STATIC, Emit.HOOKS, hook, type);
        captured =
            captured.parameterCount() == 0
                ? captured
                : captured.changeParameterType(0, ConstantDescs.CD_Object);
        isChanged = true;
      }
    }
    if (isChanged) {
      code.invokedynamic(
          DynamicCallSiteDesc.of(
              lambda.bootstrapMethod(), lambda.name().stringValue(), captured, arguments));
    } else {
      code.with(lambda);
    }
  }
}
