package scrutineer.sched;

/** A stream gives seeded numbers by SplitMix64. The JDK's generators are patched to use it. */
public final class Stream {
  private long position;

  public static long mix(long first, long second) {
    long bits = first * 0x9E3779B97F4A7C15L + second;
    bits = (bits ^ bits >>> 30) * 0xBF58476D1CE4E5B9L;
    bits = (bits ^ bits >>> 27) * 0x94D049BB133111EBL;
    return bits ^ bits >>> 31;
  }

  public void reseed(long seed) {
    position = mix(seed, 1);
  }

  public long next() {
    return mix(++position, 0);
  }

  /** The bound counts as unsigned. */
  public long below(long bound) {
    return Long.remainderUnsigned(next(), bound);
  }
}
