"""The verdicts on leases that use the newest redis-py and the newest Kubernetes client."""
import pathlib
import unittest

import projects_test
from driver import Driver
from running import ROOT, expect, folder_of, only_with_all, run, sets

HERE = pathlib.Path(__file__).resolve().parent
HOLDS, TWO_LEADERS = (0, "HOLDS"), (1, "VIOLATED: single_leader")
FUTURE = """import sim
import {0}
{0}.__version__ = "99.0.1"
import sim.{0}
sim.main("future", lambda _: sim.Node(leads=bool), store=sim.{0}.Store({1}))
"""


class Case(unittest.TestCase):
    def check(self, *words, **settings):
        return run("check", "--python", self.adapter, "--threads", 1, *words,
                   *sets(**{"max_delay": 0, **settings}))

    def expect_untested(self, module, arguments, tested):
        path = folder_of(self) / "future.py"
        path.write_text(FUTURE.format(module, arguments))
        node = Driver(path)
        self.addCleanup(node.close)
        node.hello()
        self.assertRegex(node.start()["unsupported"], f"99.0.1 .* {tested}.*untested_versions")
        self.assertIn("99.0.1", node.hello(untested_versions=True)["warns"][0])
        self.assertIn("view", node.start())


class Globals(projects_test.Case):
    def test_each_start_finds_a_lock_of_filelock_free(self):
        self.project("sim.private_files('app.lock')\nimport filelock\n"
                     "LOCK = filelock.FileLock('app.lock', thread_local=False)")
        for node in "n1", "n2", "n1":
            self.assertEqual(self.seen("[LOCK.is_locked, LOCK.acquire() and LOCK.is_locked]", node),
                             [False, True])

    @only_with_all
    def test_a_global_engine_of_sqlalchemy_hides_no_bug(self):
        simulate = ["simulate", "--python", HERE / "engine_elector.py", "--seed", 1, "--walks", 40,
                    "--property", "single_leader", *sets(max_breaks=0, max_delay=0, linger=2)]
        expect(run(*simulate), *TWO_LEADERS)
        expect(done := run(*simulate, *sets(fixed="true")), 2, "40 runs met no violation")
        self.assertNotIn("may show a bug", done.stdout)


class Redis(Case):
    adapter = HERE / "redis_elector.py"

    def test_retries_outlast_the_lease(self):
        expect(self.check(retries="default", max_delay="any", max_failures=0), *TWO_LEADERS)
        expect(self.check(retries="off", max_delay="any"), *HOLDS)

    @only_with_all
    def test_the_backoff_alone_outlasts_the_lease(self):
        for case in "flag", "task":
            expect(self.check(case=case, retries="default"), *TWO_LEADERS)

    @only_with_all
    def test_the_example_passes(self):
        expect(run("suite", "--no-cache", ROOT / "examples/nodes/redis-lock/suite.toml"), 0,
               "4 runs: 4 passed")

    def test_a_hash_is_a_dict(self):
        expect(self.check(case="reads_a_hash"), *HOLDS)

    @only_with_all
    def test_a_global_client_is_fresh_in_each_life(self):
        expect(self.check(case="global_client", max_crashes=1), *HOLDS)

    @only_with_all
    def test_comparisons(self):
        expect(self.check(case="compares", store_errors="true"), *HOLDS)
        expect(self.check(case="compares_wrongly"), *TWO_LEADERS)

    def test_the_errors_of_the_server_find_mistakes(self):
        expect(self.check(case="catches_too_little", store_errors="true"), 1, "VIOLATED: no_panic")
        expect(self.check(case="takes_an_error_for_success", store_errors="true"), *TWO_LEADERS)

    @only_with_all
    def test_these_mistakes_need_such_an_error(self):
        for case in "catches_too_little", "takes_an_error_for_success":
            expect(self.check(case=case), *HOLDS)
            expect(self.check(case=case, store_errors="true", max_failures=0), 3, "handover")

    def test_a_later_version_is_refused(self):
        self.expect_untested("redis", "'leader'", "4.3 to 8")


class Kubernetes(Case):
    adapter = HERE / "lease_elector.py"

    @only_with_all
    def test_a_short_lease_has_two_leaders(self):
        expect(self.check(lease=3, max_failures=2), *TWO_LEADERS)

    @only_with_all
    def test_a_longer_lease_holds(self):
        expect(self.check(lease=4), *HOLDS)

    @only_with_all
    def test_the_example(self):
        expect(run("suite", ROOT / "examples/nodes/kubernetes/suite.toml"), 0)

    @only_with_all
    def test_429_is_not_a_success(self):
        expect(self.check(creates="true", store_errors="true"), *TWO_LEADERS, "too_many_requests")

    def test_a_later_version_is_refused(self):
        self.expect_untested("kubernetes", "", "22.6 to 37")
