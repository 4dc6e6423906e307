package scrutineer.clients.schedules;

import java.time.Duration;
import java.time.ZonedDateTime;
import java.util.List;
import org.springframework.scheduling.config.CronTask;
import org.springframework.scheduling.config.ScheduledTaskRegistrar;
import org.springframework.scheduling.config.Task;
import org.springframework.scheduling.support.CronExpression;
import org.springframework.scheduling.support.CronTrigger;
import scrutineer.hook.Work;
import scrutineer.program.Declarations;
import scrutineer.sim.Sim;

/**
 * Lets Spring run the work under a store's lock each minute, if its schedule is rarer. A run could
 * never wait for many nights. Other tasks keep their times, since one of them may renew a lease.
 */
final class Jobs {
  private static final Duration LONGEST = Duration.ofMinutes(1);

  private Jobs() {}

  static void install() {
    if (Declarations.store == null || Work.NAMES.isEmpty()) {
      return;
    }
    Sim.assume("a job of Spring that is the leader's work is due at least once a minute");
    for (String kind : List.of("Cron", "FixedRate", "FixedDelay")) {
      String method = "schedule" + kind + "Task";
      Sim.replace(
          ScheduledTaskRegistrar.class,
          method,
          (registrar, arguments) -> {
            if (arguments[0] instanceof Task task && Work.NAMES.contains(task.toString())) {
              hasten(task);
            }
            return Sim.invoke(registrar, method, arguments);
          });
    }
  }

  private static void hasten(Task task) {
    if (task instanceof CronTask cron) {
      if (isRare(CronExpression.parse(cron.getExpression()))) {
        Sim.setField(task, "trigger", new CronTrigger("0 * * * * *"));
      }
      return;
    }
    for (String field : List.of("interval", "initialDelay")) {
      Object time = Sim.field(task, field);
      if (time instanceof Long milliseconds) { // Spring 5 has these.
        Sim.setField(task, field, Math.min(milliseconds, LONGEST.toMillis()));
      } else if (LONGEST.compareTo((Duration) time) < 0) {
        Sim.setField(task, field, LONGEST);
      }
    }
  }

  private static boolean isRare(CronExpression cron) {
    ZonedDateTime now = ZonedDateTime.now();
    ZonedDateTime first = cron.next(now);
    ZonedDateTime second = first == null ? null : cron.next(first);
    return second == null
        || second.isAfter(first.plus(LONGEST))
        || first.isAfter(now.plus(LONGEST));
  }
}
