"""client-go's leaderelection, unchanged, and the Leases that Go and Python play."""
import pathlib
import re
import shutil
import time
import unittest

import kubernetes_calls
from client_project import Project
from driver import Driver
from running import expect, only_with_all, run, sample, sets

PROJECT, OLD = Project("kubernetes"), Project("kubernetes_old")
ANSWERS = (PROJECT.cases / "answers.txt").read_text().splitlines()
TOO_MANY = ["429 TooManyRequests 1 the server has received too many requests and has asked us to "
            f"try again later ({call})"
            for call in ("post leases.coordination.k8s.io", "put leases.coordination.k8s.io a")]
OLDEST = "0.26.15"


def change_to(version: str, project: Project = PROJECT) -> None:
    (project.folder / "go.mod").write_text(
        f"module example.com/kubernetes\ngo 1.22\nrequire k8s.io/client-go v{version}\n")
    project.go("mod", "tidy", "-e")


class Example(unittest.TestCase):
    def setUp(self):
        PROJECT.take(PROJECT.example)

    def test_the_suite(self):
        PROJECT.expect_suite({"shutdown": 2, "release-after-failures": 1})

    @only_with_all
    def test_the_draft_finds_an_early_release(self):
        expect(PROJECT.draft("--dry-run"), 0, "a client of Kubernetes")
        main = PROJECT.folder / "main.go"
        main.write_text(main.read_text().replace('"release", false', '"release", true'))
        expect(run("hunt", "--go", PROJECT.folder,
                   *sets(max_delay=0, memory=31, directed_runs=500)), 1, "frees the lease")

    @only_with_all
    def test_the_long_suite(self):
        expect(run("suite", PROJECT.folder / "long.toml"), 0)

    @only_with_all
    def test_an_adapter_without_the_store_is_told_so(self):
        expect(PROJECT.check_with_adapter("sim.UseKubernetes", "// sim.UseKubernetes"),
               65, "main.go:", "call sim.UseKubernetes(")

    @only_with_all
    def test_pull_request_114872(self):
        for version, status, verdict in (OLDEST, 1, "VIOLATED: single"), ("0.27.0", 0, "HOLDS"):
            change_to(version)
            expect(run("check", "--go", PROJECT.folder,
                       *sets(lease=4, deadline=2, retry=1, longer=2, max_delay=0)), status, verdict)


class Cases(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        PROJECT.take(PROJECT.cases)
        # A build that is used again leaves no rewritten files.
        (PROJECT.folder / "new.go").write_text(f"package main // {time.time()}\n")
        cls.program = PROJECT.program(*sets(case="own_lease", max_delay=0))

    def test_little_is_rewritten(self):
        marks = pathlib.Path(self.program).parents[1].rglob("zz_scrutineer_generated.go")
        self.assertEqual(" ".join(sorted(one.parent.name for one in marks)),
                         "clock kubernetes leaderelection rate resourcelock wait workqueue")

    def check(self, case, *words, **settings):
        return run("check", "--go", PROJECT.folder, *words,
                   *sets(**{"case": case, "max_delay": 0, **settings}))

    def test_mistakes_have_two_leaders(self):
        for case in sample(2, ["pid", "same_identity", "deaf", "own_lease", "worker_stays",
                               "flag_stays"]):
            with self.subTest(case):
                expect(self.check(case, max_failures=4), 1, "VIOLATED: single_leader")

    def test_a_callback_that_returns_at_once_leads_until_its_context_ends(self):
        expect(self.check("quick", max_failures=4), 0, "HOLDS")
        expect(self.check("empty", "--full", lease=3, max_failures=4), 1, "OnStartedLeading begins")

    def test_a_failed_call_may_be_a_429(self):
        expect(self.check("hopeful", "--full", store_errors="true", max_failures=4), 1,
               "VIOLATED: single_leader", "gets the status 429")

    @only_with_all
    def test_a_429_harms_only_code_that_mistakes_it(self):
        for case, errors in ("plain", "true"), ("hopeful", "false"):
            expect(self.check(case, store_errors=errors, max_failures=4), 0, "HOLDS")

    def test_events_go_nowhere(self):
        expect(self.check("events", lease=3, max_failures=4), 1, "VIOLATED: single_leader")

    def test_calls_may_take_any_time_unless_the_client_has_a_timeout(self):
        expect(self.check("plain", max_delay="any", max_failures=0), 1, "VIOLATED: single_leader")
        for case, due in ("plain", []), ("timeout", ["wake"]):
            node = self.driver(self.program, case=case)
            node.begin(case)
            self.assertEqual(node.tick()["due"], due)

    def test_recovery(self):
        recovers = "--property", "recovers", "--situations", "100"
        expect(self.check("plain", *recovers), 0)
        expect(self.check("gives_up", *recovers), 1, "VIOLATED: no recovery")

    def test_what_is_not_played_is_refused(self):
        for case, text in {"pods": "plays only Leases", "delete": "only Get, Create and Update",
                           "renew_time": "RenewTime is not supported",
                           "coordinated": "Coordinated", "hasty": "RetryPeriod is 500ms",
                           "no_namespace": 'the namespace ""'}.items():
            with self.subTest(case):
                expect(self.check(case), 65, "scrutineer.go:", text)

    def driver(self, program, **settings):
        one = Driver(program)
        self.addCleanup(one.close)
        one.hello(**settings)
        return one

    def expect_real_answers(self, program, **settings):
        store, *both = (self.driver(program, **settings) for _ in range(3))
        nodes = dict(zip(("n1", "n2"), both))
        self.assertEqual(ANSWERS, kubernetes_calls.answers(
            lambda seed: kubernetes_calls.played(store, nodes, seed)))

    def expect_real_errors(self, program):
        node = self.driver(program)
        node.begin("calls", store_errors=True)
        for verb, error in zip(("create", "update"), TOO_MANY):
            for word in verb, "a", "none", "x", "s4":
                node.input(word)
            self.assertEqual(node.input(node.reply(None)["due"][-1])["view"]["outcome"], error)

    def test_both_stores_answer_as_the_real_server_has(self):
        self.expect_real_answers(self.program, case="calls")
        self.expect_real_errors(self.program)
        self.expect_real_answers(PROJECT.cases / "calls.py")

    @only_with_all
    def test_with_the_oldest_client_too(self):
        adapter = PROJECT.folder / "scrutineer.go"
        adapter.write_text(adapter.read_text().replace("e.Coordinated = true", ""))
        change_to(OLDEST)
        program = PROJECT.program(*sets(case="own_lease", max_delay=0))
        self.expect_real_answers(program, case="calls")
        self.expect_real_errors(program)


class RealServer(unittest.TestCase):
    @only_with_all
    def test_old_locks_and_versions(self):
        kubernetes_calls.provide_server(self)
        for version in "0.20.0", "0.17.17":
            shutil.copytree(OLD.cases, OLD.folder, dirs_exist_ok=True)
            change_to(version, OLD)
            command, passes = ["check"], (0, "HOLDS")
            if version < "0.18":
                command, passes = ["simulate", "--seed", 1, "--walks", 600], (2, "no violation")
                main = OLD.folder / "main.go"
                main.write_text(re.sub(r"\(background(, )?", "(", main.read_text()))
            program = OLD.program("--servers", 2, *sets(max_delay=0, max_failures=0))
            for case, lease, *outcome in (
                    ("configmaps", 3, 1, "VIOLATED: single_leader"), ("configmaps", 4, *passes),
                    ("endpointsleases", 3, 1, "VIOLATED: single_leader"),
                    ("data", 3, 65, "only Leases"), ("discovery", 3, 65, "only Leases")):
                # With prompt calls the leaders overlap for an instant, which a sample misses.
                delay = 4 if "simulate" in command and lease == 3 else 0
                bounds = "--servers", 2, *sets(max_delay=delay, max_failures=4)
                verb = ["check"] if outcome[0] == 65 else command  # A simulation refuses neither.
                with self.subTest(version=version, case=case, lease=lease):
                    expect(run(*verb, "--go", OLD.folder, *bounds, *sets(case=case, lease=lease)),
                           *outcome)
            with kubernetes_calls.api_server() as (_, port, certificate):
                real = OLD.go("run", ".", f"https://127.0.0.1:{port}", certificate)
            self.assertEqual(self.story_of(program), real)

    def story_of(self, program):
        node, store = Driver(program), Driver(program)
        self.addCleanup(node.close)
        self.addCleanup(store.close)
        store.hello()
        store.start("store")
        answer = node.begin("story")
        while answer.get("send"):
            answer = node.reply(store.serve(answer["send"][0]["body"]))
        return answer.get("unsupported") or answer["view"]["seen"]

    @only_with_all
    def test_it_gives_the_recorded_answers(self):
        kubernetes_calls.provide_server(self)
        self.assertEqual(ANSWERS, kubernetes_calls.real_answers())
        PROJECT.take(PROJECT.cases)
        with kubernetes_calls.busy_server() as server:
            self.assertEqual(TOO_MANY, PROJECT.go("run", "./busy", *server).splitlines())


if __name__ == "__main__":
    unittest.main()
