"""Plants bugs of liveness in correct programs. Each script of recovery/ changes one program, and
says in its first lines which one, and what it does. SCRUTINEER_TEST_ALL=1 tries all of them."""
import json
import pathlib
import shutil
import subprocess
import unittest

from running import HERE, ROOT, RUNS_ALL, expect, folder_of, python, quirky, result_of, run, sets

INCIDENT = ROOT / "examples" / "go" / "incident"
FAULTS = {
    "incident": ["--max-term", 4, *sets(max_crashes=2)],
    "lease": sets(max_crashes=1, max_delay=2),
    "log_raft": ["--max-term", 4, *sets(max_crashes=2, max_entries=2)],
}

# With the words of the finding, and whether only SCRUTINEER_TEST_ALL tries it.
BUGS = {
    "denial-resets-timer": (["in (*Node).seeTerm", "with real timers"], False),
    "electing-flag": (["no leader comes", "waits for"], True),
    "electing-flag-cleared": (["stays silent"], True),
    "equal-log-refused": (["no leader comes", "runs of 40 rounds", "The last round"], False),
    "inflight-never-cleared": (["no leader gets all nodes"], False),
    "campaign-once": (["no leader comes", "with real timers"], True),
    "lease-no-expiry": (["no leader comes", "crashes"], False),
    "lock-over-call": (["waits for the reply to RequestVote", "node.go:"], False),
    "peer-given-up": (["leader"], True),
    "timer-not-rearmed": (["no leader comes", "stays down"], True),
    "vote-not-cleared": (["no leader comes"], True),
    "waits-for-heartbeats": (["stays silent"], True),
}
CORRECT = {"check-quorum": False, "one-needless-election": True, "term-by-term": False,
           "exits-when-alone": False}


class Recovery(unittest.TestCase):
    def setUp(self):
        self.folder = folder_of(self)

    def planted(self, name):
        """Returns the options that name the changed program, and the ones that allow faults."""
        script, copy = HERE / "recovery" / f"{name}.sed", self.folder / name
        base = script.read_text().split()[2]
        if base == "log_raft":
            copy.mkdir()
            files = [pathlib.Path(shutil.copy(ROOT / "tests" / "nodes" / "log_raft.py", copy))]
        else:
            shutil.copytree(INCIDENT / ("lease" if base == "lease" else "correct"), copy)
            shutil.copy(INCIDENT / "go.mod", copy)
            files = [one for one in copy.glob("*.go") if one.name in ("node.go", "election.go")]
        before = [one.read_text() for one in files]
        subprocess.run(["sed", "-i", "-f", script, *files], check=True)
        self.assertNotEqual([one.read_text() for one in files], before)
        return (python(files[0]) if base == "log_raft" else ["--go", copy]), FAULTS[base]

    def test_each_bug_is_found_and_its_trace_replays(self):
        for name, (words, is_slow) in BUGS.items():
            if is_slow and not RUNS_ALL:
                continue
            with self.subTest(name):
                program, faults = self.planted(name)
                trace = self.folder / f"{name}.json"
                found = run("check", *program, *faults, "--property", "recovers",
                            "--situations", 20_000, "--trace", trace)
                expect(found, 1, "VIOLATED: no recovery", *words)
                expect(run("show", trace), 0, *words)
                expect(run("replay", trace, *program), 0, "so recovers is violated")

    def test_a_leader_that_only_a_reply_deposes_is_met_within_the_usual_runs(self):
        program, _ = self.planted("timer-not-rearmed")
        for seed in range(1, 4 if RUNS_ALL else 2):
            expect(run("check", *program, "--property", "recovers", "--seed", seed), 1, "stays ")

    def test_a_situation_of_code_with_a_simulation_is_a_run(self):
        words = ["check", "--go", INCIDENT / "correct", "--property", "recovers"]
        result = result_of(*words, "--situations", 40)
        self.assertEqual((result["verdict"], result["simulation"]["runs"]), ("sampled", 40))
        self.assertEqual(result["properties"][0]["future"]["situations"], 40)
        expect(run(*words, "--servers", 1), 3, "elect nobody")

    def test_runs_that_end_in_a_panic_are_no_evidence(self):
        code = pathlib.Path(shutil.copytree(INCIDENT / "correct", self.folder / "code"))
        shutil.copy(INCIDENT / "go.mod", code)
        source, line = code / "node.go", "n.role = Leader"
        source.write_text(source.read_text().replace(
            line, line + '; if n.Term > 1 { panic("a later leader") }'))
        expect(run("check", "--go", code, "--property", "recovers", "--situations", 40), 2,
               "that is not confirmed: a node panics")

    def test_a_simulation_cannot_start_in_a_trace(self):
        program, trace = ["--go", INCIDENT / "split-brain"], self.folder / "t.json"
        expect(run("check", *program, "--trace", trace), 1)
        expect(run("check", *program, "--start", trace, "--property", "recovers"), 65,
               "cannot start in a trace")

    def test_a_bound_in_any_run_leaves_the_situation_undecided(self):
        words = ["check", "--property", "recovers", "--servers", 2]
        expect(run(*words, *quirky("repeats")), 1, "VIOLATED: no recovery")
        done = run(*words, *quirky("repeats withholds"))
        self.assertNotEqual(done.returncode, 1, done.stdout)
        expect(done, done.returncode, "that is not confirmed", "no new term")

    def test_code_that_recovers_slowly_is_no_finding(self):
        for name, is_slow in CORRECT.items():
            if is_slow and not RUNS_ALL:
                continue
            program, faults = self.planted(name)
            for seed in range(1, 6 if RUNS_ALL else 2):
                with self.subTest(name, seed=seed):
                    done = run("check", *program, *faults, "--property", "recovers", "--seed", seed,
                               "--situations", 500 if RUNS_ALL else 100)
                    expect(done, 0, "SAMPLED: the cluster recovered from")
                    self.assertNotIn("not confirmed", done.stdout)

    def test_a_sweep_finds_it_and_the_gate_keeps_it_mended(self):
        code = pathlib.Path(shutil.copytree(HERE / "recovery" / "candidate-never-retries",
                                            self.folder / "code"))
        trace, gate, source = self.folder / "t.json", self.folder / "gate.toml", code / "elect.go"
        # Its timers are not random, so a node that hears nothing would always time out first.
        sweep = ["sweep", "--go", code, "--servers", 3, "--max-term", 2,
                 *sets(lasting_cuts="false"),
                 *sets(max_crashes=0, max_preemptions=0, max_dial_failures=0)]
        result = result_of(*sweep, "--trace", trace)
        self.assertEqual([one["property"] for one in result["findings"]], ["recovers"])
        self.assertEqual(result["recovery"][0]["verdict"], "violated")
        again = run(*result["findings"][0]["command"].split()[1:])
        expect(again, 1, "is the fatal one", "ends as candidate t", "waits for its timer")
        self.assertEqual(json.loads(trace.read_text())["version"], 4)
        expect(run(*sweep, "--no-recovery"), 0, "HOLDS")

        broken = source.read_text()
        source.write_text(broken.replace('if n.role == "candidate" {\n\t\treturn', "if false {\n"))
        expect(run("replay", trace, "--go", code), 1, "the cluster recovers")
        expect(run(*sweep, "--write-suite", gate), 0, "sampled: the cluster recovered from")
        expect(run("suite", gate, "--only", "simulated"), 0)
        source.write_text(broken)
        expect(run("suite", gate, "--only", "simulated"), 3, "violated: no recovery")

    def gate_of(self, walk, code):
        gate = self.folder / "gate.toml"
        gate.write_text(f'[[run]]\ntrace = "{walk}"\ngo = "{code}"\nsituations = 1\n')
        return run("suite", gate, "--no-cache")

    # Version 0.17.0 wrote these with `check --property recovers --set max_crashes=1`. The first
    # needs a silent node, and the second real timers.
    def test_a_stored_walk_fails_its_gate_by_its_own_steps(self):
        for name in "electing-flag-cleared", "denial-resets-timer":
            with self.subTest(name):
                program, _ = self.planted(name)
                walk = HERE / "recovery" / "walks" / f"{name}.json"
                expect(self.gate_of(walk, program[1]), 3, "the steps of its trace")
                expect(run("replay", walk, *program), 0, "so recovers is violated")
        walk = HERE / "recovery" / "walks" / "electing-flag-cleared.json"
        expect(self.gate_of(walk, INCIDENT / "correct"), 0)
        expect(run("replay", walk, "--go", INCIDENT / "correct"), 1, "the cluster recovers")

    def test_a_walk_that_no_simulation_can_repeat_does_not_pass(self):
        walk = json.loads((HERE / "recovery" / "walks" / "electing-flag-cleared.json").read_text())
        walk["settings"]["max_delays"] = 1
        walk["steps"][0]["action"]["text"] = "DelayIn_timeout(n1)"
        (self.folder / "walk.json").write_text(json.dumps(walk))
        expect(self.gate_of("walk.json", INCIDENT / "correct"), 2, "its bug may still be there")

    def test_the_open_call_of_a_dead_client_does_not_stop_the_clock(self):
        done = run("check", *python(ROOT / "examples" / "nodes" / "lease" / "node.py"),
                   *sets(servers=2, max_delay=2, max_orphans=1), "--property", "recovers")
        expect(done, 0, "SAMPLED: the cluster recovered from")
        self.assertNotIn("not confirmed", done.stdout)

    def test_a_lease_that_does_not_recover_is_searched_for_margins_too(self):
        result = result_of("sweep", *self.planted("lease-no-expiry")[0], "--prove",
                           "--set", "max_drift=0")
        self.assertEqual(result["findings"][0]["property"], "recovers")
        self.assertTrue(any(one["states"] for one in result["rungs"]))

    def test_the_answer_is_the_same_for_any_threads(self):
        program, faults = self.planted("equal-log-refused")
        answers = [result_of("check", *program, *faults, "--property", "recovers",
                             "--threads", threads)["properties"] for threads in (1, 3)]
        self.assertEqual(answers[0][0]["verdict"], "violated")
        self.assertEqual(answers[0], answers[1])


if __name__ == "__main__":
    unittest.main()
