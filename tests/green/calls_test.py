"""What makes calls cheaper changes no result: going on, digests, and `stay`."""
import json
import pathlib
import sys
import tempfile
import unittest

from running import HERE, expect, result_of, run

ALONE = ["--servers", 1, "--property", "no_panic"]
WAVES = ["--servers", 2, "--property", "no_panic"]


def climber(*words):
    return ["--node", f"'{sys.executable}' '{HERE / 'wire/climber.py'}' {' '.join(words)}"]


def requests_of(*words):
    with tempfile.TemporaryDirectory() as folder:
        log = pathlib.Path(folder) / "log"
        run(*words, LOG=str(log))
        return [json.loads(line) for line in log.read_text().splitlines()]


class GoingOn(unittest.TestCase):
    def test_a_walk_needs_few_replays(self):
        requests = requests_of("simulate", *climber(), *ALONE, "--threads", 1, "--walks", 1)
        replays = sum("replay" in one for one in requests)
        self.assertGreater(len(requests) - replays, 40)
        self.assertLess(replays, 200)  # with a start for each row, there would be 800

    def test_each_local_state_still_has_its_test_of_determinism(self):
        for question in [], ["--holds", "a.height < 40"]:
            code = result_of("check", *climber(), *ALONE, *question)["code"]
            self.assertEqual((code["local_states"], code["determinism_tests"]), (41, 40))

    def test_chance_at_the_end_of_a_walk_is_refused(self):
        expect(run("check", *climber("drifts"), *ALONE), 65, "the same history in two ways")

    def test_a_forgotten_member_is_named_for_what_it_is(self):
        for words in [], ["stays"]:
            done = run("check", *climber("forgets", *words), *ALONE)
            expect(done, 65, "its state lacks something", "rest")


class Wire(unittest.TestCase):
    def test_the_counts_are_the_same_with_digests_and_stays(self):
        def counts(words, threads):
            result = result_of("check", *climber("waves", *words), *WAVES, "--threads", threads)
            return result["verdict"], result["distinct"], result["code"]

        plain = counts([], 1)
        self.assertEqual(plain[0], "holds")
        for words, threads in (["digests"], 3), (["stays"], 3), (["digests", "stays"], 1):
            self.assertEqual(counts(words, threads), plain)

    def test_only_a_program_that_has_announced_them_is_asked(self):
        for words in [], ["digests", "stays"]:
            requests = requests_of("check", *climber("waves", *words), "--servers", 3,
                                   "--property", "no_panic", "--threads", 1)
            for member in "digest", "stay":
                self.assertEqual(any(member in one for one in requests), bool(words))

    def test_a_wrong_digest_is_refused(self):
        expect(run("check", *climber("waves", "digests", "no-text"), *WAVES), 65,
               "has not given its state")
        expect(run("check", *climber("waves", "digests", "one-digest"), *WAVES), 65,
               "to two states")

    def test_a_trace_shows_the_text_behind_a_digest(self):
        done = run("check", *climber("waves", "digests"), *WAVES, "--holds", "a.height < 2",
                   "--full")
        expect(done, 1, "state.height: 1 -> 2")

    def test_a_state_has_the_hash_that_stored_files_have(self):
        for odd, known in ("plain", "24bedc53faa9ac8a"), ("twice", "7ccaa7957433e211"):
            result = result_of("check", *climber(), *ALONE, "--holds", "a.height < 1", ODD=odd)
            trace = next(one["trace"] for one in result["properties"] if one["trace"])
            self.assertEqual(trace["initial"]["servers"][0]["state"], known)


if __name__ == "__main__":
    unittest.main()
