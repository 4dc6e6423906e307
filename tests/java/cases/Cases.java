import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.logging.FileHandler;
import library.Registry;
import scrutineer.sim.Sim;

/** Each public method is one case. It runs at each timeout, and may show something in the view. */
public final class Cases {
  record Stamped(long sent, long ignored) {}

  record Lost() {}

  record Rich(
      TimeUnit unit,
      long[] numbers,
      Map<String, Long> map,
      TreeSet<Integer> set,
      Optional<Duration> time,
      Object any,
      char letter,
      double share,
      List<Lost> list,
      String type) {
    @Override
    public String toString() {
      return List.of(
              unit,
              Arrays.toString(numbers),
              map,
              set,
              time,
              any,
              any.getClass(),
              letter,
              share,
              list,
              type)
          .toString();
    }
  }

  static final class Intended extends RuntimeException {
    private static final long serialVersionUID = 1;
  }

  /** A start runs this initialiser anew, so each node has its own name here. */
  static final class Own {
    static final String NODE = Sim.me();
    static int count;
  }

  /** An enum is initialised only once, so a start must put its fields back. */
  enum Singleton {
    INSTANCE;
    final BitSet votes = new BitSet();
    final StringBuilder text = new StringBuilder();
  }

  /** No node runs this initialiser, so what it makes is there for all nodes. */
  enum Store {
    INSTANCE;
    final RandomAccessFile file;

    Store() {
      try {
        Files.createDirectories(Path.of("data"));
        file = new RandomAccessFile("shared", "rw");
      } catch (IOException failure) {
        throw new UncheckedIOException(failure);
      }
    }

    Path folder() {
      return Path.of("data");
    }
  }

  Object seen;
  Object received;
  private Object kept;
  private int rounds;
  private long first;
  private long second;
  private UUID id;
  private Future<?> future;
  private boolean isReady;

  static String[] names() {
    return Arrays.stream(Cases.class.getDeclaredMethods())
        .filter(one -> Modifier.isPublic(one.getModifiers()))
        .map(Method::getName)
        .sorted()
        .toArray(String[]::new);
  }

  public void idle() {}

  public void ownStatics() {
    Own.count++;
    seen = Own.NODE;
  }

  public void showOwnStatics() {
    seen = Own.NODE + ++Own.count;
  }

  public void libraryStatics() {
    Registry.next();
  }

  public void showLibraryStatics() {
    Registry.Plugin.load();
    Registry.NAMES.add(Sim.me());
    seen = Registry.NAMES + " " + Registry.next();
  }

  public void showWeakMap() {
    Registry.OPEN.put(Sim.me().intern(), "");
    seen = new java.util.TreeSet<>(Registry.OPEN.keySet()).toString();
  }

  public void showSingleton() {
    Singleton.INSTANCE.votes.flip(Sim.number(Sim.me()));
    seen = Singleton.INSTANCE.votes + " " + Singleton.INSTANCE.text.append(Sim.me());
  }

  public void properties() {
    seen = System.setProperty("mark", Sim.me() + System.getProperty("mark", ""));
  }

  /** Its constructor runs once in a process, so it must not read what belongs to one node. */
  enum FromProperty {
    INSTANCE;
    final String id = System.getProperty("id");
  }

  enum FromFile {
    INSTANCE;
    final String id;

    FromFile() {
      try {
        id = Files.readString(Path.of("own-id"));
      } catch (IOException failure) {
        throw new IllegalStateException(failure);
      }
    }
  }

  enum Buffers {
    INSTANCE;
    final ByteBuffer bytes = ByteBuffer.allocate(8);
    final StringBuffer text = new StringBuffer();
  }

  public void singletonFromProperty() {
    System.setProperty("id", Sim.me());
    seen = FromProperty.INSTANCE.id;
  }

  public void singletonFromFile() throws IOException {
    Files.writeString(Path.of("own-id"), Sim.me());
    seen = FromFile.INSTANCE.id;
  }

  public void showBuffers() {
    seen =
        Buffers.INSTANCE.text.append(Sim.me())
            + " "
            + Buffers.INSTANCE.bytes.put((byte) 1).position();
  }

  public void libraryThread() {
    Registry.Daemon.load();
  }

  /** The two timestamps take turns in being the older one, and both are always old. */
  public void oldTimestamps() throws InterruptedException {
    if (first < second) {
      first = System.nanoTime();
    } else {
      second = System.nanoTime();
    }
    Thread.sleep(10);
  }

  /** Both lists are empty, but only one can take an item. */
  public void classOfCollection() {
    kept = kept instanceof ArrayList ? List.of() : new ArrayList<>();
  }

  public void causeOfException() {
    boolean wasTimeout =
        kept instanceof Throwable last && last.getCause() instanceof TimeoutException;
    kept = new ExecutionException(wasTimeout ? new IOException() : new TimeoutException());
  }

  public void timestampInMessage() {
    Sim.send("n2", new Stamped(System.currentTimeMillis(), 0));
  }

  public void ignoredTimestamp() {
    Sim.send("n2", new Stamped(0, System.currentTimeMillis()));
  }

  public void lostMessage() {
    Sim.send("n2", new Lost());
  }

  public void richMessage() {
    Rich rich =
        new Rich(
            TimeUnit.DAYS,
            new long[] {-1, Long.MAX_VALUE},
            Map.of("é\n", 2L),
            new TreeSet<>(List.of(2, 1)),
            Optional.of(Duration.ofMillis(5)),
            (short) 3,
            'x',
            0.5,
            List.of(new Lost()),
            "own");
    seen = rich;
    Sim.send("n2", rich);
  }

  public void newIds() {
    UUID next = UUID.randomUUID();
    seen = next.equals(id) ? "repeated" : "new";
    id = next;
  }

  public void rangeEnds() {
    seen = new Random().nextInt(150);
  }

  public void addFirst() {
    new ConcurrentLinkedDeque<>().addFirst(++rounds);
  }

  public void push() {
    new ConcurrentLinkedDeque<>().push(++rounds);
  }

  public void asksItself() throws IOException {
    long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(5);
    while (System.nanoTime() < deadline) {
      Sim.call(Sim.me(), "who leads?");
    }
    seen = "gave up";
  }

  public void immutableOrder() {
    seen = List.of(Set.of(1, 2), Set.of(1, 2, 3, 4, 5), Map.of(1, 1, 2, 2, 3, 3)).toString();
  }

  interface Counter {
    int next();

    default int twice() {
      return next() + next();
    }
  }

  public void defaultMethod() {
    seen = Sim.proxy(Counter.class, (method, arguments) -> 3).twice();
  }

  public void replacement() {
    seen = replaced(1);
  }

  private int replaced(int value) {
    return 10 * value;
  }

  public void uncaught() {
    new Thread(() -> List.of().getFirst()).start();
  }

  public void intended() {
    new Thread(
            () -> {
              throw new Intended();
            })
        .start();
  }

  public void unreadStage() {
    CompletableFuture.supplyAsync(() -> "x").thenApply(Integer::parseInt);
  }

  public void readLater() throws InterruptedException {
    try {
      seen = future == null ? null : future.get();
    } catch (ExecutionException failure) {
      seen = "read";
    }
    future = CompletableFuture.supplyAsync(() -> Integer.parseInt("x"));
  }

  public void unreadCallback() {
    CompletableFuture.completedFuture("x").whenComplete((text, failure) -> Long.parseLong(text));
  }

  public void readCallback() {
    CompletableFuture.<String>failedFuture(new IOException())
        .whenComplete((text, failure) -> text.length())
        .exceptionally(failure -> "read");
  }

  public void unreadBatch() throws InterruptedException {
    Executors.newCachedThreadPool().invokeAll(List.of(() -> Short.parseShort("x")));
  }

  public void deadlock() {
    CountDownLatch both = new CountDownLatch(2);
    new Thread(() -> lockBoth(this, both, both)).start();
    new Thread(() -> lockBoth(both, this, both)).start();
  }

  private static void lockBoth(Object outer, Object inner, CountDownLatch both) {
    synchronized (outer) {
      both.countDown();
      try {
        both.await();
      } catch (InterruptedException stopped) {
        return;
      }
      synchronized (inner) {
        both.countDown();
      }
    }
  }

  public void lockUpgrade() {
    ReadWriteLock lock = new ReentrantReadWriteLock();
    lock.readLock().lock();
    lock.writeLock().lock();
  }

  public void exit() {
    System.exit(3);
  }

  public void busyLoop() {
    new Thread(
            () -> {
              while (!isReady) {
                rounds = 0;
              }
            })
        .start();
  }

  /** The heap has 1 GiB. */
  public void flood() {
    byte[] mebibyte = new byte[1 << 20];
    for (int i = 0; i < 2048; i++) {
      System.out.write(mebibyte, 0, mebibyte.length);
    }
  }

  public void hostName() throws java.net.UnknownHostException {
    seen = java.net.InetAddress.getLocalHost().getCanonicalHostName();
  }

  public void librarySpin() {
    Registry.Gate gate = new Registry.Gate();
    new Thread(gate::open).start();
    gate.pass();
    seen = "passed";
  }

  public void longLibrarySpin() {
    Registry.Gate gate = new Registry.Gate();
    CompletableFuture.delayedExecutor(50, TimeUnit.MILLISECONDS).execute(gate::open);
    gate.pass();
    seen = "passed";
  }

  public void lambdaInMessage() {
    Sim.send("n2", (Runnable) () -> {});
  }

  public void socket() throws IOException {
    new Socket("n2", 7000).close();
  }

  public void listener() throws IOException {
    new ServerSocket(0).close();
  }

  public void process() throws IOException {
    new ProcessBuilder("true").start();
  }

  public void nativeCode() {
    System.loadLibrary("absent");
  }

  public void foreignFile() throws IOException {
    Files.writeString(Path.of(System.getenv("FOREIGN_FILE")), "text");
  }

  public void mappedFile() throws IOException {
    try (RandomAccessFile file = new RandomAccessFile("mapped", "rw")) {
      file.getChannel().map(FileChannel.MapMode.READ_WRITE, 0, 8);
    }
  }

  public void storedProperties() throws IOException {
    try (Writer out = Files.newBufferedWriter(Path.of("state"))) {
      new Properties().store(out, null);
    }
  }

  public void logFile() throws IOException {
    if (kept == null) {
      kept = new FileHandler("log");
    }
  }

  public void sharedFolder() throws IOException {
    Path file = Store.INSTANCE.folder().resolve("state");
    seen = Files.exists(file);
    Files.writeString(file, "1");
  }

  public void sharedFile() throws IOException {
    Files.delete(Store.INSTANCE.folder().resolveSibling("shared"));
  }

  public void sharedOpenFile() throws IOException {
    Store.INSTANCE.file.write('1');
  }

  public void digest() throws NoSuchAlgorithmException {
    MessageDigest.getInstance("SHA-256");
  }

  public void hashOfClass() {
    seen = System.identityHashCode(Cases.class) == "Cases".hashCode();
  }

  public void unsyncedRename() throws IOException {
    try (RandomAccessFile file = new RandomAccessFile("next", "rwd")) {
      file.write('1');
    }
    Files.move(Path.of("next"), Path.of("state"));
  }
}
