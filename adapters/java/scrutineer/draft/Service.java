package scrutineer.draft;

import java.lang.reflect.AccessFlag;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import scrutineer.json.Json;

/** Writes the adapter for a service with a store. It starts as it starts itself, by its main. */
final class Service {
  private static final String BOOT = "org/springframework/boot/.*SpringApplication(Builder)?";
  private static final String BEAN = "org/springframework/.*";

  private final Classes classes;
  private final List<Path> files;
  private final String store;
  private final List<Lease> leases;

  /** The name is empty, or the user's choice of a class or of its member. */
  Service(Classes classes, List<Path> files, String store, String name) {
    this.classes = classes;
    this.files = files;
    this.store = store;
    leases =
        Lease.allIn(classes).stream().filter(one -> name.isEmpty() || one.isCalled(name)).toList();
  }

  List<Map<String, Object>> candidates() {
    return leases.stream()
        .map(
            one ->
                Json.object(
                    "name",
                    one.name(),
                    "place",
                    classes.sourceOf(one.user()),
                    "shape",
                    one.shape()))
        .toList();
  }

  Drafter.Draft draft(String heading) {
    Lease lease = leases.isEmpty() ? null : leases.getFirst();
    Type user = lease != null ? lease.user() : classes.all().findFirst().orElseThrow();
    Optional<Type> main = mainNear(user);
    Text text = new Text(user.packageName());
    declareStore(text);
    if (lease != null && lease.isWork()) {
      text.guess("view", "only the holder of the lock may run " + lease.member());
      text.add("Sim.work(" + classOf(lease.owner(), user, text) + ", \"" + lease.member() + "\");");
    }
    if (main.filter(one -> classes.namesType(one, BOOT)).isPresent()) {
      declareBeans(user, text);
    }
    text.endDeclarations();
    String role = lease == null ? Text.fillIn("whether the node leads") : watch(lease, text);
    if (main.isPresent()) {
      text.guessUntilTrial("start", "main needs no arguments, and no variable from Sim.setEnv");
      text.add("Sim.runMain(" + classOf(main.get(), user, text) + ");");
    } else {
      Drafter.makeNode(classes, user, text, false);
    }
    if (role != null && lease != null) {
      text.guess("view", "the node acts on " + lease.member() + ", so that says who leads");
    }
    text.add("return () -> Sim.object(" + (role == null ? "" : "\"role\", " + role) + ");");
    return text.draft(heading, user);
  }

  private void declareStore(Text text) {
    Optional<String> tables = Stores.migrationsAmong(files).filter(_ -> store.equals("postgres"));
    String options = tables.map(one -> ", \"migrations\", \"" + one + "\"").orElse("");
    text.add("Sim.useStore(\"" + store + "\"" + options + ");");
  }

  private void declareBeans(Type user, Text text) {
    String beans =
        Stream.concat(
                Stream.of(user),
                classes
                    .all()
                    .filter(one -> classes.namesType(one, Stores.ELECTORS))
                    .filter(one -> !classes.namesType(one, ".*/SchedulerLock")))
            .filter(one -> one == user || classes.namesType(one, BEAN))
            .distinct()
            .map(one -> classOf(one, user, text))
            .collect(Collectors.joining(", "));
    text.guess("start", "no other bean matters to the election");
    text.add("Sim.startBeans(" + beans + ");");
    if (store.equals("postgres") && Stores.migrationsAmong(files).isPresent()) {
      text.add("System.setProperty(\"spring.flyway.enabled\", \"false\");");
      text.add("System.setProperty(\"spring.sql.init.mode\", \"never\");");
    }
  }

  /** Returns the code of the role, or null if the work alone says who leads. */
  private String watch(Lease lease, Text text) {
    String type = classOf(lease.owner(), lease.user(), text);
    if (lease.isWork()) {
      return null;
    } else if (lease.isStatic()) {
      return lease.roleIn(type);
    }
    text.add("var latest = Sim.latest(" + type + ");");
    return "latest.get().map(one -> " + lease.roleIn("one") + ")";
  }

  /** Of several programs, the one that names the election's class is the likeliest. */
  private Optional<Type> mainNear(Type user) {
    return classes
        .all()
        .filter(
            type ->
                classes
                    .declaredMethods(type)
                    .anyMatch(
                        one ->
                            one.methodName().equalsString("main")
                                && one.methodType().equalsString("([Ljava/lang/String;)V")))
        .min(
            Comparator.comparing((Type one) -> !one.equals(user))
                .thenComparing(one -> !classes.namesType(one, user.name().replaceAll("[.$]", ".")))
                .thenComparing(one -> !user.packageName().startsWith(one.packageName())));
  }

  /** The adapter lies in the package of the lease's user, and may not name every class. */
  private String classOf(Type type, Type user, Text text) {
    boolean isNear = type.packageName().equals(user.packageName()) && !type.name().contains("$");
    boolean isOfLibrary = classes.all().noneMatch(type::equals);
    return isNear || isOfLibrary || classes.has(type, AccessFlag.PUBLIC)
        ? text.nameOf(type) + ".class"
        : "Sim.type(\"" + type.name() + "\")";
  }
}
