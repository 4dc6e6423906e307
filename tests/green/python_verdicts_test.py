"""Correct Python holds, and its twin with a bug does not. tests/nodes/sim has the variations."""
import unittest

from running import HERE, expect, folder_of, only_with_all, run, sets

BALLOT = ["--python", HERE / "python/ballot.py"]


def ballot(case, *more, **bounds):
    return run("check", *BALLOT, "--max-term", 1, *sets(case=case, **bounds), *more)


def lease(case, **variables):
    return run("check", "--python", HERE / "python/fails_fast.py",
               *sets(case=case, memory=1, max_delay=0), **variables)


class Peers(unittest.TestCase):
    def test_a_polled_deadline_and_a_time_on_the_disk(self):
        expect(ballot("correct", "--search", "cover", max_crashes=1), 0,
               "a random number at ballot.py:25")

    @only_with_all
    def test_their_twins_with_a_bug(self):
        expect(ballot("votes_twice"), 1, "VIOLATED: election_safety")
        expect(ballot("trusts_time", max_crashes=1), 65, "timestamp from the disk at ballot.py:16")

    @only_with_all
    def test_a_message_comes_between_two_locks(self):
        trace = folder_of(self) / "trace.json"
        expect(ballot("unlocks", "--trace", trace, max_preemptions=1), 1,
               "VIOLATED: election_safety", "is preempted at ballot.py:")
        expect(run("replay", trace, *BALLOT), 0)

    def test_the_second_worker_gets_the_job(self):
        expect(ballot("hasty_worker", servers=2, max_preemptions=2), 1,
               "VIOLATED: election_safety", "thread work overtakes thread work")

    @only_with_all
    def test_the_correct_twins_hold_with_preemptions(self):
        for case in ("correct", "second_worker"):
            expect(ballot(case, servers=2, max_preemptions=2), 0)


class Leases(unittest.TestCase):
    def test_an_error_of_the_store_in_the_constructor_is_an_exit(self):
        expect(lease("early"), 0)
        expect(lease("one_id"), 1, "VIOLATED: single_leader")

    def test_a_read_that_lands_late_makes_no_later_read_stale(self):
        words = ["check", "--python", HERE / "python/renew_time.py",
                 *sets(max_delay=0, max_failures=1, max_orphans=1)]
        expect(run(*words), 0)
        expect(run(*words, *sets(patience=1)), 1, "VIOLATED: single_leader")

    @only_with_all
    def test_a_later_one_needs_may_exit(self):
        expect(lease("later"), 1, "VIOLATED: no_panic")
        expect(lease("later", MAY_EXIT="1"), 0)
        expect(lease("slip", MAY_EXIT="1"), 1, "VIOLATED: no_panic", "AttributeError")


if __name__ == "__main__":
    unittest.main()
