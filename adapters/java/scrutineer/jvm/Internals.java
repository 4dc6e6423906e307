package scrutineer.jvm;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.ByteBuffer;
import jdk.internal.access.SharedSecrets;
import jdk.internal.misc.Unsafe;
import jdk.internal.reflect.ConstantPool;

/** Reaches the private parts of the JDK. They are the reason why the runtime needs one version. */
public final class Internals {
  public static final Unsafe UNSAFE = Unsafe.getUnsafe();

  private Internals() {}

  /** Lets all code reflect on java.base, as libraries that were written for Java 8 expect. */
  public static void openJavaBase() {
    Module base = Object.class.getModule();
    for (String name : base.getPackages()) {
      SharedSecrets.getJavaLangAccess().addOpensToAllUnnamed(base, name);
    }
  }

  /** Returns a class of the JDK, which may be private. */
  public static Class<?> type(String name) {
    try {
      return Class.forName(name);
    } catch (ClassNotFoundException absent) {
      throw new IllegalStateException(absent);
    }
  }

  public static MethodHandle handle(Class<?> owner, String name, Class<?>... parameters) {
    try {
      Method method = owner.getDeclaredMethod(name, parameters);
      method.setAccessible(true);
      return MethodHandles.lookup().unreflect(method);
    } catch (ReflectiveOperationException absent) {
      throw new IllegalStateException(absent);
    }
  }

  /** Calls a method, and throws what that throws. */
  public static Object call(Method method, Object self, Object... arguments) {
    try {
      method.setAccessible(true);
      return method.invoke(self, arguments);
    } catch (InvocationTargetException failure) {
      throw rethrow(failure.getCause());
    } catch (IllegalAccessException denied) {
      throw new IllegalStateException(denied);
    }
  }

  /** Throws any exception, also a checked one. The result lets a caller write {@code throw}. */
  public static Error rethrow(Throwable failure) {
    UNSAFE.throwException(failure);
    return new AssertionError(failure);
  }

  /** The two lowest bits of an object's header are 0 while a thread has it without contention. */
  public static boolean isLockedByOther(Object object) {
    return (UNSAFE.getLong(object, 0L) & 3) == 0 && !Thread.holdsLock(object);
  }

  /** Returns a buffer on the native memory of another one. */
  public static ByteBuffer memoryAt(long address, int length) {
    return SharedSecrets.getJavaNioAccess().newDirectByteBuffer(address, length, null, null);
  }

  /** Names a lambda by the methods that it calls. Its own name has an address, which varies. */
  public static String nameOfLambda(Class<?> type) {
    ConstantPool pool = SharedSecrets.getJavaLangAccess().getConstantPool(type);
    StringBuilder name = new StringBuilder(type.getNestHost().getName());
    for (int i = 1; i < pool.getSize(); i++) {
      ConstantPool.Tag tag = pool.getTagAt(i);
      if (tag == ConstantPool.Tag.METHODREF || tag == ConstantPool.Tag.INTERFACEMETHODREF) {
        String[] member = pool.getMemberRefInfoAt(i);
        if (!member[0].equals("java/lang/Object")) {
          name.append("::").append(member[1]);
        }
      }
    }
    return name.toString();
  }
}
