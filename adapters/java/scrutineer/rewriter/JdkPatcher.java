package scrutineer.rewriter;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeModel;
import java.lang.classfile.CodeTransform;
import java.lang.classfile.MethodModel;
import java.lang.classfile.Opcode;
import java.lang.classfile.TypeKind;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.MonitorInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.MethodTypeDesc;
import java.lang.invoke.MethodType;
import java.lang.reflect.AccessFlag;
import java.lang.reflect.Method;
import java.net.URI;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import scrutineer.jvm.Patch;

/** Applies the annotations of {@link Patch} to the classes of the running JDK. */
public final class JdkPatcher {
  private static final ClassDesc MODE = ClassDesc.of("scrutineer.jvm.Mode");

  private enum Way {
    INSTEAD,
    BEFORE,
    ENTERING,
    CALL,
    CALL_ALWAYS
  }

  /** The scope names the classes that the rule changes, and the target names a method. */
  private record Rule(Way way, String scope, String target, Method hook, boolean isExact) {
    boolean covers(String className) {
      boolean isOpen = scope.endsWith(".") || scope.endsWith("*");
      return isOpen ? className.startsWith(scope.replace("*", "")) : scope.equals(className);
    }

    MethodTypeDesc type() {
      return MethodType.methodType(hook.getReturnType(), hook.getParameterTypes())
          .describeConstable()
          .orElseThrow();
    }

    boolean fits(List<ClassDesc> parameters) {
      List<ClassDesc> own = type().parameterList();
      boolean fits = isExact ? own.size() == parameters.size() : own.size() <= parameters.size();
      for (int i = 0; fits && i < own.size(); i++) {
        fits =
            own.get(i).equals(parameters.get(i))
                || own.get(i).equals(ConstantDescs.CD_Object) && !parameters.get(i).isPrimitive();
      }
      return fits;
    }

    void call(CodeBuilder code) {
      code.invokestatic(ClassDesc.of(hook.getDeclaringClass().getName()), hook.getName(), type());
    }
  }

  private final List<Rule> rules = new ArrayList<>();
  private final Set<Rule> applied = new HashSet<>();
  private int changes;

  private JdkPatcher() {}

  /** Returns the patched class files, by the names of their classes. */
  public static Map<String, byte[]> patch(List<Class<?>> withHooks) throws IOException {
    JdkPatcher patcher = new JdkPatcher();
    for (Class<?> type : withHooks) {
      for (Method hook : type.getDeclaredMethods()) {
        patcher.addRules(hook);
      }
    }
    Map<String, byte[]> patched = new TreeMap<>();
    Path root = FileSystems.getFileSystem(URI.create("jrt:/")).getPath("/modules/java.base");
    try (Stream<Path> files = Files.walk(root)) {
      for (Path file : files.filter(one -> one.toString().endsWith(".class")).toList()) {
        String name =
            root.relativize(file).toString().replace('/', '.').replaceAll("[.]class$", "");
        List<Rule> own = patcher.rules.stream().filter(rule -> rule.covers(name)).toList();
        byte[] bytes = own.isEmpty() ? null : patcher.patch(Files.readAllBytes(file), own);
        if (bytes != null) {
          patched.put(name, bytes);
        }
      }
    }
    patcher.rules.removeAll(patcher.applied);
    if (!patcher.rules.isEmpty()) {
      throw new IOException(
          "this JDK lacks "
              + patcher.rules.stream().map(rule -> rule.target + " in " + rule.scope).toList());
    }
    return patched;
  }

  private void addRules(Method hook) {
    if (hook.getAnnotation(Patch.Instead.class) instanceof Patch.Instead instead) {
      addRules(Way.INSTEAD, instead.value(), hook, true);
    } else if (hook.getAnnotation(Patch.Before.class) instanceof Patch.Before before) {
      addRules(Way.BEFORE, before.value(), hook, before.isExact());
    } else if (hook.getAnnotation(Patch.Entering.class) instanceof Patch.Entering entering) {
      for (String scope : entering.in()) {
        rules.add(new Rule(Way.ENTERING, scope, "a monitor", hook, true));
      }
    } else if (hook.getAnnotation(Patch.Call.class) instanceof Patch.Call call) {
      for (String scope : call.in()) {
        rules.add(
            new Rule(call.always() ? Way.CALL_ALWAYS : Way.CALL, scope, call.to(), hook, true));
      }
    }
  }

  private void addRules(Way way, String[] targets, Method hook, boolean isExact) {
    for (String target : targets) {
      rules.add(new Rule(way, target.substring(0, target.lastIndexOf('.')), target, hook, isExact));
    }
  }

  /** Returns null if no rule applies. */
  private byte[] patch(byte[] original, List<Rule> own) {
    int before = changes;
    ClassModel model = ClassFile.of().parse(original);
    byte[] result =
        ClassFile.of()
            .transformClass(
                model,
                (type, element) -> {
                  if (element instanceof MethodModel method) {
                    type.transformMethod(
                        method,
                        (builder, part) -> {
                          if (part instanceof CodeModel code) {
                            builder.transformCode(code, new MethodPatcher(model, method, own));
                          } else {
                            builder.with(part);
                          }
                        });
                  } else {
                    type.with(element);
                  }
                });
    return changes == before ? null : result;
  }

  private final class MethodPatcher implements CodeTransform {
    private final String name;
    private final List<Rule> own;
    private final List<ClassDesc> parameters = new ArrayList<>();
    private final ClassDesc result;

    MethodPatcher(ClassModel type, MethodModel method, List<Rule> own) {
      this.own = own;
      name =
          type.thisClass().asInternalName().replace('/', '.')
              + "."
              + method.methodName().stringValue();
      if (!method.flags().has(AccessFlag.STATIC)) {
        parameters.add(type.thisClass().asSymbol());
      }
      parameters.addAll(method.methodTypeSymbol().parameterList());
      result = method.methodTypeSymbol().returnType();
    }

    private void noteUse(Rule rule) {
      applied.add(rule);
      changes++;
    }

    private static void askMode(CodeBuilder code) {
      code.invokestatic(MODE, "isOn", MethodTypeDesc.of(ConstantDescs.CD_boolean));
    }

    @Override
    public void atStart(CodeBuilder code) {
      for (Rule rule : own) {
        boolean isAtEntry = rule.way == Way.INSTEAD || rule.way == Way.BEFORE;
        if (isAtEntry && rule.target.equals(name) && rule.fits(parameters)) {
          noteUse(rule);
          askMode(code);
          code.ifThen(block -> enter(block, rule));
        }
      }
    }

    private void enter(CodeBuilder code, Rule rule) {
      int slot = 0;
      for (ClassDesc one : parameters.subList(0, rule.hook.getParameterCount())) {
        code.loadLocal(TypeKind.from(one), slot);
        slot += TypeKind.from(one).slotSize();
      }
      rule.call(code);
      if (rule.way == Way.INSTEAD) {
        if (!result.isPrimitive()) {
          code.checkcast(result);
        }
        code.return_(TypeKind.from(result));
      }
    }

    @Override
    public void accept(CodeBuilder code, CodeElement element) {
      if (element instanceof MonitorInstruction monitor
          && monitor.opcode() == Opcode.MONITORENTER) {
        for (Rule rule : own) {
          if (rule.way == Way.ENTERING) {
            noteUse(rule);
            askMode(code);
            code.ifThen(block -> rule.call(block.dup()));
          }
        }
      } else if (element instanceof InvokeInstruction call
          && call.opcode() != Opcode.INVOKESPECIAL) {
        String callee =
            call.owner().asInternalName().replace('/', '.') + "." + call.name().stringValue();
        for (Rule rule : own) {
          if (rule.way == Way.CALL_ALWAYS && rule.target.equals(callee)) {
            noteUse(rule);
            rule.call(code);
            return;
          } else if (rule.way == Way.CALL && rule.target.equals(callee)) {
            noteUse(rule);
            askMode(code);
            code.ifThenElse(rule::call, block -> block.with(call));
            return;
          }
        }
      }
      code.with(element);
    }
  }
}
