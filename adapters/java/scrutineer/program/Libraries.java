package scrutineer.program;

import java.util.List;

/** Lists the libraries that get a special treatment, by the beginnings of their classes' names. */
public final class Libraries {
  /** The objects of loggers, metrics and serialisers are not part of a state. */
  private static final List<String> IGNORED =
      List.of(
          "org.slf4j.",
          "ch.qos.logback.",
          "org.apache.log4j.",
          "org.apache.logging.",
          "org.apache.commons.logging.",
          "java.util.logging.",
          "io.grpc.ConfiguratorRegistry",
          "io.micrometer.",
          "io.opencensus.",
          "io.opentelemetry.",
          "io.perfmark.",
          "io.prometheus.",
          "com.codahale.metrics.",
          "com.alibaba.fastjson.serializer.",
          "com.alibaba.fastjson.parser.",
          "com.esotericsoftware.",
          "com.fasterxml.jackson.databind.ObjectMapper",
          "com.google.gson.Gson",
          "com.google.protobuf.Descriptors",
          "org.apache.kafka.common.metrics.",
          "org.objenesis.",
          "tools.jackson.databind.ObjectMapper");

  /** These have no threads, and only caches in their static fields. So they run as they are. */
  private static final List<String> PLAIN =
      List.of(
          "com.alibaba.fastjson",
          "com.fasterxml.jackson.",
          "com.google.common.collect.",
          "com.google.gson.",
          "com.google.protobuf.",
          "org.aspectj.",
          "org.snakeyaml.",
          "org.springframework.aop.",
          "org.springframework.asm.",
          "org.springframework.cglib.",
          "org.springframework.core.annotation.",
          "org.springframework.core.convert.",
          "org.springframework.core.type.",
          "org.springframework.util.ConcurrentReferenceHashMap",
          "org.yaml.",
          "scrutineer.",
          "tools.jackson.");

  private Libraries() {}

  public static boolean isIgnored(String className) {
    return beginsWithAny(className, IGNORED);
  }

  public static boolean isRewritten(String className) {
    // Spring makes its proxies as it runs, and one name may get other code in another program.
    return !isIgnored(className)
        && !beginsWithAny(className, PLAIN)
        && !className.contains("CGLIB$$");
  }

  private static boolean beginsWithAny(String name, List<String> beginnings) {
    for (String one : beginnings) {
      if (name.startsWith(one)) {
        return true;
      }
    }
    return false;
  }
}
