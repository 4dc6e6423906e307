package scrutineer.jvm;

import java.lang.invoke.MethodType;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Finds a method by its name and its arguments, also a private one. */
public final class Methods {
  private static final ClassValue<Map<String, List<Method>>> BY_NAME =
      new ClassValue<>() {
        @Override
        protected Map<String, List<Method>> computeValue(Class<?> type) {
          List<Method> all = new ArrayList<>();
          for (Class<?> owner = type; owner != null; owner = owner.getSuperclass()) {
            List<Method> own = new ArrayList<>(List.of(owner.getDeclaredMethods()));
            own.sort(Comparator.comparing(Method::isBridge).thenComparing(Method::toString));
            all.addAll(own);
          }
          Collections.addAll(all, type.getMethods());
          Map<String, List<Method>> byName = new HashMap<>();
          all.forEach(
              one -> byName.computeIfAbsent(one.getName(), name -> new ArrayList<>()).add(one));
          return byName;
        }
      };

  private Methods() {}

  /** Returns null if no method fits. */
  public static Method find(Class<?> type, String name, List<?> arguments) {
    for (Method method : BY_NAME.get(type).getOrDefault(name, List.of())) {
      Class<?>[] parameters = method.getParameterTypes();
      boolean fits = parameters.length == arguments.size();
      for (int i = 0; fits && i < parameters.length; i++) {
        Class<?> wanted = parameters[i];
        Class<?> boxed =
            wanted.isPrimitive() ? MethodType.methodType(wanted).wrap().returnType() : wanted;
        fits =
            arguments.get(i) == null ? !wanted.isPrimitive() : boxed.isInstance(arguments.get(i));
      }
      if (fits) {
        return method;
      }
    }
    return null;
  }
}
