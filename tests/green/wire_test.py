"""Signals, failures and exits on the wire: in every search, in traces, and in sweeps."""
import unittest

from running import (HERE, expect, folder_of, python, quirky, quirky_suite, result_of, run, sample,
                     sets)

VOTER = python(HERE / "wire/voter.py")
SAFETY = ["--max-term", 1, "--property", "election_safety"]
# A bug, the least bounds that show it, and the word under `needs`.
BUGS = [("write", {"max_write_failures": 1, "max_crashes": 1}, "a failed write"),
        ("dial", {"max_dial_failures": 1}, "a failed dial"),
        ("first-dial", {"max_dial_failures": 1}, "a failed dial"),
        ("signal", {"max_signals": 1}, "a signal")]
ALL = {"max_write_failures": 1, "max_dial_failures": 1, "max_signals": 1}


def safety_in(result):
    return next(one for one in result["properties"] if one["name"] == "election_safety")


class Folder(unittest.TestCase):
    def setUp(self):
        self.folder = folder_of(self)


class Checks(Folder):
    def test_an_event_happens_only_if_it_is_set(self):
        done = run("check", *VOTER, *SAFETY, *sets(bug="dial"))
        expect(done, 0, "max_dial_failures 0 leaves out that a dial may fail",
               "max_write_failures 0 leaves out", "max_signals 0 leaves out")

    def test_a_gate_may_allow_an_input_that_no_node_has_offered_yet(self):
        for word, status in ("timeout_3", 0), ("timeuot_3", 65), ("timeout_", 65), ("retire", 0):
            with self.subTest(word):
                expect(run("suite", quirky_suite(self.folder, "", f'allow = ["{word}"]')), status)

    def test_a_race_that_only_a_restart_has(self):
        words = [*quirky("restart_races"), *sets(servers=2, max_crashes=1)]
        expect(run("check", *words), 0)
        for command in ["check"], ["check", "--search", "cover"], ["hunt"]:
            expect(run(*command, *words, *sets(max_preemptions=1)), 1, "VIOLATED: vote_once")

    def test_a_kept_finding_needs_no_search_once_the_first_starts_are_steps(self):
        expect(run("check", *quirky("votes_twice"), *sets(max_preemptions=1),
                   "--trace", self.folder / "kept.json"), 1)
        gate = quirky_suite(self.folder, "votes_twice start_races",
                            'trace = "kept.json"\nbudget = { states = 1 }')
        expect(run("suite", gate), 3, "election_safety")

    def test_short_reports_name_fixed_choices_and_warnings(self):
        words = [*quirky("tells"), *sets(servers=3, max_term=2, max_crashes=0)]
        for command in ["check"], ["sweep", "--no-recovery"]:
            expect(run(*command, *words), 0, "one outcome the order of a set at a.py:1, a.py:2",
                   "library 9 is not tested")
        self.assertEqual(len(result_of("check", *words)["code"]["fixed_choices"]), 3)
        self.assertNotIn("fixed", run("check", *quirky("")).stdout)
        gate = quirky_suite(self.folder, "tells", 'allow = ["max_term"]')
        expect(run("suite", gate, "--strict"), 0)

    def test_a_bound_for_an_event_that_never_happens_is_not_green(self):
        done = run("check", *VOTER, *SAFETY, *sets(bug="forgets", max_write_failures=1))
        expect(done, 3, "max_write_failures tests nothing")

    def test_a_node_whose_disk_is_an_empty_object_has_a_trace(self):
        done = run("check", *VOTER, *SAFETY, *sets(bug="empty-disk", max_crashes=1))
        expect(done, 1, "Why", "VIOLATED: election_safety")

    def test_each_search_finds_each_bug_and_its_trace_replays(self):
        trace = self.folder / "trace.json"
        for bug, bounds, need in BUGS:
            with self.subTest(bug):
                target = [*VOTER, *SAFETY, *sets(bug=bug, **bounds)]
                expect(run("check", *target, "--search", "cover"), 1)
                expect(run("hunt", *target), 1)
                expect(run("check", *target, "--trace", trace), 1, f"{need} (step")
                expect(run("show", trace), 0, f"{need} (step")
                expect(run("replay", trace, *VOTER), 0)

    def test_reductions_and_the_cover_agree_with_the_plain_search(self):
        for network in sample(2, ("duplicating", "rpc", "fifo")):
            for bug in ("none", "signal"):
                with self.subTest(network=network, bug=bug):
                    target = ["check", *VOTER, *SAFETY, *sets(bug=bug, network=network, **ALL)]
                    plain, reduced, cover = (safety_in(result_of(*target, *more)) for more in
                                             (["--no-reduction"], [], ["--search", "cover"]))
                    self.assertEqual(plain["verdict"], "holds" if bug == "none" else "violated")
                    self.assertEqual(reduced["length"], plain["length"])
                    self.assertEqual({reduced["verdict"], cover["verdict"]}, {plain["verdict"]})

    def test_a_process_that_ends_is_down_and_may_restart(self):
        done = run("check", *VOTER, *SAFETY, *sets(bug="signal", max_signals=1))
        expect(done, 1, "ends, and may start again: it shuts down", "Restart(")


class Sweeps(Folder):
    def test_a_sweep_without_options_finds_each_bug(self):
        for bug, _, need in sample(4, BUGS):
            with self.subTest(bug):
                finding = result_of("sweep", *VOTER, *sets(bug=bug))["findings"][0]
                self.assertIn(need, finding["needs"])
                self.assertNotIn(need, finding["unsure"])

    def test_a_node_without_a_disk_is_crashed(self):
        done = run("sweep", *VOTER, *sets(bug="forgets", servers=3, max_term=2,
                                          max_dial_failures=0), "--quiet")
        expect(done, 1, "VIOLATED: election_safety", "Give it a disk", "--set max_crashes=0")

    def test_a_bug_that_needs_no_crash_comes_first(self):
        result = result_of("sweep", *VOTER, *sets(bug="forgets-and-counts-twice"))
        self.assertEqual([one["advice"] for one in result["findings"]], [None])
        self.assertNotIn("a crash", result["findings"][0]["needs"])

    def test_the_verdict_and_the_gate_say_what_was_proved(self):
        gate = self.folder / "gate.toml"
        target = ["sweep", *VOTER, *sets(bug="forgets", servers=3, max_term=2, max_crashes=0,
                                         max_dial_failures=0)]
        expect(run(*target, "--quiet"), 0, "proved with servers 3",
               "no proof had a crash, a failed dial")
        expect(run(*target, "--write-suite", gate), 0,
               "checks these bounds, and no others: recovers, sampled in", "situations servers 3")
        expect(run("suite", gate, "--strict"), 0)
        self.assertEqual(result_of(*target)["no_proof_had"],
                         ["a crash", "a failed dial"])


if __name__ == "__main__":
    unittest.main()
