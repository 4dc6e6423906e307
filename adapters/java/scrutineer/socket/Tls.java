package scrutineer.socket;

import java.io.IOException;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.net.Socket;
import scrutineer.jvm.Internals;
import scrutineer.jvm.Patch;
import scrutineer.jvm.Slot;

/** Lets a socket of TLS pass plain bytes, as the stores expect. It has no certificates. */
public final class Tls {
  private static final String SOCKET = "sun.security.ssl.SSLSocketImpl";

  /** Only a client with TLS loads this class. */
  private static final class Plain {
    static final Class<?> TYPE = Internals.type(SOCKET);
    static final Slot CONTEXT = Slot.of(TYPE, "conContext");
    static final Slot SESSION = Slot.of(CONTEXT.field.getType(), "conSession");
    static final Slot IS_CLOSED = Slot.of(TYPE, "tlsIsClosed");
    static final MethodHandle INPUT = inherited("getInputStream");
    static final MethodHandle OUTPUT = inherited("getOutputStream");
    static final MethodHandle CLOSE = inherited("close");

    /** The superclass hands each call to the plain socket, be that itself or another one. */
    private static MethodHandle inherited(String name) {
      try {
        return MethodHandles.privateLookupIn(TYPE, MethodHandles.lookup())
            .unreflectSpecial(TYPE.getSuperclass().getDeclaredMethod(name), TYPE);
      } catch (ReflectiveOperationException absent) {
        throw new IllegalStateException(absent);
      }
    }
  }

  private Tls() {}

  @Patch.Instead(SOCKET + ".startHandshake")
  public static void shakeHands(Object socket) throws IOException {
    ((Socket) socket).getInputStream();
  }

  @Patch.Instead(SOCKET + ".getInputStream")
  public static Object input(Object socket) throws Throwable {
    return Plain.INPUT.invoke(socket);
  }

  @Patch.Instead(SOCKET + ".getOutputStream")
  public static Object output(Object socket) throws Throwable {
    return Plain.OUTPUT.invoke(socket);
  }

  @Patch.Instead(SOCKET + ".close")
  public static void close(Object socket) throws Throwable {
    Plain.IS_CLOSED.set(socket, true);
    Plain.CLOSE.invoke(socket);
  }

  @Patch.Instead(SOCKET + ".getSession")
  public static Object session(Object socket) {
    return Plain.SESSION.get(Plain.CONTEXT.get(socket));
  }
}
