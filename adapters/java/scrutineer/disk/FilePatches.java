package scrutineer.disk;

import java.io.File;
import java.io.FileDescriptor;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.invoke.MethodHandle;
import java.nio.file.Path;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.logging.FileHandler;
import jdk.internal.access.SharedSecrets;
import scrutineer.jvm.Internals;
import scrutineer.jvm.Patch;
import scrutineer.jvm.Slot;
import scrutineer.sched.Failures;
import scrutineer.sched.Scheduler;
import scrutineer.statics.LibraryStatics;
import scrutineer.step.Ending;
import scrutineer.step.Step;
import scrutineer.step.Trail;

/** Sees each change of a file before the JDK makes it, so that a crash or a failure can come. */
public final class FilePatches {
  // These are flags of Linux's open, and of the mode of a RandomAccessFile.
  private static final int WRITES_OR_CREATES = 1 | 2 | 0x40;
  private static final int TRUNCATES = 0x200;
  private static final int IS_READ_ONLY = 1;
  private static final int IS_SYNCHRONOUS = 4 | 8;

  private static final class OpenFile {
    String path;
    boolean syncsEachWrite;
  }

  /** The class is loaded late, since most nodes have no files. */
  private static final class Natives {
    static final MethodHandle SEEK =
        Internals.handle(
            Internals.type("sun.nio.ch.UnixFileDispatcherImpl"),
            "seek0",
            FileDescriptor.class,
            long.class);
    static final Class<?> LOCK_TABLE = Internals.type("sun.nio.ch.FileLockTable");
    static final Map<?, ?> LOCKS = (Map<?, ?>) Slot.of(LOCK_TABLE, "lockMap").get(LOCK_TABLE);
    static final Set<?> LOG_LOCKS;

    static {
      Internals.UNSAFE.ensureClassInitialized(FileHandler.class);
      LOG_LOCKS = (Set<?>) Slot.of(FileHandler.class, "locks").get(FileHandler.class);
    }
  }

  private static final ClassValue<Slot> DESCRIPTOR =
      new ClassValue<>() {
        @Override
        protected Slot computeValue(Class<?> type) {
          return Slot.of(type, "fd");
        }
      };

  private static final Map<FileDescriptor, OpenFile> OPEN = new IdentityHashMap<>();

  /** Code outside the nodes has opened these files of the folder. Those of loggers are missing. */
  private static final Map<FileDescriptor, String> SHARED = new WeakHashMap<>();

  /** The last write has gone to this file, which syncs itself. */
  private static OpenFile syncsNow;

  private FilePatches() {}

  /** Closes the files of the last node, as its crash would. */
  public static void restart() {
    if (OPEN.isEmpty()) {
      return;
    }
    try {
      for (FileDescriptor file : OPEN.keySet()) {
        SharedSecrets.getJavaIOFileDescriptorAccess().close(file);
      }
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
    OPEN.clear();
    Natives.LOCKS.clear();
    Natives.LOG_LOCKS.clear();
    syncsNow = null;
  }

  /** Returns what a state has of an open file. */
  public static String describe(FileDescriptor file) {
    OpenFile open = OPEN.get(file);
    try {
      return open == null || !file.valid()
          ? "closed"
          : open.path + " at " + (long) Natives.SEEK.invokeExact(file, -1L);
    } catch (Throwable failure) {
      throw Internals.rethrow(failure);
    }
  }

  /** Completes a write to a file that syncs itself. It is called before all else that shows. */
  static void finishWrite() {
    OpenFile written = syncsNow;
    syncsNow = null;
    if (written != null) {
      Disk.syncUnseen(written.path);
    }
  }

  /**
   * Returns the path on the node's disk that is about to change, or null if it is not the node's.
   */
  private static String changing(String path) {
    String inside = Folder.inside(path);
    if (!Scheduler.isInThread()) {
      if (inside != null && !new File(path).exists()) {
        Folder.IGNORED.add(inside);
      }
      return null;
    } else if (inside == null && !path.startsWith("/dev/")) {
      throw Ending.refuse(
          "the code changes " + path + ", outside the node's disk,",
          "let the adapter give it a relative path, or one below Sim.folder()");
    } else if (Folder.IGNORED.contains(inside)) {
      throw Ending.refuse(
          "the code changes " + inside + ", which all nodes share,",
          "make that file in the node's start, not in main or in the initialiser of an enum or a"
              + " library");
    }
    return inside;
  }

  private static void mayFail(String what) throws IOException {
    Step step = Step.current;
    if (++step.writes == step.failingWrite) {
      Ending.hasHadFault = true;
      Trail.explain("the disk fails as the node " + what);
      throw new Failures.Injected("No space left on device");
    }
  }

  private static void change(String verb, String path, boolean canFail) throws IOException {
    String inside = changing(path);
    if (inside != null) {
      if (canFail) {
        mayFail(verb + " " + inside);
      }
      Disk.beforeWrite(verb + " " + inside);
    }
  }

  private static void track(FileDescriptor file, String path, boolean syncsEachWrite) {
    String inside = path == null ? null : Folder.inside(path);
    if (inside != null && !Scheduler.isInThread()) {
      if (!Folder.IGNORED.contains(inside) && new File(path).isFile()) {
        LibraryStatics.requireUnread("file " + inside);
      }
      if (!LibraryStatics.isInLeftOutInitialiser()) {
        SHARED.put(file, inside);
      }
    } else if (inside != null) {
      OPEN.keySet().removeIf(one -> !one.valid());
      OpenFile open = OPEN.computeIfAbsent(file, unknown -> new OpenFile());
      open.path = inside;
      open.syncsEachWrite |= syncsEachWrite;
    }
  }

  private static FileDescriptor descriptorOf(Object file) {
    return file instanceof FileDescriptor given
        ? given
        : (FileDescriptor) DESCRIPTOR.get(file.getClass()).get(file);
  }

  @Patch.Before("java.io.FileInputStream.open")
  public static void openToRead(Object stream, String path) {
    track(descriptorOf(stream), path, false);
  }

  @Patch.Before("java.io.FileOutputStream.open")
  public static void openToWrite(Object stream, String path, boolean appends) throws IOException {
    change(appends ? "opens" : "truncates", path, true);
    track(descriptorOf(stream), path, false);
  }

  @Patch.Before("java.io.RandomAccessFile.open")
  public static void openRandomly(Object file, String path, int mode) throws IOException {
    if ((mode & IS_READ_ONLY) == 0) {
      change("opens", path, true);
    }
    track(descriptorOf(file), path, (mode & IS_SYNCHRONOUS) != 0);
  }

  @Patch.Before("sun.nio.fs.UnixNativeDispatcher.open")
  public static void openPath(Object path, int flags) throws IOException {
    if ((flags & WRITES_OR_CREATES) != 0) {
      change((flags & TRUNCATES) != 0 ? "truncates" : "opens", path.toString(), true);
    }
  }

  @Patch.Before("sun.nio.ch.FileChannelImpl.open")
  public static void openChannel(
      FileDescriptor file, String path, boolean reads, boolean writes, boolean syncs) {
    track(file, path, syncs);
  }

  @Patch.Before({
    "java.io.FileOutputStream.write",
    "java.io.RandomAccessFile.implWrite",
    "java.io.RandomAccessFile.implWriteBytes",
    "java.io.RandomAccessFile.setLength",
    "sun.nio.ch.FileChannelImpl.write",
    "sun.nio.ch.FileChannelImpl.truncate",
    "sun.nio.ch.FileChannelImpl.transferFrom"
  })
  public static void write(Object file) throws IOException {
    OpenFile open = OPEN.get(descriptorOf(file));
    if (open != null) {
      change("writes", open.path, true);
      syncsNow = open.syncsEachWrite ? open : null;
    } else if (SHARED.get(descriptorOf(file)) instanceof String path) {
      changing(path);
    }
  }

  @Patch.Before("sun.nio.ch.FileChannelImpl.transferTo")
  public static void transfer(Object source, long position, long count, Object target)
      throws IOException {
    if (target.getClass() == source.getClass()) {
      write(target);
    }
  }

  /** The real sync would only take time. */
  @Patch.Instead("java.io.FileDescriptor.sync")
  public static void sync(Object file) throws IOException {
    OpenFile open = OPEN.get(descriptorOf(file));
    if (open != null) {
      mayFail("syncs " + open.path);
      Disk.sync(open.path);
    }
  }

  @Patch.Instead("sun.nio.ch.FileChannelImpl.force")
  public static void force(Object channel, boolean hasMetadata) throws IOException {
    sync(channel);
  }

  @Patch.Before("sun.nio.ch.FileChannelImpl.map")
  public static void map(Object channel) {
    if (OPEN.containsKey(descriptorOf(channel))) {
      throw Ending.refuse(
          "the code maps a file into memory", "choose a store that writes, or replace it");
    }
  }

  @Patch.Before("java.io.UnixFileSystem.delete")
  public static void delete(Object system, File file) throws IOException {
    change("deletes", file.getPath(), false);
  }

  @Patch.Before("java.io.UnixFileSystem.createDirectory")
  public static void makeFolder(Object system, File file) throws IOException {
    if (!file.exists()) {
      change("creates", file.getPath(), false);
    }
  }

  @Patch.Before("java.io.UnixFileSystem.createFileExclusively")
  public static void create(Object system, String path) throws IOException {
    change("creates", path, true);
  }

  @Patch.Before({"sun.nio.fs.UnixNativeDispatcher.unlink", "sun.nio.fs.UnixNativeDispatcher.rmdir"})
  public static void deletePath(Object path) throws IOException {
    change("deletes", path.toString(), true);
  }

  @Patch.Before("sun.nio.fs.UnixNativeDispatcher.mkdir")
  public static void makeFolderAt(Object path) throws IOException {
    makeFolder(null, ((Path) path).toFile());
  }

  @Patch.Before("java.io.UnixFileSystem.rename")
  public static void rename(Object system, File from, File to) {
    String source = changing(from.getPath());
    String target = changing(to.getPath());
    if (source != null && target != null) {
      Disk.beforeRename(source, target);
      for (OpenFile open : OPEN.values()) {
        open.path = open.path.equals(source) ? target : open.path;
      }
    }
  }

  @Patch.Before("sun.nio.fs.UnixNativeDispatcher.rename")
  public static void renamePath(Object from, Object to) throws IOException {
    if (Scheduler.isInThread()) {
      mayFail("renames " + from);
    }
    rename(null, ((Path) from).toFile(), ((Path) to).toFile());
  }

  @Patch.Before({
    "sun.nio.fs.UnixNativeDispatcher.link",
    "sun.nio.fs.UnixNativeDispatcher.symlink",
    "sun.nio.fs.UnixNativeDispatcher.mknod",
    "sun.nio.fs.UnixNativeDispatcher.unlinkat",
    "sun.nio.fs.UnixNativeDispatcher.renameat",
    "sun.nio.ch.SimpleAsynchronousFileChannelImpl.open"
  })
  public static void unsupported() {
    throw Ending.refuse(
        "the code makes a link, or uses an asynchronous or secure file operation",
        "replace that method with Sim.replace");
  }
}
