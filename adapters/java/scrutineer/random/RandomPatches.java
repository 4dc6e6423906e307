package scrutineer.random;

import java.util.Base64;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import scrutineer.clock.Clock;
import scrutineer.jvm.Patch;
import scrutineer.jvm.Slot;
import scrutineer.sched.Stream;
import scrutineer.step.Ending;

/** Lets the JDK's generators take their numbers from {@link Draws}. */
public final class RandomPatches {
  /** A Random has this seed if the code has given it none, or the time. */
  private static final long UNSEEDED = 0x5C12_7171_EE12L;

  private static final long MULTIPLIER = 0x5DEECE66DL;
  private static final long MASK = (1L << 48) - 1;
  private static final int FRACTIONS = 1 << 20;
  private static final Slot SEED = Slot.of(Random.class, "seed");

  private RandomPatches() {}

  @Patch.Instead("java.util.Random.seedUniquifier")
  public static long uniquifier() {
    return 0;
  }

  @Patch.Instead("java.util.Random.initialScramble")
  public static long scramble(long seed) {
    return Clock.momentOf(seed) != 0 ? UNSEEDED : (seed ^ MULTIPLIER) & MASK;
  }

  /** A constant seed gives every node the same numbers, which may be the bug. */
  private static AtomicLong fixedSeedOf(Object generator) {
    AtomicLong seed =
        generator.getClass() == Random.class ? (AtomicLong) SEED.get(generator) : null;
    return seed == null || seed.get() == UNSEEDED ? null : seed;
  }

  private static long below(Object generator, long range) {
    AtomicLong seed = fixedSeedOf(generator);
    if (seed != null && Clock.isReal) {
      return Long.remainderUnsigned(Stream.mix(seed.incrementAndGet(), 0), range);
    }
    return Draws.below(range, seed != null);
  }

  private static long bits(Object generator) {
    AtomicLong seed = fixedSeedOf(generator);
    return seed != null && Clock.isReal
        ? Stream.mix(seed.incrementAndGet(), 0)
        : Draws.id(seed != null);
  }

  @Patch.Instead({
    "java.util.Random.nextLong",
    "java.util.SplittableRandom.nextLong",
    "java.util.concurrent.ThreadLocalRandom.nextLong"
  })
  public static long nextLong(Object generator) {
    return bits(generator);
  }

  @Patch.Instead({
    "java.util.Random.nextInt",
    "java.util.SplittableRandom.nextInt",
    "java.util.concurrent.ThreadLocalRandom.nextInt"
  })
  public static int nextInt(Object generator) {
    int value = (int) bits(generator);
    Draws.name(Integer.toString(value));
    return value;
  }

  @Patch.Instead({
    "java.util.Random.nextInt",
    "jdk.internal.util.random.RandomSupport.boundedNextInt"
  })
  public static int nextInt(Object generator, int bound) {
    if (bound <= 0) {
      throw new IllegalArgumentException("bound must be positive");
    }
    return (int) below(generator, bound);
  }

  @Patch.Instead("jdk.internal.util.random.RandomSupport.boundedNextInt")
  public static int nextInt(Object generator, int origin, int bound) {
    return origin < bound
        ? (int) (origin + below(generator, (long) bound - origin))
        : nextInt(generator);
  }

  @Patch.Instead("jdk.internal.util.random.RandomSupport.boundedNextLong")
  public static long nextLong(Object generator, long bound) {
    return below(generator, bound);
  }

  @Patch.Instead("jdk.internal.util.random.RandomSupport.boundedNextLong")
  public static long nextLong(Object generator, long origin, long bound) {
    return origin < bound ? origin + below(generator, bound - origin) : bits(generator);
  }

  @Patch.Instead({
    "java.util.Random.nextDouble",
    "java.util.concurrent.ThreadLocalRandom.nextDouble",
    "java.util.random.RandomGenerator.nextDouble"
  })
  public static double nextDouble(Object generator) {
    return (below(generator, FRACTIONS) + 0.5) / FRACTIONS;
  }

  /** This form of the Box-Muller method gives about 0 for two numbers near the middle. */
  @Patch.Instead("java.util.Random.nextGaussian")
  public static double nextGaussian(Object generator) {
    double radius = Math.sqrt(-2 * Math.log(nextDouble(generator)));
    return radius * Math.sin(2 * Math.PI * nextDouble(generator));
  }

  @Patch.Instead({
    "java.util.Random.nextFloat",
    "java.util.concurrent.ThreadLocalRandom.nextFloat",
    "java.util.random.RandomGenerator.nextFloat"
  })
  public static float nextFloat(Object generator) {
    return (float) nextDouble(generator);
  }

  @Patch.Instead({
    "java.util.Random.nextBoolean",
    "java.util.concurrent.ThreadLocalRandom.nextBoolean",
    "java.util.random.RandomGenerator.nextBoolean"
  })
  public static boolean nextBoolean(Object generator) {
    return below(generator, 2) == 1;
  }

  @Patch.Instead({
    "java.util.Random.nextBytes",
    "java.util.SplittableRandom.nextBytes",
    "java.security.SecureRandom.nextBytes"
  })
  public static void nextBytes(Object generator, byte[] bytes) {
    long bits = bits(generator);
    for (int i = 0; i < bytes.length; i++) {
      bytes[i] = (byte) ((i < 8 ? bits : Stream.mix(bits, i / 8)) >>> 56 - 8 * (i % 8));
    }
    if (bytes.length >= 6) {
      Draws.name(Base64.getEncoder().encodeToString(bytes).substring(0, 8));
    }
  }

  @Patch.Instead("java.util.UUID.randomUUID")
  public static UUID randomUuid() {
    long bits = Draws.id(false);
    long high = bits & ~0xF000L | 0x4000;
    Draws.name(Long.toString(high));
    return new UUID(high, Stream.mix(bits, 1) >>> 2 | Long.MIN_VALUE);
  }

  @Patch.Before("java.util.random.RandomGeneratorFactory.create")
  public static void createOther() {
    throw Ending.refuse(
        "the code picks a generator of random numbers by name", "use Random or ThreadLocalRandom");
  }
}
