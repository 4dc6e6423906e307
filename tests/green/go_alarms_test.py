"""Correct Go that once raised an alarm, each beside a twin with a bug."""
import functools
import re
import unittest

from running import HERE, expect, result_of, run, sample, sets

CASES = HERE / "alarms" / "testdata"
USUAL = {"ID": "host", "START": "none", "PLACE": "none", "FORGETS": "never"}


@functools.cache
def first_report(name: str) -> str:
    return str(result_of("check", "--go", CASES / name, "--servers", 1, **USUAL))


def check(name: str, *words: object, **variables: str):
    found = re.search("the program is <(.*?)>", first_report(name))
    assert found, first_report(name)
    return run("check", "--node", f"'{found[1]}'", "--threads", 1, *words, **USUAL | variables)


def lease(*words: object, **variables: str):
    return check("lease", *sets(max_delay=0, max_failures=1), *words, **variables)


def election(*words: object, **variables: str):
    return check("election", "--max-term", 1, "--search", "cover", *words, **variables)


class Ids(unittest.TestCase):
    def test_each_process_has_its_own(self) -> None:
        for way in ("must", "derived", "plain", "rolled", "host", "init", "once", "their_global",
                    "their_init", "their_once", "their_object"):
            with self.subTest(way):
                expect(lease(ID=way), 0, "HOLDS")

    def test_a_restart_draws_anew(self) -> None:
        expect(lease(*sets(max_crashes=1), ID="plain"), 0, "HOLDS")

    def test_one_that_only_looks_random_is_shared(self) -> None:
        for way in "seeded", "parsed":
            with self.subTest(way):
                expect(lease(ID=way), 1, "VIOLATED: single_leader")

    def test_a_dependency_that_keeps_none_runs_as_it_is(self) -> None:
        self.assertIn("matters: example.com/library/names, github.com/google/uuid'",
                      first_report("lease"))


class Exits(unittest.TestCase):
    def test_a_start_may_die_of_the_store_or_try_again(self) -> None:
        for way in "fatal", "panic", "text", "retry":
            with self.subTest(way):
                expect(lease(START=way), 0, "HOLDS")
        expect(lease(START="fatal", ID="parsed"), 1, "VIOLATED: single_leader")

    def test_a_later_death_needs_may_exit(self) -> None:
        for way in "fatal", "panic", "text":
            with self.subTest(way):
                expect(lease(START=way, LATE="1"), 1, "VIOLATED: no_panic", "sim.MayExit")
                expect(lease(START=way, LATE="1", MAY_EXIT="1"), 0, "HOLDS")

    def test_a_failed_call_excuses_no_bug(self) -> None:
        for way in "assertion", "nil", "no_failure", "later":
            with self.subTest(way):
                expect(lease(START=way), 1, "VIOLATED: no_panic", "starts.go:")

    def test_a_start_that_runs_the_loop_is_refused(self) -> None:
        expect(lease(START="endless"), 65, "node.go:", "call what runs for ever with go")


class Times(unittest.TestCase):
    def test_a_polled_deadline(self) -> None:
        expect(election(*sets(max_crashes=1)), 0, "HOLDS")

    def test_a_stored_time_is_recent_or_old_but_never_in_the_future(self) -> None:
        for place, form in sample(2, [("struct", ""), ("file", "seconds"), ("file", "json"),
                                      ("file", "words"), ("bytes", "gob"), ("file", "gob"),
                                      ("file", "mail"), ("file", "log")]):
            with self.subTest(place=place, form=form):
                crashed = functools.partial(election, *sets(servers=2, max_crashes=1),
                                            PLACE=place, FORMAT=form)
                expect(crashed(FORGETS="future"), 0, "HOLDS", "down for no time or for 100 days")
                expect(crashed(FORGETS="recent"), 1, "VIOLATED")
                expect(crashed(FORGETS="old"), 1, "VIOLATED", "stays down for 100 days")

    def test_a_date_that_cannot_age_is_named(self) -> None:
        expect(election(*sets(servers=2, max_crashes=1), PLACE="file", FORMAT="day"), 0,
               "the age of a date on the disk")

    def test_a_checksum_over_a_time_is_refused(self) -> None:
        expect(election(PLACE="file", FORMAT="checksum"), 65, "such as a checksum")


class Wrappers(unittest.TestCase):
    def test_a_replacement_reaches_the_original(self) -> None:
        for way in "call", "helper", "variable", "interface", "value", "defer", "go":
            with self.subTest(way):
                expect(election(WRAP=way), 0, "HOLDS")

    def test_other_calls_reach_the_replacement(self) -> None:
        for way in "forgets_vote", "leads_at_once":
            with self.subTest(way):
                expect(election("--property", "election_safety", WRAP=way), 1, "VIOLATED")


class Loggers(unittest.TestCase):
    def test_a_name_makes_no_logger(self) -> None:
        words = "check", "--go", CASES / "ballot", "--search", "cover", "--threads", 1
        expect(run(*words), 0, "HOLDS")
        expect(run(*words, ERASES="1"), 1, "VIOLATED: election_safety")

    def test_the_report_names_a_declared_one(self) -> None:
        self.assertIn("package example.com/library/diary", first_report("election"))


if __name__ == "__main__":
    unittest.main()
