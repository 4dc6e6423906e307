"""A crash may take back a term or a vote only if nobody else can have seen it."""
import unittest

from running import expect, folder_of, quirky, quirky_suite, result_of, run, sets

BOTH = ["--property", "term_monotonic", "--property", "vote_once", "--continue"]
SMALL = sets(servers=2, max_crashes=1)


def lengths(command, *words):
    """Returns the length of each violation."""
    result = result_of(command, *words)
    assert command == "hunt" or result["verdict"] in ("holds", "violated"), result
    return {one["name"]: one["length"] for one in result["properties"]
            if one["verdict"] == "violated"}


class Ballots(unittest.TestCase):
    def test_only_a_loss_that_others_can_tell_is_a_finding(self):
        for quirks, violations in (
                ("lazy", {}), ("lazy_vote", {}), ("rare", {}),
                ("lazy never_stores", {"term_monotonic": 3}),
                ("lazy_vote never_stores", {"vote_once": 3}),
                ("lazy stores_late", {"term_monotonic": 2}),
                ("rare stores_late", {"term_monotonic": 5}),
                ("lazy leads_unstored", {"term_monotonic": 2}),
                ("lazy relents", {"term_monotonic": 2})):
            words = [*quirky(quirks), *BOTH, *SMALL]
            with self.subTest(quirks):
                for more in [], ["--no-reduction"]:
                    self.assertEqual(lengths("check", *words, *more), violations)
                for command in ["check", "--search", "cover"], ["hunt"]:
                    self.assertEqual(lengths(*command, *words).keys(), violations.keys())

    def test_a_start_that_never_ran_has_no_term(self):
        expect(run("check", *quirky("unstored_first_term"), *BOTH,
                   *sets(servers=2, max_write_failures=1)), 0)

    def test_walks_agree(self):
        for quirks in "lazy", "rare":
            expect(run("simulate", *quirky(quirks), *SMALL, "--seed", 1, "--walks", 500), 2)

    def test_a_job_goes_on_to_the_same_result(self):
        for quirks in "lazy", "rare":
            job, code = folder_of(self) / "job", quirky(quirks)
            whole = result_of("check", *code, *SMALL, "--threads", 3)
            expect(run("check", *code, *SMALL, "--checkpoint", job,
                       "--max-states", whole["distinct"] - 1), 2)
            resumed = result_of("resume", job, *code, "--max-states", "none", "--threads", 1)
            self.assertEqual((resumed["verdict"], resumed["distinct"]),
                             ("holds", whole["distinct"]))

    def test_the_trace_of_a_true_loss_replays_and_fails_a_gate(self):
        folder, code = folder_of(self), quirky("lazy never_stores")
        expect(run("check", *code, *BOTH, *SMALL, "--trace", folder / "lost.json"), 1,
               "took it back to term 0")
        expect(run("replay", folder / "lost.json", *code), 0, "term_monotonic is violated")
        for quirks, status in ("lazy never_stores", 3), ("lazy", 0):
            expect(run("suite", quirky_suite(folder, quirks, 'trace = "lost.json"')), status)


if __name__ == "__main__":
    unittest.main()
