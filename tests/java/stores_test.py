"""Each service of services/ passes with its unedited draft, and is red with an ordinary mistake."""
import os
import shutil
import unittest

from projects import edit, write
from running import expect, folder_of, only_with_all, run
from service_projects import LIBRARIES, lay_out, source_in

# Each has the right text, the wrong one, and a part of the line that the finding must name.
MISTAKES = {
    "Latch": ("    leader = false;", "", "leader = true"),
    "Selector": ("        return;", "        lost.printStackTrace();", "Thread.sleep"),
    "JedisLock": ("TTL_MILLIS - 3000", "TTL_MILLIS + 3000", "leadsUntil = asked"),
    "LettuceLock": ("plusSeconds(12)", "plusSeconds(20)", "plusSeconds"),
    "RedissonJob": ("tryLock(1, ", "tryLock(1, 1, ", "Thread.sleep(2000)"),
    "AdvisoryLock": (" && row.getBoolean(1)", "", "leader = row"),
    "RowLease": ("== 1", ">= 0", "take.executeUpdate()"),
    "Fabric8": ("    leader = false;", "", "leader = true"),
    "Official": ("() -> System.exit(1)", "() -> {}", "leader = true"),
    "ShedLockJdbc": ('"20s"', '"2s"', "Thread.sleep"),
    "ShedLockRedis": ('"20s"', '"2s"', "Thread.sleep"),
    "Integration": (" && election.isLeader()", "", "election = event"),
}
PROPERTIES = "org.springframework.boot.context.properties"
# The others use a library that one of these has too.
SMALL = set(LIBRARIES) - {"Selector", "RowLease", "ShedLockJdbc"}


class Case(unittest.TestCase):
    def draft(self, name):
        self.folder = lay_out(folder_of(self) / "billing", name)
        self.source = source_in(self.folder, name)
        expect(run("init", "java", self.folder), 0, "leads after")

    def sweep(self, *words):
        return run("sweep", "--java", self.folder, *words, calls="1M")

    def expect_mistake(self, name, command):
        right, wrong, blamed = MISTAKES[name]
        edit(self.source, right, wrong)
        lines = self.source.read_text().splitlines()
        line = next(k for k, text in enumerate(lines, 1) if blamed in text)
        expect(command(), 1, f"{name}.java:{line}:")


class Small(Case):
    def test_each_draft_elects_a_leader(self):
        for name in sorted(SMALL - {"Latch"}):
            with self.subTest(name):
                self.draft(name)

    @only_with_all
    def test_a_class_without_main_is_constructed(self):
        self.folder = lay_out(folder_of(self), "JedisLock")
        edit(source_in(self.folder, "JedisLock"), "static void main(String[] arguments) {\n"
             "    JedisLock lock = new JedisLock();", "void start() { JedisLock lock = this;")
        expect(run("init", "java", self.folder), 0, "leads after")
        self.assertNotIn("Sim.remote", (self.folder / "ScrutineerAdapter.java").read_text())

    @only_with_all
    def test_old_and_new_spring_boot_bind_properties(self):
        for boot, shedlock, kind in ("2.7.18", "4.48.0", "static class Zone {}"), \
                ("4.2.0", "7.12.0", "record Zone(String name) {}"):
            folder = lay_out(folder_of(self), "ShedLockJdbc")
            edit(folder / "pom.xml", "4.2.0", boot)
            edit(folder / "pom.xml", "7.12.0", shedlock)
            source = source_in(folder, "ShedLockJdbc")
            edit(source, "import javax", f"import {PROPERTIES}.*;\nimport javax")
            edit(source, "@EnableScheduling", "@EnableScheduling @ConfigurationPropertiesScan")
            edit(source, "  @Bean", f'@ConfigurationProperties("zone") public {kind} @Bean')
            edit(source, "DataSource database", "DataSource database, Zone zone")
            expect(run("init", "java", folder), 0, "leads after")

    def test_a_latch_is_red_only_with_its_mistake(self):
        def simulate():
            return run("simulate", "--java", self.folder, "--property", "recovers", "--seed", 1,
                       "--walks", 30, "--threads", 1)

        self.draft("Latch")
        expect(run("check", "--java", self.folder), 65, "sweep")
        expect(simulate(), 0, "SAMPLED")
        self.expect_mistake("Latch", simulate)
        edit(self.source, "client.start();", 'Integer.parseInt(System.getenv("PORT"));')
        expect(self.sweep(), 2, "since each node keeps exiting", "NumberFormatException")
        edit(self.folder / "ScrutineerAdapter.java", '"zookeeper"', '"zookeeper", "path", "/a"')
        expect(simulate(), 65, "unknown option 'path' at ScrutineerAdapter.java:", "accepted: lease")


@only_with_all
class Sweeps(Case):
    def test_shedlock_without_safe_update_frees_the_lock_of_a_rival(self):
        self.draft("ShedLockRedis")
        edit(self.source, ".safeUpdate(true)", "")
        expect(self.sweep(), 1, "takes away the live lease", "set safeUpdate(true)")

    def test_a_wait_behind_a_slow_transaction_is_a_slow_call(self):
        self.draft("ShedLockJdbc")
        edit(self.source, "fixedDelay = 10_000", 'cron = "0 * * * * *"')
        edit(self.source, '"20s"', '"50s", lockAtLeastFor = "5s"')
        edit(self.folder / "src/main/resources/application.properties", "&socketTimeout=5", "")
        expect(self.sweep(), 0, "PASSED (sampled)")

    def test_a_nightly_job_is_red_only_without_its_lock(self):
        self.draft("ShedLockJdbc")
        edit(self.source, "fixedDelay = 10_000", 'cron = "0 0 3 * * *"')
        edit(self.source, '"20s"', '"2h", lockAtLeastFor = "1h"')
        expect(self.sweep(), 0, "PASSED (sampled)")
        edit(self.source, '@EnableSchedulerLock(defaultLockAtMostFor = "1m")', "")
        expect(self.sweep(), 1, "single_leader")

    def test_a_shutdown_hook_is_red_only_if_it_never_ends(self):
        self.draft("Latch")
        edit(self.source, "client.start();",
             "client.start(); Runtime.getRuntime().addShutdownHook(new Thread(client::close));")
        edit(self.source, "client::close", "() -> { service.notLeader(); client.close(); }")
        expect(self.sweep(), 0, "a leader that is stopped is replaced within 0")
        edit(self.source, "client.close();",
             "while (!latch.hasLeadership()) { java.util.concurrent.locks.LockSupport.park(); }")
        expect(self.sweep(), 1, "a stop never ends")

    @unittest.skipUnless(shutil.which(os.environ.get("GRADLE", "gradle")), "needs Gradle 8 or 9")
    def test_gradle_builds_a_module_and_its_libraries(self):
        self.folder = folder_of(self)
        (lay_out(self.folder / "billing", "JedisLock") / "pom.xml").unlink()
        write(self.folder, {
            "settings.gradle.kts": 'include("billing")',
            "billing/build.gradle.kts": "plugins { java }\nrepositories { mavenCentral() }\n"
            f'dependencies {{ implementation("{LIBRARIES["JedisLock"][0]}") }}'})
        before = set(self.folder.rglob("*"))
        expect(run("init", "java", self.folder), 0, "leads after")
        self.assertEqual(set(self.folder.rglob("*")) - before,
                         {self.folder / "ScrutineerAdapter.java"})
        self.source = source_in(self.folder / "billing", "JedisLock")
        self.expect_mistake("JedisLock", self.sweep)


def sweeps_of(name):
    def test(self):
        self.draft(name)
        expect(self.sweep(), 0, "PASSED (sampled)")
        self.expect_mistake(name, self.sweep)
    return test


for service in LIBRARIES:
    setattr(Sweeps, f"test_{service}", sweeps_of(service))

if __name__ == "__main__":
    unittest.main()
