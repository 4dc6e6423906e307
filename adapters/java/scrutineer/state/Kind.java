package scrutineer.state;

import java.io.File;
import java.io.FileDescriptor;
import java.lang.ref.Reference;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Timer;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TransferQueue;
import java.util.concurrent.locks.AbstractQueuedLongSynchronizer;
import java.util.concurrent.locks.AbstractQueuedSynchronizer;
import java.util.regex.Pattern;
import scrutineer.sched.Fiber;

/** A kind says how a state describes the objects of a class. */
public enum Kind {
  /** The state lacks these objects. */
  NOTHING,
  NUMBER,
  /** {@code toString} says all. */
  TEXT,
  ENUM,
  CLASS,
  TIME,
  ERROR,
  BYTES,
  FILE,
  REFERENCE,
  BUFFER,
  ARRAY,
  COLLECTION,
  MAP,
  /** The state has the items, and the threads that wait. */
  QUEUE,
  /** The state has the owner and the waiting threads, but not the nodes of their list. */
  LOCK,
  THREAD,
  POOL,
  FIBER,
  FIELDS;

  private static final List<Class<?>> TEXTS =
      List.of(
          CharSequence.class,
          Boolean.class,
          Character.class,
          Double.class,
          Float.class,
          BigInteger.class,
          BigDecimal.class,
          BitSet.class,
          UUID.class,
          Duration.class,
          ZoneId.class,
          Locale.class,
          Charset.class,
          Pattern.class,
          File.class,
          Path.class,
          URI.class,
          InetAddress.class,
          InetSocketAddress.class);

  static Kind of(Class<?> type) {
    if (type.isArray()) {
      return type == byte[].class ? BYTES : ARRAY;
    } else if (Enum.class.isAssignableFrom(type)) {
      return ENUM;
    } else if (Throwable.class.isAssignableFrom(type)) {
      return ERROR;
    } else if (Thread.class.isAssignableFrom(type)) {
      return THREAD;
    } else if (ThreadPoolExecutor.class.isAssignableFrom(type)
        || ForkJoinPool.class.isAssignableFrom(type)
        || type == Timer.class) {
      return POOL;
    } else if (Reference.class.isAssignableFrom(type)) {
      return REFERENCE;
    } else if (AbstractQueuedSynchronizer.class.isAssignableFrom(type)
        || AbstractQueuedLongSynchronizer.class.isAssignableFrom(type)) {
      return LOCK;
    } else if (type == Fiber.class) {
      return FIBER;
    }
    boolean isOfGuava = type.getName().startsWith("com.google.common.collect.");
    return type.getModule().isNamed() || isOfGuava ? ofJdk(type) : FIELDS;
  }

  private static Kind ofJdk(Class<?> type) {
    for (Class<?> one : TEXTS) {
      if (one.isAssignableFrom(type)) {
        return TEXT;
      }
    }
    if (type == Long.class || type == Integer.class || type == Short.class || type == Byte.class) {
      return NUMBER;
    } else if (type == Class.class) {
      return CLASS;
    } else if (type == Instant.class || type == LocalDateTime.class) {
      return TIME;
    } else if (type == FileDescriptor.class) {
      return FILE;
    } else if (ByteBuffer.class.isAssignableFrom(type)) {
      return BUFFER;
    } else if (BlockingQueue.class.isAssignableFrom(type)) {
      boolean hasWaitersAsItems =
          TransferQueue.class.isAssignableFrom(type) || type.getName().endsWith("SynchronousQueue");
      return hasWaitersAsItems ? FIELDS : QUEUE;
    } else if (Collection.class.isAssignableFrom(type)) {
      return COLLECTION;
    }
    return Map.class.isAssignableFrom(type) ? MAP : FIELDS;
  }
}
