package scrutineer.clients.shedlock;

import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import scrutineer.program.Cluster;
import scrutineer.program.Declarations;
import scrutineer.sim.Sim;
import scrutineer.step.Trail;

/** Adapts ShedLock. A project has only some of its modules, so this names their classes by text. */
final class Locks {
  private static final String SHEDLOCK = "net.javacrumbs.shedlock.";

  private Locks() {}

  static void install() {
    if (Declarations.store == null) {
      return;
    }
    // ShedLock tells its holders by a name that it reads only once.
    replace("support.Utils", "getHostname", (self, none) -> Cluster.me);
    Sim.assume("ShedLock holds a lock for at most 5 min, and for no more than 30 s after its job");
    shorten("getLockAtMostFor", Duration.ofMinutes(5));
    shorten("getLockAtLeastFor", Duration.ofSeconds(30));
    List.of("deleteLock", "setKeyExpiration").forEach(Locks::adviseSafeUpdate);
  }

  private static void replace(String className, String method, Sim.Body body) {
    String name = SHEDLOCK + className;
    if (ClassLoader.getSystemResource(name.replace('.', '/') + ".class") != null
        && Arrays.stream(Sim.type(name).getDeclaredMethods())
            .anyMatch(one -> one.getName().equals(method))) {
      Sim.replace(Sim.type(name), method, body);
    }
  }

  /** No run could wait for hours until the lock of a crashed node is free. */
  private static void shorten(String getter, Duration longest) {
    replace(
        "spring.aop.SpringLockConfigurationExtractor",
        getter,
        (self, arguments) ->
            Collections.min(List.of(longest, Sim.<Duration>invoke(self, getter, arguments))));
  }

  private static void adviseSafeUpdate(String method) {
    replace(
        "provider.redis.support.InternalRedisLockProvider",
        method,
        (provider, arguments) -> {
          if (!Sim.<Boolean>field(provider, "safeUpdate")) {
            Trail.explain(
                "ShedLock changes the key without testing its holder; set safeUpdate(true) in the"
                    + " builder of its RedisLockProvider");
          }
          return Sim.invoke(provider, method, arguments);
        });
  }
}
