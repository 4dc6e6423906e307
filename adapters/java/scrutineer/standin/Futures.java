package scrutineer.standin;

import java.util.Arrays;
import java.util.concurrent.ForkJoinTask;
import java.util.concurrent.FutureTask;
import java.util.function.BiConsumer;
import java.util.function.Function;
import scrutineer.jvm.Internals;
import scrutineer.jvm.Mode;
import scrutineer.jvm.Patch;
import scrutineer.jvm.Slot;
import scrutineer.sched.Failures;

/** Sees which exceptions the JDK's futures swallow, and which of those the code then reads. */
public final class Futures {
  private static final Class<?> RESULT =
      Internals.type("java.util.concurrent.CompletableFuture$AltResult");
  private static final Slot OF_STAGE = Slot.of(RESULT, "ex");
  private static final Slot OUTCOME = Slot.of(FutureTask.class, "outcome");
  private static final Slot AUX = Slot.of(ForkJoinTask.class, "aux");
  private static final Slot OF_AUX = Slot.of(AUX.field.getType(), "ex");

  private Futures() {}

  @Patch.Before({
    "java.util.concurrent.FutureTask.setException",
    "java.util.concurrent.ForkJoinTask.trySetThrown"
  })
  public static void swallow(Object future, Throwable failure) {
    Failures.swallow(failure);
  }

  /** The overload with a second parameter only hands an older exception on to the next stage. */
  @Patch.Before(value = "java.util.concurrent.CompletableFuture.encodeThrowable", isExact = true)
  public static void swallowInStage(Throwable failure) {
    Failures.swallow(failure);
  }

  /** The callback of exceptionallyCompose gets the exception in one of two places. */
  @Patch.Call(
      to = "java.util.function.Function.apply",
      in = {
        "java.util.concurrent.CompletableFuture",
        "java.util.concurrent.CompletableFuture$UniComposeExceptionally"
      })
  public static Object apply(Function<Object, Object> callback, Object argument) {
    if (argument instanceof Throwable failure) {
      Failures.read(failure);
    }
    return callback.apply(argument);
  }

  /** The JDK hands on the exception of a callback of whenComplete as if it were an older one. */
  @Patch.Call(
      to = "java.util.function.BiConsumer.accept",
      in = "java.util.concurrent.CompletableFuture")
  public static void callBack(BiConsumer<Object, Object> callback, Object value, Object failure) {
    try {
      callback.accept(value, failure);
    } catch (Throwable thrown) {
      Failures.swallow(thrown);
      throw thrown;
    }
  }

  @Patch.Before({
    "java.util.concurrent.FutureTask.report",
    "java.util.concurrent.FutureTask.exceptionNow"
  })
  public static void readTask(Object future) {
    if (OUTCOME.get(future) instanceof Throwable failure && !Mode.off(Futures::isOnlyAwaited)) {
      Failures.read(failure);
    }
  }

  /** The JDK's invokeAll calls get only to wait, and drops the exception. */
  private static boolean isOnlyAwaited() {
    return Arrays.stream(new Throwable().getStackTrace())
        .dropWhile(frame -> !frame.getClassName().equals(FutureTask.class.getName()))
        .takeWhile(frame -> frame.getClassName().startsWith("java.util.concurrent."))
        .anyMatch(frame -> frame.getMethodName().equals("invokeAll"));
  }

  @Patch.Before("java.util.concurrent.ForkJoinTask.getException")
  public static void readForked(Object future) {
    Object aux = AUX.get(future);
    if (aux != null && OF_AUX.get(aux) instanceof Throwable failure) {
      Failures.read(failure);
    }
  }

  @Patch.Before({
    "java.util.concurrent.CompletableFuture.reportGet",
    "java.util.concurrent.CompletableFuture.reportJoin"
  })
  public static void readResult(Object result) {
    if (RESULT.isInstance(result) && OF_STAGE.get(result) instanceof Throwable failure) {
      Failures.read(failure);
    }
  }

  @Patch.Before({
    "java.util.concurrent.CompletableFuture.uniWhenComplete",
    "java.util.concurrent.CompletableFuture.uniHandle",
    "java.util.concurrent.CompletableFuture.uniExceptionally"
  })
  public static void handle(Object stage, Object result, Object callback) {
    // The runtime's own callbacks show an exception to nobody.
    if (callback.getClass().getClassLoader() != null) {
      readResult(result);
    }
  }
}
