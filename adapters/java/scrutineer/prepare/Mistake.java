package scrutineer.prepare;

/** A mistake is a fault in the user's code or setup. Its text names the cause and the remedy. */
final class Mistake extends RuntimeException {
  private static final long serialVersionUID = 1;

  Mistake(String text) {
    super(text);
  }
}
