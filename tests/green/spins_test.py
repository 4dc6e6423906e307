"""A loop that spins for ever is a finding, and one that something can end is not."""
import unittest

from running import HERE, RUNS_ALL, expect, only_with_all, run, sample, sets

# A leader enters each loop, and all but "unlocked", "idle" and "office" run under the node's lock.
ENDLESS = ["flag", "unlocked", "counting", "locked"]
# The first three wait for what they name. "work" only counts. "idle" polls for ever beside the
# heartbeats. With "office", a leader sends no heartbeats, and polls until it is deposed.
HARMLESS = ["message", "thread", "clock", "idle", "office", "work"]


class Loops:
    """Each language has the same program. In it, a comment names each endless loop."""

    def place_of(self, loop):
        lines = self.source.read_text().splitlines()
        number = next(k for k, line in enumerate(lines, 1) if line.endswith(f" {loop}"))
        return f"{self.source.name}:{number}"

    def call(self, command, loop, *words):
        return run(command, *self.target, "--threads", 1, *sets(loop=loop, servers=3), *words)

    def simulate(self, loop):
        return self.call("simulate", loop, "--seed", 1, "--walks", 12)

    def test_a_search_finds_a_loop_that_holds_the_lock(self):
        expect(self.call("check", "locked", "--max-term", 1), 1, "VIOLATED: no_panic",
               f"a loop spins for ever while it holds a lock at {self.place_of('locked')}")

    def test_a_search_accuses_no_loop_that_a_message_ends(self):
        done = self.call("check", "message", "--max-term", 1, "--max-states", 3000)
        self.assertIn(done.returncode, (0, 2, 65), done.stdout)
        self.assertNotIn("spins for ever", done.stdout)

    def test_a_simulation_finds_each_endless_loop(self):
        for loop in ENDLESS if RUNS_ALL else ENDLESS[:1]:
            with self.subTest(loop):
                expect(self.simulate(loop), 1, "a loop spins for ever", self.place_of(loop))

    @only_with_all
    def test_a_leader_that_sleeps_for_ever_under_its_lock_is_not_just_silent(self):
        expect(self.simulate("sleeping"), 1, "two nodes lead for ever", self.place_of("sleeping"))

    def test_a_simulation_accuses_no_other_loop(self):
        for loop in sample(3, HARMLESS):
            with self.subTest(loop):
                expect(self.simulate(loop), 2, "12 runs met no violation")

    @only_with_all
    def test_a_sweep_finds_an_endless_loop(self):
        # A loop that counts makes each call slow, so a budget in calls would last for minutes.
        for loop in "flag", "locked":
            with self.subTest(loop):
                expect(run("sweep", *self.target, *sets(loop=loop, servers=3), calls="300k"), 1,
                       "a loop spins for ever", self.place_of(loop))


class MoreLoops(Loops):
    def test_a_long_loop_that_makes_progress_delays_no_heartbeat(self):
        expect(self.simulate("apply"), 2, "12 runs met no violation")

    def test_a_leader_that_spins_and_reads_no_message_is_not_just_silent(self):
        expect(self.simulate("deaf"), 1, "two nodes lead for ever", self.place_of("deaf"))


class Go(MoreLoops, unittest.TestCase):
    source = HERE / "spins/go/election.go"
    target = ["--go", source.parent]


class Python(MoreLoops, unittest.TestCase):
    source = HERE / "spins/election.py"
    target = ["--python", source]


if __name__ == "__main__":
    unittest.main()
