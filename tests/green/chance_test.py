"""Ordinary Go: ids, seeds, tokens and jitter, and values that must stay as they are."""
import functools
import json
import os
import re
import subprocess
import unittest

from running import HERE, expect, result_of, run, sets

IDS = ("int31 uint32 uint64 million remainder fraction hex base64 letters lower masked mapped read "
       "big").split()
WAITS = ("nanoseconds helper inclusive seconds fraction factor truncated remainder parts "
         "constructor table context deadline").split()
BEGIN = {"type": "input", "name": "begin"}
TICK = {"type": "tick"}


@functools.cache
def program(package, case):
    """Builds the package once, since each `--go` would ask Go whether it has changed."""
    result = result_of("check", "--go", HERE / "chance" / package, "--property", "no_panic",
                       CASE=case)
    return re.search(r'the program is ([^"]+)', json.dumps(result))[1]


def lease():
    return program("lease", "two ids")


def election():
    return program("election", "shared pointer")


def check(path, case, *words, verb="check", **variables):
    return run(verb, "--threads", 1, "--node", f"'{path}'", *words, CASE=case, **variables)


def go_version():
    said = subprocess.run([os.environ.get("GO", "go"), "env", "GOVERSION"], text=True,
                          capture_output=True, check=True).stdout
    return int(re.search(r"go1\.(\d+)", said)[1])


def event(name, **members):
    return {"type": "input", "name": name, **members}


def start(node="n1"):
    return {"type": "start", "node": node, "disk": None}


def talk(path, case, *requests, hello=None, **variables):
    """Returns the answers to the requests."""
    lines = [{"type": "hello", "nodes": ["n1", "n2", "n3"], **(hello or {})}, *requests]
    done = subprocess.run([path], input="".join(json.dumps(one) + "\n" for one in lines),
                          env={**os.environ, "CASE": case, **variables}, text=True,
                          capture_output=True, check=True)
    return [json.loads(line) for line in done.stdout.splitlines()[1:]]


class Ids(unittest.TestCase):
    def test_each_kind_differs_by_node_and_from_what_is_taken(self):
        for kind in IDS:
            with self.subTest(kind):
                draws = [talk(lease(), "id", start(node), BEGIN, TICK, event("wake", taken=taken),
                              ID=kind)[-1] for node in ("n1", "n2", "n3") for taken in ([], [0])]
                bodies = [json.dumps(one["send"][0]["body"]) for one in draws]
                for draw, own in zip(draws, bodies):
                    texts = [text for token in draw["tokens"] for text in token["texts"]]
                    self.assertGreaterEqual(min(map(len, texts)), 8)
                    self.assertEqual([body for body in bodies if any(t in body for t in texts)],
                                     [own])

    def test_two_draws_of_a_step_differ(self):
        self.assertEqual(len(set(talk(lease(), "two ids", start(), BEGIN)[-1]["view"]["seen"])), 2)

    def test_equal_ids_are_found(self):
        for case in ("fixed seed", "fixed global", "seed of seconds", "few values"):
            with self.subTest(case):
                expect(check(lease(), case), 1, "VIOLATED: single_leader", "all nodes")
        expect(check(lease(), "unseeded", GODEBUG="randautoseed=0"), 1, "from the seed 1")

    def test_different_ids_hold(self):
        expect(check(lease(), "seed of the node"), 0)
        expect(check(lease(), "fixed global", GODEBUG="randseednop=1"),
               0 if go_version() >= 24 else 1)

    def test_a_late_release_has_an_old_token(self):
        bounds = sets(max_orphans=1, max_failures=1, max_delay=1)
        expect(check(lease(), "one token", *bounds), 1, "VIOLATED: single_leader")
        expect(check(lease(), "token", *bounds), 0)

    def test_a_fixed_sequence_has_an_end(self):
        expect(check(lease(), "endless sequence", "--property", "no_panic"), 0, "repeats its ids")

    def test_the_second_version_of_the_package(self):
        if go_version() < 22:
            self.skipTest("math/rand/v2 needs Go 1.22")
        answers = talk(program("newer", ""), "", start("n1"), BEGIN, start("n2"), BEGIN)
        first, second = answers[1]["view"], answers[3]["view"]
        self.assertEqual({name for name in first if first[name] != second[name]},
                         {"of_node", "global", "clock", "crypto"})
        self.assertEqual(len(answers[1]["due"]), 4)

    def test_timeouts_are_equal_at_all_nodes(self):
        first, second = talk(election(), "timeouts", start("n1"), start("n2"))
        self.assertEqual(first["view"], second["view"])
        self.assertNotIn("tokens", first)


class Jitter(unittest.TestCase):
    def test_each_whole_tick_is_taken(self):
        for wait in WAITS:
            with self.subTest(wait):
                talking = functools.partial(talk, lease(), "wait", start(), BEGIN, WAIT=wait,
                                            hello={"settings": {"memory": 5}})
                lengths = [talking(event(name), *[TICK, event("wake")] * 5)[-1]["view"]["seen"]
                           for name in talking()[-1]["due"]]
                self.assertEqual(sorted(lengths), ["1s", "2s", "3s", "4s"])

    def test_the_ends_of_a_range_count(self):
        expect(check(lease(), "longest wait", *sets(max_delay=0)), 1, "draws a jitter of 1s")
        expect(check(lease(), "shortest ttl"), 1, "VIOLATED: single_leader")

    def test_a_draw_adds_no_pause(self):
        expect(check(lease(), "long enough", *sets(max_delay=0, max_pause=1)), 0)
        expect(check(lease(), "long enough", *sets(max_delay=0, max_pause=2)), 1)

    def test_a_call_after_a_pause_at_a_draw_is_sent(self):
        *_, tick, sent = talk(lease(), "shortest ttl", start(), BEGIN, TICK, event("send"))
        self.assertEqual((tick.get("send"), tick["due"], len(sent["send"])), (None, ["send"], 1))

    def test_other_jitter_is_refused_with_a_way_on(self):
        for wait, text in (("odd", "a Tick that divides it, such as 200ms"),
                           ("unbounded", "has no bound"), ("unknown", "rand.Int63n")):
            with self.subTest(wait):
                expect(check(lease(), "wait", WAIT=wait), 65, "times.go:", text)


class Values(unittest.TestCase):
    def test_a_length_is_no_time_stamp(self):
        turn = [{"type": "deliver", "src": "store", "call": "c1", "body": None}, TICK,
                event("wake")]
        answer = talk(lease(), "five seconds", start(), BEGIN, *turn * 9)[-1]
        self.assertEqual(answer["view"]["seen"],
                         "5s 5000000000 5000000000" "5000000000" "1h28m0s 2100 1 true")

    def test_a_short_memory_asks_for_more(self):
        question = ["--reaches", 'a.seen == "old"', *sets(max_delay=0)]
        expect(check(lease(), "long memory", *question, *sets(memory=2)), 65, "--set memory=3s")
        expect(check(lease(), "long memory", *question, *sets(memory=7)), 0)
        answers = talk(lease(), "long memory", start(), BEGIN, *[TICK, event("wake")] * 4,
                       hello={"settings": {"memory": 2}})
        self.assertEqual(answers[-1]["asks"], {"memory": 3})

    def test_what_cannot_be_written_is_refused_by_name(self):
        for case, text in (("cycle in the view", "cycle of pointers through link.Next"),
                           ("cycle on the disk", "cycle of pointers through a map[string]"),
                           ("cycle in a message", "cycle of pointers through link.Next"),
                           ("private arguments", "has no exported fields")):
            with self.subTest(case):
                expect(check(election(), case, "--property", "no_panic"), 65, text)

    def test_gob_and_pools_drop_and_keep_as_in_life(self):
        question = ["--servers", 2, "--holds", 'a.seen ~= "true"']
        for case, status in (("pointer to false", 1), ("pool", 1), ("cleared pool", 0)):
            with self.subTest(case):
                expect(check(election(), case, *question), status)

    def test_a_pool_of_empty_buffers_adds_no_state(self):
        first, second = talk(election(), "buffers", start(), event("timeout"))
        self.assertEqual(first["state"], second["state"])


if __name__ == "__main__":
    unittest.main()
