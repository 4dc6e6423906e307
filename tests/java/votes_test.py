"""Simulates elections whose fate depends on a busy loop, a pool or a Timer."""
import unittest

import spins_test
from nodes import HERE
from running import expect, only_with_all, run, sets

VOTES = ["--java", HERE / "votes"]


def simulate(target, runs, **settings):
    return run("simulate", *target, "--threads", 1, "--seed", 1, "--walks", runs, *sets(**settings))


class Loops(spins_test.Loops, unittest.TestCase):
    source = HERE / "votes/Node.java"
    target = VOTES

    @only_with_all
    def test_a_queue_of_jctools_is_no_hang(self):
        expect(simulate(["--java", HERE / "jctools"], 200), 2, "200 runs met no violation")


class BesideASilentNode(unittest.TestCase):
    def test_the_common_pool_starves(self):
        expect(simulate(VOTES, 40, beats="common"), 1, "VIOLATED: no recovery", "silent")

    def test_own_threads_and_a_timer_keep_the_leader(self):
        for beats in "threads", "timer":
            with self.subTest(beats):
                expect(simulate(VOTES, 40, beats=beats), 2, "40 runs met no violation")


if __name__ == "__main__":
    unittest.main()
