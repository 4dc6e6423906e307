import java.io.File;
import java.io.FileWriter;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;

/** Uses files and random numbers. */
final class Storing {
  private Storing() {}

  static void run() throws Exception {
    File folder = new File("data/log");
    Primitives.see(folder.mkdirs(), folder.mkdirs());
    Path first = folder.toPath().resolve("first");
    for (boolean appends : new boolean[] {false, true}) {
      try (FileWriter out = new FileWriter(first.toFile(), appends)) {
        out.write("text");
      }
    }
    try (RandomAccessFile file = new RandomAccessFile(first.toFile(), "rws")) {
      file.seek(2);
      file.writeShort(0x4142);
      file.setLength(7);
      file.getFD().sync();
    }
    try (FileChannel channel = FileChannel.open(first, StandardOpenOption.WRITE)) {
      Primitives.see(
          channel.tryLock().isValid(), channel.write(ByteBuffer.wrap(new byte[] {'!'}), 7));
      channel.force(true);
    }
    Path second =
        Files.move(first, Path.of("data/second").toAbsolutePath(), StandardCopyOption.ATOMIC_MOVE);
    Files.copy(second, first);
    Primitives.see(
        Files.readString(first),
        first.toFile().renameTo(new File("data/third")),
        first.toFile().delete());
    Primitives.attempt(() -> Files.readString(first));
    Primitives.attempt(() -> Files.createFile(second));
    try (Stream<Path> all = Files.walk(Path.of("data"))) {
      Primitives.see(all.map(Path::toString).sorted().toList());
    }
    Random random = new Random();
    long wide = ThreadLocalRandom.current().nextLong(5, 7);
    Primitives.see(
        random.nextInt(1),
        wide == 5 || wide == 6,
        Math.random() < 1,
        Math.abs(random.nextGaussian() + random.nextGaussian()) < 9,
        random.ints(50, 3, 5).allMatch(n -> n == 3 || n == 4));
    Primitives.see(UUID.randomUUID().equals(UUID.randomUUID()), UUID.randomUUID().version());
    Primitives.attempt(() -> random.nextInt(0));
  }
}
