package scrutineer.clients.shedlock;

import java.util.Arrays;
import java.util.List;
import net.javacrumbs.shedlock.provider.redis.support.InternalRedisLockProvider;
import scrutineer.sim.Sim;
import scrutineer.step.Trail;

/** Lets a finding name the option that keeps ShedLock from freeing a rival's lock in Redis. */
final class Releases {
  private static final String OPTION = "safeUpdate";

  private Releases() {}

  static void install() {
    Class<?> type = InternalRedisLockProvider.class;
    if (Arrays.stream(type.getDeclaredFields()).noneMatch(one -> one.getName().equals(OPTION))) {
      return;
    }
    for (String method : List.of("deleteLock", "setKeyExpiration")) {
      Sim.replace(
          type,
          method,
          (provider, arguments) -> {
            if (!Sim.<Boolean>field(provider, OPTION)) {
              Trail.explain(
                  "ShedLock changes the key without testing its holder; set "
                      + OPTION
                      + "(true) in the builder of its RedisLockProvider");
            }
            return Sim.invoke(provider, method, arguments);
          });
    }
  }
}
