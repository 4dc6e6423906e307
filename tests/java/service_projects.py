"""Lays out each service of services/ as a project of Maven, with the newest of its libraries."""
import shutil

from projects import HERE, write

BOOT = "org.springframework.boot:spring-boot-starter-"
SHEDLOCK = "net.javacrumbs.shedlock:shedlock-"
CURATOR = ["org.apache.curator:curator-recipes:5.9.0"]
POSTGRES = ["org.postgresql:postgresql:42.7.15", "com.zaxxer:HikariCP:7.1.0"]
LIBRARIES = {
    "Latch": CURATOR,
    "Selector": CURATOR,
    "JedisLock": ["redis.clients:jedis:8.0.2"],
    "LettuceLock": ["io.lettuce:lettuce-core:7.9.0.RELEASE"],
    "RedissonJob": ["org.redisson:redisson:4.8.0"],
    "AdvisoryLock": POSTGRES,
    "RowLease": POSTGRES,
    "Fabric8": ["io.fabric8:kubernetes-client:8.0.0"],
    "Official": ["io.kubernetes:client-java-extended:27.0.1"],
    "ShedLockJdbc": [BOOT + "jdbc", *POSTGRES, SHEDLOCK + "spring:7.12.0",
                     SHEDLOCK + "provider-jdbc-template:7.12.0"],
    "ShedLockRedis": [BOOT + "data-redis", SHEDLOCK + "spring:7.10.1",
                      SHEDLOCK + "provider-redis-spring:7.10.1"],
    "Integration": [BOOT + "jdbc", BOOT + "integration", *POSTGRES,
                    "org.springframework.integration:spring-integration-jdbc"],
}
DATABASE = "spring.datasource.url=jdbc:postgresql://db/billing?user=billing&socketTimeout=5\n"
RESOURCES = {
    "RowLease": {"schema.sql": "CREATE TABLE lease (id int PRIMARY KEY, holder text, "
                               "until timestamptz);\n"},
    "ShedLockJdbc": {
        "application.properties": DATABASE,
        "db/migration/V1__locks.sql":
            "CREATE TABLE shedlock (name text PRIMARY KEY, lock_until timestamp, "
            "locked_at timestamp, locked_by text);\n"
            "INSERT INTO shedlock VALUES ('invoices', '2020-01-01', '2020-01-01', '');\n"},
    "ShedLockRedis": {"application.properties": "spring.data.redis.host=redis\n"
                                                "spring.data.redis.timeout=3s\n"},
    "Integration": {
        "application.properties": DATABASE + "spring.datasource.hikari.connection-timeout=5000\n",
        "schema.sql":
            "CREATE TABLE int_lock (lock_key char(36), region text, client_id char(36), "
            "created_date timestamp, expired_after timestamp, PRIMARY KEY (lock_key, region));\n"},
}


def coordinates(library):
    names = ("groupId", "artifactId", "version")
    return "".join(f"<{name}>{part}</{name}>" for name, part in zip(names, library.split(":")))


def pom(libraries):
    has_boot = any(one.startswith(BOOT) for one in libraries)
    parent = f"<parent>{coordinates(BOOT + 'parent:4.2.0')}</parent>" if has_boot else ""
    listed = "".join(f"\n    <dependency>{coordinates(one)}</dependency>" for one in libraries)
    return f"""<project>
  <modelVersion>4.0.0</modelVersion>{parent}
  {coordinates("com.example:billing:1")}
  <properties>
    <maven.compiler.source>17</maven.compiler.source>
    <maven.compiler.target>17</maven.compiler.target>
  </properties>
  <dependencies>{listed}
  </dependencies>
</project>
"""


def source_in(folder, name):
    return folder / f"src/main/java/com/example/{name}.java"


def lay_out(folder, name):
    shutil.rmtree(folder, ignore_errors=True)
    write(folder / "src/main/resources", RESOURCES.get(name, {}))
    return write(folder, {"pom.xml": pom(LIBRARIES[name]),
                          source_in(folder, name): (HERE / f"services/{name}.java").read_text()})
