package com.example;

import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisException;
import io.lettuce.core.ScriptOutputType;
import io.lettuce.core.api.sync.RedisCommands;
import java.time.Duration;
import java.time.Instant;
import java.util.UUID;

/** Takes or renews a key in one script. */
public final class LettuceLock {
  private static final String TAKE =
      "local holder = redis.call('get', KEYS[1]) "
          + "if holder and holder ~= ARGV[1] then return 0 end "
          + "redis.call('set', KEYS[1], ARGV[1], 'EX', 15) return 1";

  private final String token = UUID.randomUUID().toString();
  private volatile Instant leadsUntil = Instant.MIN;

  public boolean isLeader() {
    return Instant.now().isBefore(leadsUntil);
  }

  private void run(RedisCommands<String, String> redis) throws InterruptedException {
    while (true) {
      Instant asked = Instant.now();
      try {
        boolean holds = redis.eval(TAKE, ScriptOutputType.BOOLEAN, new String[] {"leader"}, token);
        leadsUntil = holds ? asked.plusSeconds(12) : Instant.MIN;
      } catch (RedisException failure) {
        System.err.println(failure);
      }
      Thread.sleep(4000);
    }
  }

  public static void main(String[] arguments) throws InterruptedException {
    var connection = RedisClient.create("redis://redis:6379").connect();
    connection.setTimeout(Duration.ofSeconds(3));
    new LettuceLock().run(connection.sync());
  }
}
