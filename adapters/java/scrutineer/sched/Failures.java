package scrutineer.sched;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeoutException;
import scrutineer.program.Declarations;
import scrutineer.program.Place;
import scrutineer.step.Ending;
import scrutineer.step.Trail;

/** Decides which exceptions are bugs: those that end a thread, or that stay in a future unread. */
public final class Failures {
  private static final int CAUSES_MAX = 10;

  /** A call or a write has failed, because Scrutineer has decided so. */
  public static final class Injected extends IOException {
    private static final long serialVersionUID = 1;

    public Injected(String message) {
      super(message);
    }
  }

  /** These exceptions, and all that they cause, tell of a fault or of an orderly stop. */
  private static final List<Class<?>> USUAL =
      List.of(
          Injected.class,
          InterruptedException.class,
          CancellationException.class,
          TimeoutException.class,
          RejectedExecutionException.class);

  private static final List<Throwable> UNREAD = new ArrayList<>();

  private Failures() {}

  static void restart() {
    UNREAD.clear();
  }

  /** Returns the exceptions that futures hold, and that no code has seen yet. */
  public static List<Throwable> unread() {
    return UNREAD;
  }

  /** Says whether this is a mistake of the programmer, and no way to report a failure. */
  public static boolean isSlip(Throwable failure) {
    return failure instanceof NullPointerException
        || failure instanceof ClassCastException
        || failure instanceof IndexOutOfBoundsException;
  }

  /** A store's client has exceptions of its own for each fault, often without any cause. */
  private static boolean isUsual(Throwable failure) {
    if (Declarations.store != null && failure instanceof Exception && !isSlip(failure)) {
      return true;
    }
    Throwable cause = failure;
    for (int i = 0; cause != null && i < CAUSES_MAX; i++, cause = cause.getCause()) {
      for (List<Class<?>> types : List.of(USUAL, Declarations.INTENDED_EXCEPTIONS)) {
        for (Class<?> type : types) {
          if (type.isInstance(cause)) {
            return true;
          }
        }
      }
    }
    return false;
  }

  /** Handles an exception that ends a thread. A usual one ends only that thread, as in Java. */
  public static void uncaught(Thread thread, Throwable failure) {
    if (Ending.isOver()) {
      return;
    } else if (!isUsual(failure)) {
      report("", failure);
      return;
    }
    Trail.explain(Scheduler.current + " ends with " + failure);
    try {
      thread.getUncaughtExceptionHandler().uncaughtException(thread, failure);
    } catch (Throwable second) {
      if (!isUsual(second)) {
        report("", second);
      }
    }
  }

  /** Ends the node with this exception. A mistake in the adapter is no finding. */
  public static void report(String preface, Throwable failure) {
    List<Place> places = Place.allOf(failure.getStackTrace());
    if (failure instanceof LinkageError && !(failure instanceof ExceptionInInitializerError)) {
      Ending.refuseMissingClass(failure + Place.suffix(places) + "; check the class path");
    } else if (!places.isEmpty()
        && !(failure instanceof AssertionError)
        && places.getFirst().isInAdapter()) {
      Ending.refuse("the adapter throws " + failure + " at " + places.getFirst());
    } else {
      String cause = failure.getCause() == null ? "" : ", caused by " + failure.getCause();
      Ending.panic(preface + failure + cause, places);
    }
  }

  /** Returns the exception with its first cause, and the line that has thrown it. */
  public static String describe(Throwable failure) {
    Throwable root = failure;
    for (int i = 0; root.getCause() != null && i < CAUSES_MAX; i++) {
      root = root.getCause();
    }
    return root.toString().strip().replaceAll("\\s+", " ")
        + Place.suffix(Place.allOf(root.getStackTrace()));
  }

  /** Is called when a future takes an exception that its task has thrown. */
  public static void swallow(Throwable failure) {
    Throwable cause = unwrapped(failure);
    if (!isUsual(cause) && !UNREAD.contains(cause)) {
      UNREAD.add(cause);
    }
  }

  /** Is called when a future hands its exception to the user's code. */
  public static void read(Throwable failure) {
    UNREAD.remove(unwrapped(failure));
    // If a callback throws after a failure, the JDK adds its exception to the older one.
    for (Throwable later : unwrapped(failure).getSuppressed()) {
      UNREAD.remove(unwrapped(later));
    }
  }

  private static Throwable unwrapped(Throwable failure) {
    boolean isWrapper = failure instanceof CompletionException && failure.getCause() != null;
    return isWrapper ? failure.getCause() : failure;
  }
}
