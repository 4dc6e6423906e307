"""Without options, a sweep is red for a bug and green for its fix. Its gate keeps the figures."""
import json
import pathlib
import tempfile
import unittest

from running import (HERE, RUNS_ALL, expect, folder_of, only_with_all, python, result_of, run,
                     sample, sets)

CASES = HERE / "verdicts"
SERVICE = ["--python", CASES / "service.py"]
OUTLASTS = "single_leader/a-leader-outlasts-its-lease-after-a-failed-call"


def sweep(*words):
    return run("sweep", *SERVICE, *words, calls="300k")


def gate_with(gate, mistake):
    changed = gate.with_name("changed.toml")
    lines = [one for one in gate.read_text().splitlines() if not one.startswith("mistake")]
    changed.write_text("\n".join([*lines, f'mistake = "{mistake}"']))
    return run("suite", changed, "--strict")


def simulated_gate(test, program, **keys):
    gate = folder_of(test) / "gate.toml"
    keys = {"python": str(CASES / program), "search": "simulate", "allow_limits": True, **keys}
    gate.write_text("[[run]]\n" + "".join(f"{key} = {json.dumps(one)}\n"
                                          for key, one in keys.items()))
    return run("suite", gate)


def causes_of(*words):
    result = result_of("sweep", *words)
    return [one["cause"] for one in result["findings"] + result["also_violated"]]


class Lease(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        folder = tempfile.TemporaryDirectory()
        cls.addClassCleanup(folder.cleanup)
        cls.gate = pathlib.Path(folder.name, "gate.toml")
        cls.swept = sweep("--write-suite", cls.gate)

    def test_correct_code_passes_and_gets_margins(self):
        expect(self.swept, 0, "clock drift: survives 2 s; two leaders at 2.5 s")
        self.assertLess(len(self.gate.read_text().splitlines()), 28)

    def test_its_gate_passes(self):
        expect(gate_with(self.gate, "none"), 0)

    @only_with_all
    def test_it_passes_with_other_seeds(self):
        for seed in range(2, 6):
            expect(sweep("--seed", seed), 0)

    def test_its_gate_fails_for_each_worse_figure(self):
        for mistake, words in sample(2, (("trusts_longer", "does not survive margins.clock_drift"),
                                         ("long_lease", "the gate has failover = "),
                                         ("polls", "the gate has calls_a_minute = "),
                                         ("leaks", "the gate has leaked_threads = 0"),
                                         ("keeps_lease", "the gate has failover_after_stop = "))):
            with self.subTest(mistake):
                expect(gate_with(self.gate, mistake), 3, words)

    def test_a_bug_is_red_and_names_its_kind(self):
        for mistake, cause in (("frees_first", "a-leader-frees-its-lease-before-it-stops"),
                               ("frees_any", "a-node-takes-away-the-live-lease-of-another"),
                               ("leads_at_first", "a-node-leads-without-the-lease")):
            with self.subTest(mistake):
                expect(sweep(*sets(mistake=mistake)), 1, f"--accept single_leader/{cause}",
                       "found in simulated run")

    def test_a_demand_beyond_the_margin_is_a_bug(self):
        expect(sweep(*sets(max_drift="3s")), 1, "VIOLATED: single_leader")

    def test_no_margin_is_proved_beyond_a_simulated_overlap(self):
        done = run("sweep", *python(HERE / "times/lease.py"), "--prove", "--no-recovery",
                   *sets(max_delay="8s"))
        expect(done, 1, "slow calls: the margin is under 2 s")

    def test_an_accepted_overlap_may_not_grow(self):
        gate, mistake = folder_of(self) / "gate.toml", sets(mistake="outlasts")
        if RUNS_ALL:
            expect(sweep(*mistake), 1, OUTLASTS)
        expect(sweep(*mistake, "--accept", OUTLASTS, "--write-suite", gate), 0, "PASSED (sampled)",
               f"accepted {OUTLASTS}", "two nodes then lead for up to 2 s")
        expect(gate_with(gate, "outlasts_far"), 3, "the gate has overlap = ")

    def test_too_few_runs_are_no_pass(self):
        expect(run("sweep", *SERVICE, "--accept", "a/slip", calls="10k"), 2,
               "runs that a pass needs", "no run has met the accepted cause a/slip")

    def test_a_draft_keeps_a_handler_of_signals_in_main(self):
        folder = folder_of(self)
        text = (CASES / "service.py").read_text().replace("import sim.redis\n", "")
        handler = "signal.signal(signal.SIGTERM, lambda *_: self.stopping.set())"
        (folder / "service.py").write_text(
            text[:text.index("def start")].replace(handler, "").replace("self.stop)", "self._end)")
            .replace("def stop", "def _end") + f"""def main():
    self = Elector(str(time.time()), "none")
    {handler}
    self.run()


if __name__ == "__main__":
    main()
""")
        expect(run("init", "python", folder, "--dry-run"), 0)
        self.assertIn("sim.run_main(service)", (folder / "scrutineer_adapter.py").read_text())


class Job(unittest.TestCase):
    def first_runs(self, mistake, seed):
        return simulated_gate(self, "job.py", runs=8, seed=seed, mistake=mistake)

    def test_a_late_release_is_found_in_the_first_runs(self):
        for seed in sample(3, range(1, 7)):
            expect(self.first_runs("frees_any", seed), 3, "takes away the lease of")
        expect(self.first_runs("none", 1), 0)

    @only_with_all
    def test_what_only_a_used_process_does_is_no_finding(self):
        expect(run("sweep", "--python", CASES / "job.py", *sets(mistake="wears_out"), calls="100k"),
               2, "new processes do not repeat that")

    @only_with_all
    def test_a_panic_that_does_not_repeat_is_quoted(self):
        expect(run("sweep", "--python", CASES / "job.py", *sets(mistake="breaks_down"),
                   calls="100k"), 2, "LookupError: too many starts")


class LateWrites(unittest.TestCase):
    def gate(self, **keys):
        return simulated_gate(self, "heartbeat.py", properties=["single_leader"], **keys)

    def test_a_node_that_a_late_write_displaces_is_not_to_blame(self):
        for trust, status in (3, 0), (9, 3):
            expect(self.gate(runs=100, seed=3, trust=trust), status)

    def test_a_pause_inside_a_short_job_counts_for_the_margin(self):
        margin = {"margins.pauses": "9s"}
        expect(self.gate(runs=1, has_job=False, **margin), 0)
        expect(self.gate(runs=1, has_job=True, **margin), 3, "does not survive margins.pauses")


class FurtherCauses(unittest.TestCase):
    def test_two_leaders_for_ever_are_found_after_a_broken_rule(self):
        words = "--python", CASES / "hidden_split.py", *sets(max_crashes=0)
        first = "election_safety/Peer.run"
        self.assertEqual(causes_of(*words), [first, "recovers/Peer.run/two-nodes-lead-for-ever"])
        self.assertEqual(causes_of(*words, *sets(breaks_ties="true")), [first])

    @only_with_all
    def test_a_race_is_another_cause_than_a_plain_bug_at_its_line(self):
        words, plain = ("--go", CASES / "race", "--servers", 3), "election_safety/Node.ask"
        race = plain + "/after-a-race-inside-a-node"
        self.assertLessEqual({plain, race}, set(causes_of(*words)))
        self.assertNotIn(race, causes_of(*words, *sets(fixed="true")))

    def test_work_that_outlives_its_leadership_is_found_without_its_name(self):
        words = ("simulate", "--python", CASES / "lasting_work.py", "--property", "recovers",
                 "--seed", 1, "--walks", 300 if RUNS_ALL else 100)
        expect(run(*words), 1, "a former leader goes on with its work for ever")
        expect(run(*words, *sets(fixed="true")), 0, "SAMPLED")


if __name__ == "__main__":
    unittest.main()
