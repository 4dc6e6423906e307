"""Each service of services/ elects a leader with its unedited draft."""
import json
import re
import shutil
import unittest

from nodes import simulated
from projects import HERE, edit, write
from running import expect, folder_of, only_with_all, run, sets
from service_projects import LIBRARIES, RESOURCES, lay_out, pom, source_in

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

    def simulate(self, *words, walks=2):
        return run("simulate", "--java", self.folder, "--seed", 1, "--walks", walks, "--threads", 1,
                   *words)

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

    @only_with_all
    def test_a_rare_job_comes_sooner_only_beside_a_store(self):
        folder = shutil.copytree(HERE / "schedule", folder_of(self) / "schedule")
        write(folder, {"pom.xml": pom(["org.springframework:spring-context:7.1.0"])})
        for variables, seconds in ({}, 600), ({"WITH_STORE": "1"}, 60):
            with simulated(folder, 1, **variables) as node:
                while node.answer.get("view", {}).get("runs") != 2:
                    node.fire_timer()
                self.assertEqual(node.now, seconds * 1_000_000)

    @only_with_all
    def test_netty_speaks_tls(self):
        for name in "LettuceLock", "RedissonJob":
            folder = lay_out(folder_of(self), name)
            edit(source_in(folder, name), "redis://", "rediss://")
            expect(run("init", "java", folder), 0, "leads after")

    @only_with_all
    def test_a_field_that_has_the_lock_is_the_role(self):
        folder = lay_out(folder_of(self), "RedissonJob")
        source = source_in(folder, "RedissonJob")
        edit(source, "private RedissonJob() {}", "private RLock held;")
        edit(source, "static void attempt", "void attempt")
        edit(source, "    while (true)", "    var job = new RedissonJob();\n    while (true)")
        edit(source, "attempt(lock);", "job.attempt(lock);")
        edit(source, "sendInvoices();", "held = lock; sendInvoices();")
        edit(source, "lock.unlock();", "held = null; lock.unlock();")
        expect(run("init", "java", folder), 0, "leads after")
        self.assertIn('"held") != null', (folder / "ScrutineerAdapter.java").read_text())

    @only_with_all
    def test_the_id_of_a_thread_is_no_token(self):
        self.draft("JedisLock")
        edit(self.source, "UUID.randomUUID().toString()", '"" + Thread.currentThread().getId()')
        expect(self.simulate("--property", "single_leader", *sets(max_delay=0)), 1, "single_leader")

    def test_a_latch_is_red_only_with_its_mistake(self):
        def simulate():
            return self.simulate("--property", "recovers", walks=30)

        self.draft("Latch")
        expect(run("check", "--java", self.folder), 65, "sweep")
        expect(simulate(), 0, "SAMPLED")
        self.expect_mistake("Latch", simulate)
        edit(self.source, "client.start();", 'Integer.parseInt(System.getenv("PORT"));')
        expect(self.sweep(), 2, "since each node keeps exiting", "NumberFormatException")
        edit(self.folder / "ScrutineerAdapter.java", '"zookeeper"', '"zookeeper", "path", "/a"')
        expect(simulate(), 65, "unknown option 'path' at ScrutineerAdapter.java:",
               "accepted: lease")


@only_with_all
class Options(Case):
    def use(self, *options):
        adapter = self.folder / "ScrutineerAdapter.java"
        adapter.write_text(re.sub(r'(?<=useStore\()("\w+").*\);',
                                  lambda call: f"{call[1]}, {json.dumps(options)[1:-1]});",
                                  adapter.read_text()))

    def expect_holder(self, name):
        expect(self.simulate("--holds", f'store.holder ~= "{name}"'), 1, "VIOLATED")

    def test_a_property_reads_each_member_and_role_of_the_view(self):
        self.draft("JedisLock")
        edit(self.folder / "ScrutineerAdapter.java", "Sim.object(", 'Sim.object("zone", Sim.me(), ')
        expect(self.simulate("--holds", 'a.role ~= "leader" or a.zone == nil'), 1, "VIOLATED")
        done = self.simulate("--holds", 'a.role ~= "peer" or a.zone ~= nil')
        expect(done, 2, "no violation")
        self.assertNotIn("ended early", done.stdout)

    def test_lease_chooses_among_keys(self):
        self.draft("JedisLock")
        edit(self.source, "    try {", '    try { redis.setex("seen", 60, token);')
        question = "--holds", "store.ttl <= 15", *sets(max_delay=0)
        self.use("lease", "seen")
        expect(self.simulate(*question), 1, "VIOLATED")
        self.use("lease", "leader")
        expect(self.simulate(*question), 2, "no violation")

    def test_schema_makes_the_table_and_view_reads_it(self):
        self.draft("RowLease")
        self.use("schema", RESOURCES["RowLease"]["schema.sql"],
                 "view", "SELECT CASE WHEN count(*) > 0 THEN 'a row' END AS holder FROM lease")
        self.expect_holder("a row")

    def test_files_exist_at_the_start(self):
        self.draft("Official")
        write(self.folder, {"lease.yaml": "apiVersion: coordination.k8s.io/v1\nkind: Lease\n"
                            "metadata: {name: billing}\nspec: {holderIdentity: gone, "
                            "leaseDurationSeconds: 15, leaseTransitions: 0}\n"})
        self.use("files", "lease.yaml")
        self.expect_holder("gone")


if __name__ == "__main__":
    unittest.main()
