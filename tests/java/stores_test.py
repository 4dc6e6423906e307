"""Each service of services/ elects a leader with its unedited draft."""
import unittest

from projects import edit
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

    def sweep(self):
        return run("sweep", "--java", self.folder, calls="")  # It must pass without any option.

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
        expect(simulate(), 65, "unknown option 'path' at ScrutineerAdapter.java:",
               "accepted: lease")


if __name__ == "__main__":
    unittest.main()
