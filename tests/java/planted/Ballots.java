import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import scrutineer.sim.Sim;

/** Each ballot has one planted bug, and a mended twin. */
final class Ballots {
  private Ballots() {}

  /** The vote is in a static field, and a crash loses it. */
  static final class InStaticField implements Election.Ballot {
    private static String vote = Sim.load(null);
    private final boolean isMended;

    InStaticField(boolean isMended) {
      this.isMended = isMended;
    }

    @Override
    public synchronized boolean cast(String candidate) {
      if (vote == null) {
        vote = candidate;
        if (isMended) {
          Sim.store(candidate);
        }
      }
      return vote.equals(candidate);
    }
  }

  /** The vote is in a thread local, which works only if one thread casts all votes. */
  static final class InThreadLocal implements Election.Ballot {
    private final ThreadLocal<String> vote = new ThreadLocal<>();
    private final ExecutorService clerks;

    InThreadLocal(boolean isMended) {
      clerks = Executors.newFixedThreadPool(isMended ? 1 : 2);
    }

    @Override
    public boolean cast(String candidate) throws Exception {
      return clerks
          .submit(
              () -> {
                if (vote.get() == null) {
                  vote.set(candidate);
                }
                return vote.get().equals(candidate);
              })
          .get();
    }
  }

  /** Another request may come between the test and the write. */
  static final class InTwoSections implements Election.Ballot {
    private final boolean isMended;
    private String vote;

    InTwoSections(boolean isMended) {
      this.isMended = isMended;
    }

    @Override
    public boolean cast(String candidate) {
      synchronized (this) {
        if (vote != null) {
          return vote.equals(candidate);
        }
      }
      synchronized (this) {
        if (vote == null || !isMended) {
          vote = candidate;
        }
        return vote.equals(candidate);
      }
    }
  }

  /** Two workers wait for requests. The first usually gets them all, but each has its own vote. */
  static final class WithTwoWaiters implements Election.Ballot {
    private record Job(String candidate, CompletableFuture<Boolean> result) {}

    private final Deque<Job> jobs = new ArrayDeque<>();

    WithTwoWaiters(boolean isMended) {
      String[] first = new String[1];
      String[] second = isMended ? first : new String[1];
      new Thread(() -> work(first)).start();
      new Thread(() -> work(second)).start();
    }

    private synchronized void work(String[] vote) {
      try {
        while (true) {
          for (Job job = jobs.poll(); job != null; job = jobs.poll()) {
            vote[0] = vote[0] == null ? job.candidate : vote[0];
            job.result.complete(vote[0].equals(job.candidate));
          }
          wait();
        }
      } catch (InterruptedException stopped) {
        Thread.currentThread().interrupt();
      }
    }

    @Override
    public boolean cast(String candidate) throws Exception {
      Job job = new Job(candidate, new CompletableFuture<>());
      synchronized (this) {
        jobs.add(job);
        notifyAll();
      }
      return job.result.get();
    }
  }

  /** The vote is in a file that nothing syncs, so a loss of power takes it back. */
  static final class WithoutSync implements Election.Ballot {
    private static final Path FILE = Path.of("vote");
    private final boolean isMended;

    WithoutSync(boolean isMended) {
      this.isMended = isMended;
    }

    @Override
    public synchronized boolean cast(String candidate) throws IOException {
      if (!Files.exists(FILE) || Files.size(FILE) == 0) {
        try (FileOutputStream out = new FileOutputStream(FILE.toFile())) {
          out.write(candidate.getBytes(StandardCharsets.UTF_8));
          if (isMended) {
            out.getFD().sync();
          }
        }
      }
      return Files.readString(FILE).equals(candidate);
    }
  }

  /** Each request writes the file anew, and a crash may come while it is empty. */
  static final class WithTruncation implements Election.Ballot {
    private static final Path FILE = Path.of("vote");
    private final boolean isMended;

    WithTruncation(boolean isMended) {
      this.isMended = isMended;
    }

    @Override
    public synchronized boolean cast(String candidate) throws IOException {
      String vote = Files.exists(FILE) && Files.size(FILE) > 0 ? Files.readString(FILE) : candidate;
      if (isMended) {
        Files.move(Files.writeString(Path.of("next"), vote), FILE, StandardCopyOption.ATOMIC_MOVE);
      } else {
        Files.writeString(FILE, vote);
      }
      return vote.equals(candidate);
    }
  }

  /** A task fails for a refused candidate, and nobody reads its future. */
  static final class WithSwallowedException implements Election.Ballot {
    private final ExecutorService auditor = Executors.newSingleThreadExecutor();
    private final boolean isMended;
    private String vote;

    WithSwallowedException(boolean isMended) {
      this.isMended = isMended;
    }

    @Override
    public synchronized boolean cast(String candidate) {
      vote = vote == null ? candidate : vote;
      String winner = vote.equals(candidate) || isMended ? vote : null;
      auditor.submit(() -> winner.length());
      return vote.equals(candidate);
    }
  }
}
