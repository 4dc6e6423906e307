"""client-go's leaderelection, unchanged, and the Leases that Go and Python play."""
import os
import pathlib
import shutil
import subprocess
import unittest

import kubernetes_calls
from player import Player
from running import ROOT, expect, run, sets

EXAMPLE = ROOT / "examples" / "go" / "kubernetes"
CASES = ROOT / "tests" / "clients" / "kubernetes"
CACHE = pathlib.Path(os.environ["XDG_CACHE_HOME"])
# Go's cache goes by the path, so all tests take turns in one folder.
PROJECT = CACHE / "kubernetes"
ANSWERS = (CASES / "answers.txt").read_text().splitlines()
only_with_all = unittest.skipUnless(os.environ.get("SCRUTINEER_TEST_ALL"), "needs test --all")


def take(folder):
    shutil.rmtree(PROJECT, ignore_errors=True)
    shutil.copytree(folder, PROJECT)
    for name in "go.mod", "go.sum":
        shutil.copy(EXAMPLE / name, PROJECT)


def workspace():
    marks = CACHE.glob("scrutineer/go/*/packages/*/src/example.com/kubernetes")
    return max(marks, key=lambda one: one.stat().st_mtime).parents[2]


class Example(unittest.TestCase):
    def setUp(self):
        take(EXAMPLE)

    def test_the_suite_passes_and_little_is_rewritten(self):
        self.assertLessEqual(len((EXAMPLE / "scrutineer.go").read_text().splitlines()), 30)
        expect(run("suite", PROJECT / "suite.toml"), 0)
        rewritten = [one.parent.name for one in workspace().rglob("zz_scrutineer_generated.go")]
        self.assertCountEqual(
            rewritten, ["kubernetes", "leaderelection", "resourcelock", "wait", "clock", "rate"])

    @only_with_all
    def test_the_long_suite(self):
        expect(run("suite", PROJECT / "long.toml"), 0)

    @only_with_all
    def test_an_adapter_without_the_store_is_told_so(self):
        adapter = PROJECT / "scrutineer.go"
        adapter.write_text(adapter.read_text().replace("sim.UseKubernetes", "// sim.UseKubernetes"))
        expect(run("check", "--go", PROJECT), 65, "main.go:", "call sim.UseKubernetes(")

    @only_with_all
    def test_pull_request_114872(self):
        for version, status, verdict in ("0.26.15", 1, "VIOLATED: single"), ("0.27.0", 0, "HOLDS"):
            (PROJECT / "go.mod").write_text(
                f"module example.com/kubernetes\ngo 1.22\nrequire k8s.io/client-go v{version}\n")
            subprocess.run(["go", "mod", "tidy"], cwd=PROJECT, check=True)
            expect(run("check", "--go", PROJECT,
                       *sets(lease=4, deadline=2, retry=1, longer=2, max_delay=0)), status, verdict)


class Cases(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        take(CASES)
        expect(run("check", "--go", PROJECT, *sets(lease=2)), 65, "lease", "3 to 60")
        cls.program = shutil.copy(workspace() / "last", PROJECT / "node")

    def check(self, case, *words, **settings):
        return run("check", "--node", self.program, *words,
                   *sets(**{"case": case, "max_delay": 0, **settings}))

    def test_mistakes_have_two_leaders(self):
        for case in "same_identity", "own_lease", "deaf", "flag_stays":
            with self.subTest(case):
                expect(self.check(case), 1, "VIOLATED: single_leader")

    def test_a_callback_that_returns_at_once_leads_until_its_context_ends(self):
        expect(self.check("quick", max_failures=4), 0, "HOLDS")
        expect(self.check("quick", lease=3), 1, "OnStartedLeading begins")

    def test_an_election_that_nobody_wins_is_not_green(self):
        expect(self.check("no_namespace"), 3)

    def test_events_go_nowhere(self):
        expect(self.check("events", max_failures=4), 0, "HOLDS")

    def test_calls_may_take_any_time_unless_the_client_has_a_timeout(self):
        expect(self.check("plain", max_delay="any", max_failures=0), 1, "VIOLATED: single_leader")
        for case, due in ("plain", []), ("timeout", ["wake"]):
            node = self.player(self.program, case=case)
            node.begin(case)
            self.assertEqual(node.tick()["due"], due)

    def test_recovery(self):
        recovers = "--property", "recovers", "--situations", "100"
        expect(self.check("plain", *recovers), 0)
        expect(self.check("gives_up", *recovers), 1, "VIOLATED: recovers")

    def test_what_is_not_played_is_refused(self):
        for case, text in {"pods": "plays only Leases", "delete": "only Get, Create and Update",
                           "renew_time": "RenewTime is not supported",
                           "coordinated": "Coordinated"}.items():
            with self.subTest(case):
                expect(self.check(case), 65, "scrutineer.go:", text)

    def player(self, program, **settings):
        one = Player(program)
        self.addCleanup(one.close)
        one.hello(**settings)
        return one

    def test_both_stores_answer_as_the_real_server_has(self):
        for program, settings in (self.program, {"case": "calls"}), (CASES / "calls.py", {}):
            store, *both = (self.player(program, **settings) for _ in range(3))
            nodes = dict(zip(("n1", "n2"), both))
            self.assertEqual(ANSWERS, kubernetes_calls.answers(
                lambda seed: kubernetes_calls.played(store, nodes, seed)))


class RealServer(unittest.TestCase):
    @only_with_all
    def test_it_gives_the_recorded_answers(self):
        if not shutil.which("kube-apiserver"):
            if not shutil.which("micromamba"):
                self.skipTest("Debian has no kube-apiserver, and micromamba is missing")
            subprocess.run(["micromamba", "create", "-qy", "-p", CACHE / "apiserver", "-c",
                            "conda-forge", "--override-channels", "kubernetes-server=1.34", "etcd"],
                           check=True)
            os.environ["PATH"] += f":{CACHE}/apiserver/bin"
        self.assertEqual(ANSWERS, kubernetes_calls.real_answers())


if __name__ == "__main__":
    unittest.main()
