package acme.rules;

/** Says who leads. The tests edit it, and see from the verdict which version has run. */
public final class Rule {
  private Rule() {}

  public static boolean leads(String name) {
    return name.equals("n1");
  }
}
