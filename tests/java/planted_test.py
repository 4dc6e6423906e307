"""Each planted bug is found under the fault that it needs, and its mended twin holds there."""
import unittest

from nodes import simulated
from running import HERE, expect, only_with_all, run, sample, sets

PLANTED = ["--java", HERE.parent / "java/planted"]
TWO_LEADERS = "VIOLATED: election_safety"
BUGS = {
    "static": ({"max_crashes": 1}, [TWO_LEADERS]),
    "local": ({"max_preemptions": 1}, [TWO_LEADERS]),
    "race": ({"max_preemptions": 1}, [TWO_LEADERS, "is preempted at Ballots.java:"]),
    "waiter": ({"max_preemptions": 1}, [TWO_LEADERS]),
    "sync": ({"max_crashes": 1, "power_loss": "true"}, [TWO_LEADERS, "has not synced"]),
    "truncate": ({"max_crashes": 1}, [TWO_LEADERS, "truncates vote"]),
    "future": ({}, ["VIOLATED: no_panic", "no code reads the exception of a task",
                    "NullPointerException", "Ballots.java:"])}


def check(**settings):
    return run("check", *PLANTED, "--threads", 1, "--search", "cover", *sets(**settings))


class Planted(unittest.TestCase):
    def test_a_search_finds_each_bug(self):
        for bug, (faults, texts) in BUGS.items():
            with self.subTest(bug):
                expect(check(bug=bug, **faults), 1, *texts)

    def test_each_mended_twin_holds(self):
        for bug, (faults, _) in sample(2, list(BUGS.items())):
            with self.subTest(bug):
                expect(check(bug=bug, mended="true", **faults), 0, "HOLDS",
                       "witnessed: leader_elected")

    def test_only_a_leader_may_enter_the_work(self):
        words = "check", "--java", HERE.parent / "java/work", "--property", "no_panic"
        expect(run(*words), 0, "HOLDS")
        expect(run(*words, *sets(unguarded="true")), 1, "a node that does not lead enters job()")

    def test_a_simulation_hears_of_the_work(self):
        with simulated(HERE.parent / "java/work", 1) as node:
            answers = [node.answer, node.fire_timer(), node.fire_timer()]
        self.assertEqual([("enters_work" in one, "works" in one) for one in answers],
                         [(False, False), (True, True), (True, False)])

    @only_with_all
    def test_each_bug_needs_its_fault(self):
        for bug in BUGS.keys() - {"future"}:
            with self.subTest(bug):
                expect(check(bug=bug), 0, "HOLDS")

    @only_with_all
    def test_a_sweep_finds_each_bug(self):
        for bug, (_, texts) in BUGS.items():
            with self.subTest(bug):
                # A node leads with one vote beside its own, which is a majority only of three.
                # The ballot of "future" has no disk, so a crash would lead to a worse finding.
                bounds = sets(servers=3, **({"max_crashes": 0} if bug == "future" else {}))
                expect(run("sweep", *PLANTED, "--no-recovery", *sets(bug=bug), *bounds,
                           calls="200k"), 1, texts[0])


if __name__ == "__main__":
    unittest.main()
