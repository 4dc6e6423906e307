"""Each service of services/ passes a default sweep, and is red with an ordinary mistake."""
import os
import shutil
import unittest

from projects import edit, write
from running import expect, folder_of, run
from service_projects import LIBRARIES, lay_out, source_in
from stores_test import Case


class Sweeps(Case):
    def test_shedlock_without_safe_update_frees_the_lock_of_a_rival(self):
        self.draft("ShedLockRedis")
        edit(self.source, ".safeUpdate(true)", "")
        expect(self.sweep(), 1, "takes away the lease of", "set safeUpdate(true)")

    def test_a_wait_behind_a_slow_transaction_is_a_slow_call(self):
        self.draft("ShedLockJdbc")
        edit(self.source, "fixedDelay = 10_000", 'cron = "0 * * * * *"')
        edit(self.source, ".usingDbTime()", "")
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

    def test_an_own_exit_is_red_only_if_it_never_ends(self):
        self.draft("Official")
        edit(self.source, "() -> System.exit(1)", """() -> {
            leader = false;
            Thread caller = Thread.currentThread();
            Runtime.getRuntime().addShutdownHook(new Thread(() -> {
              try { caller.join(1000); } catch (InterruptedException ignored) { }
            }));
            System.exit(1); }""")
        expect(self.simulate("--property", "recovers", walks=4), 0, "SAMPLED")
        edit(self.source, "join(1000)", "join()")
        expect(self.simulate("--property", "recovers", walks=12), 1, "an exit never ends")

    def test_an_informer_of_fabric8_hears_of_the_lease(self):
        self.draft("Fabric8")
        edit(self.source, "    while (true) {", """
            var known = client.leases().inNamespace("default").inform().getStore();
            while (true) {""")
        edit(self.source, "() -> leader = true", "() -> hasWon = true")
        edit(self.source, "    leader = false;", "    leader = hasWon = false;")
        edit(self.source, "boolean leader;", "boolean leader, hasWon;")
        edit(self.source, "      client.leaderElector()", """
            new Thread(() -> {
              while (!hasWon || known.list().isEmpty()) {
                java.util.concurrent.locks.LockSupport.parkNanos(1_000_000_000);
              }
              leader = true;
            }).start();
            client.leaderElector()""")
        expect(self.simulate("--property", "recovers", walks=12), 0, "SAMPLED")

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
