"""Directed runs, and the estimates that a sweep makes of them for a long lease."""
import pathlib
import re
import shlex
import shutil
import tempfile
import unittest

from running import HERE, ROOT, expect, folder_of, python, result_of, run, sample, sets

SHORT = python(ROOT / "examples/nodes/lease/node.py")
LONG = python(HERE / "estimates/long_lease.py")
BLIND = python(HERE / "estimates/blind_renewal.py")
PUNCTUAL = {"servers": 2, "max_delay": 0, "max_pause": 0, "max_drift": 0}
# With `hoards`, memory ends each exhaustive search.
NO_PROOFS = ["--no-recovery", "--max-memory", "12M"]
CALLS = "70k"


def search(command, program, *more, **settings):
    return run(command, *program, "--property", "single_leader", *more,
               *sets(**{**PUNCTUAL, **settings}))


def sweep(**settings):
    result = result_of("sweep", *LONG, *NO_PROOFS,
                       *sets(hoards="true", servers=2, max_orphans=0, **settings), calls=CALLS)
    return result, {one["setting"]: one for one in result["margins"]}


def violated_margin(key, *words):
    result = result_of("sweep", *words, "--prove", "--no-recovery", calls=CALLS)
    for one in result.get("margins", ()):
        if one["setting"] == key and one["command"]:
            return one
    raise AssertionError(result)


class DirectedRuns(unittest.TestCase):
    def test_they_fall_at_the_first_value_at_which_an_exhaustive_search_does(self):
        flag = {"lease": 9, "deadline": 4, "jitter": 1}
        for program, key, least, settings in sample(3, (
                (SHORT, "max_delay", 4, {"lease": 7, "deadline": 4, "count_from_reply": "true"}),
                (SHORT, "max_delay", 2, {"blind_renew": "true"}),
                (SHORT, "max_drift", 4, {"lease": 7, "deadline": 4, "retry": 2}),
                (SHORT, "max_orphans", 1, {"stands_again": "true", "max_delay": "any"}),
                (LONG, "max_delay", 5, flag), (LONG, "max_pause", 5, flag),
                (LONG, "max_drift", 5, flag))):
            with self.subTest(key=key, **settings):
                below, at = ({**settings, key: value} for value in (least - 1, least))
                expect(search("check", program, **below), 0)
                expect(search("hunt", program, directed_runs=64, **below), 2, "nothing is proved")
                expect(search("hunt", program, directed_runs=1024, **at), 1, "not proved shortest")

    def test_a_larger_bound_finds_what_a_smaller_one_does(self):
        for delay in sample(2, (63, 255, 7, 5, 15, 31)):
            with self.subTest(delay):
                expect(search("hunt", BLIND, directed_runs=500, max_delay=delay, memory=11), 1)

    def test_their_trace_is_the_same_for_any_threads_and_can_be_replayed(self):
        with tempfile.TemporaryDirectory() as folder:
            traces = [pathlib.Path(folder, f"{threads}.json") for threads in (1, 3)]
            for trace in traces:
                expect(search("hunt", LONG, "--threads", trace.stem, "--trace", trace,
                              directed_runs=256, max_pause="any"), 1)
            self.assertEqual(traces[0].read_text(), traces[1].read_text())
            expect(run("replay", traces[0], *LONG), 0, "single_leader is violated")


class Sweeps(unittest.TestCase):
    def test_a_plain_bug_is_the_finding_and_its_command_repeats_it(self):
        result, margins = sweep(releases_early="true", max_crashes=0)
        finding = result["findings"][0]
        self.assertEqual((finding["needs"], finding["shortest"]), (["a signal"], False))
        expect(run(*shlex.split(finding["command"])[1:]), 1, f"in {finding['length']} steps")
        self.assertNotIn("passes_with", result)
        self.assertIsNone(margins["max_signals"]["estimate"])

    def test_no_estimate_reaches_the_slowest_call_of_a_finding(self):
        delay = violated_margin("max_delay", *BLIND)
        found = re.search("at ([345]) s, single_leader is violated", delay["text"])
        self.assertTrue(found, delay)
        self.assertLess(delay["estimate"] or 0, int(found[1]))

    def test_there_are_directed_runs_after_the_sweep_has_left_out_a_counter(self):
        delay = violated_margin("max_delay", *LONG, *sets(counts="true", servers=2, max_orphans=0))
        self.assertIn("leave_out.ticks=true", delay["command"])

    def test_estimates_are_not_green(self):
        result, margins = sweep(max_delay=0, max_signals=0)
        self.assertEqual(result["verdict"], "incomplete")
        self.assertEqual({key: one["estimate"] for key, one in margins.items()},
                         {"max_delay": 9, "max_pause": 9, "max_drift": 9, "max_crashes": 1})
        for one in margins.values():
            self.assertIsNone(one["holds"])
            self.assertNotIn("holds", one["text"])
        self.assertIn("at 10 s, single_leader is violated", margins["max_pause"]["text"])
        expect(run(*shlex.split(margins["max_pause"]["command"])[1:]), 1)


class Gates(unittest.TestCase):
    """Only directed runs can see what happens after a signal."""

    def setUp(self):
        self.gate = folder_of(self) / "gate.toml"

    def sweep(self, option, **settings):
        return run("sweep", *LONG, *NO_PROOFS, option, self.gate,
                   *sets(**PUNCTUAL, max_orphans=0, max_crashes=0, lease=4, deadline=3, jitter=0,
                         **settings), calls="25k")

    def gate_with(self, line, options=("--strict",)):
        self.gate.write_text(self.gate.read_text().replace("[[run]]", "[[run]]\n" + line))
        return run("suite", self.gate, *options)

    def test_a_gate_samples_what_the_sweep_could_not_prove(self):
        expect(self.sweep("--write-suite", hoards_at_exit="true"), 0,
               "max_signals 1", "sampled, not proved")
        reports = [f"--{kind}={self.gate.with_name(kind)}"
                   for kind in ("junit", "sarif", "json", "markdown", "html")]
        expect(self.gate_with("", ["--strict", *reports]), 0)
        short = self.gate.with_name("short.toml")
        short.write_text(self.gate.read_text().replace('time = "5m"', "states = 100"))
        expect(run("suite", short, "--only", "/sampled"), 2, "budget")
        expect(self.gate_with("releases_early = true"), 3, "violated: single_leader")

    def test_margins_with_the_same_bounds_share_a_sample_and_a_second_sweep_adds_none(self):
        code = shutil.copytree(ROOT / "examples/go/incident", self.gate.parent / "code") / "lease"
        short = (code / "node.go").read_text()  # With these times, it has a proof.
        (code / "node.go").write_text(short.replace("= 3 * time.Second", "= 15 * time.Second")
                                      .replace("= time.Second", "= 2 * time.Second"))
        sweep = ["sweep", "--go", code, "--prove", "--write-suite", self.gate,
                 *sets(max_delay="any", max_pause="any", max_drift=0)]
        expect(run(*sweep, calls="400k"), 2, "max_delay any, max_pause any, max_drift 0: sampled")
        expect(run("suite", self.gate, "--list"), 0, "/sampled")
        self.assertNotRegex(first := self.gate.read_text(), '/2"')
        expect(run(*sweep, calls="400k"), 2, "already checks all")
        self.assertEqual(self.gate.read_text(), first)

    def test_a_kept_finding_passes_after_the_fix_although_no_proof_ends(self):
        expect(self.sweep("--add-to-suite", hoards="true", releases_early="true"), 1)
        self.assertIn('search = "hunt"', self.gate.read_text())
        expect(self.gate_with(""), 3, "gave the lease back at")
        expect(self.gate_with("releases_early = false"), 0)
        expect(self.gate_with("servers = 1", ()), 2, "the lease changed hands in no run")
        self.gate.write_text(self.gate.read_text().replace('"sampled"', '"incomplete"'))
        expect(self.gate_with(""), 0)
        expect(self.gate_with('expect.handover = "holds"', ()), 2, "handover is undecided")

    def test_another_hunt_is_no_sample(self):
        self.gate.write_text('[[run]]\nvariant = "raft"\nservers = 2\nsearch = "hunt"\n')
        expect(self.gate_with('expect.verdict = "sampled"', ()), 2, "expected sampled")


if __name__ == "__main__":
    unittest.main()
