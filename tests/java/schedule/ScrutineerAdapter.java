import java.time.Duration;
import org.springframework.scheduling.config.ScheduledTaskRegistrar;
import org.springframework.scheduling.support.ScheduledMethodRunnable;
import scrutineer.sim.Sim;

/** Lets Spring run the leader's work every ten minutes. Only beside a store does it come sooner. */
final class ScrutineerAdapter {
  private ScrutineerAdapter() {}

  /** Counts its runs. */
  public static final class Job {
    int runs;

    public void send() {
      runs++;
    }
  }

  public static void main(String[] arguments) {
    if (System.getenv("WITH_STORE") != null) {
      Sim.useStore("redis");
    }
    Sim.work(Job.class, "send");
    Sim.main(
        "schedule",
        () -> {
          Job job = new Job();
          var tasks = new ScheduledTaskRegistrar();
          tasks.addFixedDelayTask(new ScheduledMethodRunnable(job, "send"), Duration.ofMinutes(10));
          tasks.afterPropertiesSet();
          return () -> Sim.object("role", true, "runs", job.runs);
        });
  }
}
