package com.example;

import java.util.List;
import java.util.UUID;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import redis.clients.jedis.RedisClient;
import redis.clients.jedis.exceptions.JedisException;
import redis.clients.jedis.params.SetParams;

/** Holds a key in Redis, and trusts it for a little less than its ttl. */
public final class JedisLock {
  private static final long TTL_MILLIS = 15_000;
  private static final String RENEW =
      "return redis.call('get', KEYS[1]) == ARGV[1] and redis.call('pexpire', KEYS[1], ARGV[2])";

  private final RedisClient redis = RedisClient.create("redis", 6379);
  private final String token = UUID.randomUUID().toString();
  private volatile long leadsUntil = System.nanoTime();

  public boolean isLeader() {
    return System.nanoTime() - leadsUntil < 0;
  }

  private void attempt() {
    long asked = System.nanoTime();
    try {
      Object renewed = redis.eval(RENEW, List.of("leader"), List.of(token, "" + TTL_MILLIS));
      SetParams ifFree = SetParams.setParams().nx().px(TTL_MILLIS);
      if (Long.valueOf(1).equals(renewed) || redis.set("leader", token, ifFree) != null) {
        leadsUntil = asked + TimeUnit.MILLISECONDS.toNanos(TTL_MILLIS - 3000);
      }
    } catch (JedisException failure) {
      System.err.println(failure);
    }
  }

  public static void main(String[] arguments) {
    JedisLock lock = new JedisLock();
    Executors.newSingleThreadScheduledExecutor()
        .scheduleWithFixedDelay(lock::attempt, 0, 4, TimeUnit.SECONDS);
  }
}
