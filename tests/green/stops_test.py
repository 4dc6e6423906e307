"""A leader must come again after a signal, and after a failed write."""
import unittest

from running import HERE, expect, run, sample, sets

LEASE = ["--python", HERE / "stops/lease.py", *sets(max_delay=0, max_pause=0, max_drift=0)]
PEERS = ["--python", HERE / "stops/peers.py", "--servers", 3]
SIMULATE = ["simulate", "--property", "recovers", "--seed", 1, "--walks", 60]
WALK = ["check", "--property", "recovers", "--situations", 100]


class Stops(unittest.TestCase):
    def test_a_sweep_finds_a_lease_that_a_stop_takes_for_ever(self):
        expect(run("sweep", *LEASE, *sets(stop="blanks")), 1, "VIOLATED: no recovery", "SIGTERM")

    def test_a_node_must_end_after_its_signal(self):
        for words in sample(2, [[*WALK, *sets(max_signals=2)], SIMULATE]):
            for stop, status in ("deletes", 0), ("lingers", 1), ("blanks-lingers", 1):
                with self.subTest(command=words[0], stop=stop):
                    expect(run(*words, *LEASE, *sets(stop=stop)), status,
                           "VIOLATED: no recovery" if status else "SAMPLED")

    def test_a_node_may_exit_after_a_failed_write_but_not_stay_stuck(self):
        for words in sample(2, [SIMULATE, [*WALK, *sets(max_signals=1, max_write_failures=1)]]):
            for trouble, status in ("retries", 0), ("exits", 0), ("stays-busy", 1):
                with self.subTest(command=words[0], trouble=trouble):
                    expect(run(*words, *PEERS, *sets(trouble=trouble)), status,
                           "VIOLATED: no recovery" if status else "SAMPLED")

    def test_a_simulation_of_more_than_recovery_stays_incomplete(self):
        expect(run("simulate", "--seed", 1, "--walks", 20, *PEERS), 2, "INCOMPLETE")


if __name__ == "__main__":
    unittest.main()
