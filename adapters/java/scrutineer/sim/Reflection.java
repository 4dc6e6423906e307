package scrutineer.sim;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Array;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import scrutineer.hook.Instances;
import scrutineer.hook.Replacements;
import scrutineer.hook.Work;
import scrutineer.jvm.Internals;
import scrutineer.jvm.Methods;
import scrutineer.jvm.Mode;
import scrutineer.jvm.Slot;
import scrutineer.network.Calls;
import scrutineer.network.Invocation;
import scrutineer.program.Declarations;
import scrutineer.program.Plan;
import scrutineer.rewriter.Agent;
import scrutineer.sched.Scheduler;
import scrutineer.statics.ProjectStatics;
import scrutineer.step.Ending;

/**
 * Implements the functions of {@link Sim} that take a name, and refuses one that matches nothing.
 */
final class Reflection {
  interface Forwarder {
    Object run(Method method, Object[] arguments) throws Throwable;
  }

  private Reflection() {}

  static void installClients() {
    Replacements.ofAdapter = Replacements.ALL.size();
    for (Object name : Plan.CLIENTS) {
      invoke(type((String) name), "install", new Object[0]);
    }
  }

  static Class<?> type(String name) {
    try {
      return Class.forName(name, false, ClassLoader.getSystemClassLoader());
    } catch (ClassNotFoundException absent) {
      throw Ending.refuse("the adapter names the class " + name, "the class path lacks it");
    }
  }

  private static List<String> methodsWithCode(Class<?> type) {
    return Arrays.stream(type.getDeclaredMethods())
        .filter(
            one ->
                (one.getModifiers() & (Modifier.ABSTRACT | Modifier.NATIVE)) == 0
                    && !one.isSynthetic())
        .map(Method::getName)
        .filter(name -> !name.startsWith("scrutineer$"))
        .distinct()
        .sorted()
        .toList();
  }

  static void markWork(Class<?> type, String name) {
    String what = "the adapter names " + type.getName() + "." + name + " as work";
    if (type.getModule().isNamed()) {
      throw Ending.refuse(what, "that belongs to the JDK, so name the method that calls it");
    } else if (!methodsWithCode(type).contains(name)) {
      throw Ending.refuse(
          what, "that class has code only for " + String.join(", ", methodsWithCode(type)));
    }
    Work.NAMES.add(type.getName() + "." + name);
    reload(type);
  }

  static void markConstructors(Class<?> type) {
    if (type.getModule().isNamed() || type.isInterface()) {
      throw Ending.refuse(
          "the adapter asks for the latest " + type.getName(),
          "accepted: a class of your project or of a library, and no interface");
    }
    if (Instances.NAMES.add(type.getName())) {
      reload(type);
    }
  }

  static void replace(Class<?> type, String name, Replacements.Body body) {
    List<String> names = methodsWithCode(type);
    String what = "the adapter replaces " + type.getName() + "." + name;
    if (type.getModule().isNamed()) {
      throw Ending.refuse(what, "that belongs to the JDK, so replace the method that calls it");
    } else if (!names.contains(name) && !name.equals("*") && !name.equals("<init>")) {
      throw Ending.refuse(what, "that class has code only for " + String.join(", ", names));
    }
    Replacements.ALL.add(new Replacements.Entry(type.getName(), name, body));
    reload(type);
  }

  private static void reload(Class<?> type) {
    Mode.off(
        () -> {
          Agent.reload(type);
          return null;
        });
  }

  private static Class<?> classOf(Object holder) {
    if (holder instanceof Class<?> type) {
      ProjectStatics.use(type);
      return type;
    }
    return holder.getClass();
  }

  private static Slot slotOf(Object holder, String name) {
    try {
      Map<String, Slot> known = SLOTS.get(classOf(holder));
      if (!known.containsKey(name)) {
        known.put(name, Slot.of(classOf(holder), name));
      }
      return known.get(name);
    } catch (IllegalArgumentException absent) {
      throw Ending.refuse("the adapter names the field " + name, absent.getMessage());
    }
  }

  private static final ClassValue<Map<String, Slot>> SLOTS =
      new ClassValue<>() {
        @Override
        protected Map<String, Slot> computeValue(Class<?> type) {
          return new HashMap<>();
        }
      };

  private static Object baseOf(Slot slot, Object holder) {
    if (slot.is(Modifier.STATIC)) {
      return classOf(slot.field.getDeclaringClass());
    } else if (holder instanceof Class<?>) {
      throw Ending.refuse(
          "the adapter takes " + slot.name + " for a static field", "give it an object");
    }
    return holder;
  }

  /** A path through null gives null. */
  static Object field(Object holder, String path) {
    // A service's class may start threads as it is initialised, which a view must not do for it.
    boolean isEarly = Declarations.store != null && !Scheduler.isInThread();
    Object value =
        isEarly && holder instanceof Class<?> type && ProjectStatics.awaitsUse(type)
            ? null
            : holder;
    for (String name : path.split("\\.")) {
      Slot slot = value == null ? null : slotOf(value, name);
      value = slot == null ? null : slot.get(baseOf(slot, value));
    }
    return value;
  }

  static void setField(Object holder, String name, Object value) {
    Slot slot = slotOf(holder, name);
    slot.set(baseOf(slot, holder), value);
  }

  static Object invoke(Object holder, String name, Object[] arguments) {
    Method method = Methods.find(classOf(holder), name, Arrays.asList(arguments));
    if (method == null) {
      throw Ending.refuse(
          "the adapter calls " + classOf(holder).getName() + "." + name,
          "no such method takes these arguments");
    }
    String owner = method.getDeclaringClass().getName();
    for (Replacements.Entry one : Replacements.ALL) {
      if (one.className().equals(owner)
          && (one.method().equals(name) || one.method().equals("*"))) {
        Replacements.skipNext();
      }
    }
    return Internals.call(method, holder, arguments);
  }

  private record Dispatcher(Forwarder forwarder) implements InvocationHandler {
    @Override
    public Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
      if (method.getDeclaringClass() == Object.class) {
        return switch (method.getName()) {
          case "equals" -> proxy == arguments[0];
          case "hashCode" -> 1;
          default -> "a proxy";
        };
      }
      if (method.isDefault()) {
        return Mode.off(
                () ->
                    MethodHandles.privateLookupIn(
                            method.getDeclaringClass(), MethodHandles.lookup())
                        .unreflectSpecial(method, method.getDeclaringClass()))
            .asFixedArity()
            .bindTo(proxy)
            .invokeWithArguments(arguments);
      }
      Object result = forwarder.run(method, arguments == null ? new Object[0] : arguments);
      Class<?> type = method.getReturnType();
      boolean isZero = result == null && type.isPrimitive() && type != void.class;
      return isZero ? Array.get(Array.newInstance(type, 1), 0) : result;
    }
  }

  static <T> T proxy(Class<T> type, Forwarder forwarder) {
    if (!type.isInterface()) {
      throw Ending.refuse(
          "the adapter wants a proxy of the class " + type.getName(),
          "that needs an interface, so use Sim.replace");
    }
    return type.cast(
        Proxy.newProxyInstance(
            ClassLoader.getSystemClassLoader(), new Class<?>[] {type}, new Dispatcher(forwarder)));
  }

  static <T> T remote(Class<T> type, String peer) {
    return proxy(type, (method, arguments) -> callRemote(peer, method, arguments));
  }

  private static Object callRemote(String peer, Method method, Object[] arguments)
      throws IOException {
    Invocation call = new Invocation("", method.getName(), Arrays.asList(arguments));
    Class<?> result = method.getReturnType();
    Class<?>[] thrown = method.getExceptionTypes();
    if (result != Object.class && result.isAssignableFrom(CompletableFuture.class)) {
      return Calls.callAsync(peer, call);
    } else if (result == void.class && thrown.length == 0) {
      Calls.send(peer, call);
      return null;
    }
    try {
      return Calls.call(peer, call);
    } catch (IOException failure) {
      for (Class<?> type : thrown) {
        if (type.isInstance(failure)) {
          throw failure;
        }
      }
      for (Class<?> type : thrown) { // RMI and many other transports have their own exception.
        Throwable wrapper = wrapped(type, failure);
        if (wrapper != null) {
          throw Internals.rethrow(wrapper);
        }
      }
      throw new UncheckedIOException(failure);
    }
  }

  /** Returns null if the type takes no cause. */
  private static Throwable wrapped(Class<?> type, IOException cause) {
    try {
      return (Throwable)
          type.getConstructor(String.class, Throwable.class).newInstance(cause.getMessage(), cause);
    } catch (ReflectiveOperationException absent) {
      return null;
    }
  }
}
