"""What Go's runtime gives to recovery: real time, `waits` and `abandons`."""
import functools
import json
import os
import re
import subprocess
import unittest

from running import HERE, result_of

FOLDER = HERE / "real_time"
START = {"type": "start", "node": "n1", "disk": None}
WAITS = {"type": "waits"}


def event(name, **members):
    return {"type": "input", "name": name, **members}


def real_time(seed=1):
    return {"type": "real_time", "seed": seed}


def wait(milliseconds):
    return {"type": "wait", "now": milliseconds * 1000}


def line_of(path, comment):
    """Returns the place of the line that ends in this comment."""
    lines = path.read_text().splitlines()
    (number,) = [k for k, line in enumerate(lines, 1) if re.search(f"(//|#) {comment}$", line)]
    return f"{path.name}:{number}"


def talk(command, case, *requests):
    """Returns the answers to the requests, which follow a start."""
    lines = [{"type": "hello", "nodes": ["n1", "n2", "n3"]}, START, *requests]
    done = subprocess.run(command, input="".join(json.dumps(one) + "\n" for one in lines),
                          env={**os.environ, "CASE": case}, text=True, capture_output=True,
                          check=False, timeout=60)
    assert done.returncode == 0, done.stderr
    hello, _, *answers = map(json.loads, done.stdout.splitlines())
    assert hello["waits"] and ("real_time" in hello) != ("tick" in hello)
    return answers


@functools.cache
def go_program():
    """Builds the package once."""
    result = result_of("check", "--go", FOLDER / "go", "--property", "no_panic", "--set",
                       "max_writes=0", CASE="fixed seed")
    return re.search(r'the program is ([^"]+)', json.dumps(result))[1]


def go(case, *requests):
    return talk([go_program()], case, *requests)


def seen(answer):
    return answer["view"]["seen"]


class Go(unittest.TestCase):
    CALL = {"type": "Serve", "value": 0, "service": "Node"}
    REPLY = {"type": "deliver", "src": "n2",
             "body": {"type": "ServeReply", "value": False, "in_reply_to": CALL}}

    def at(self, comment):
        return line_of(FOLDER / "go" / "node.go", comment)

    def test_timers_fire_at_their_times_and_a_little_late(self):
        first, early, late = go("timers", real_time(), wait(49), wait(101))
        self.assertEqual(first, {"view": {"role": "leader", "seen": []}, "inputs": ["write"],
                                 "next": 50000, "longest": 80000})
        self.assertEqual(seen(early), [])
        self.assertEqual(seen(late), ["true", "slow", "true"])
        self.assertAlmostEqual(late["next"], 150000, delta=3)

    def test_overdue_timers_fire_at_once_but_long_ones_only_on_request(self):
        *_, jumped, real, long = go("timers", *[event("heartbeat", replay=True)] * 400,
                                    event("heartbeat"), real_time(),
                                    {"type": "long_timers", "now": 0})
        self.assertEqual(seen(real), seen(jumped) + ["slow"])
        self.assertEqual(seen(long), seen(real) + ["long"])
        self.assertEqual(long["fired"], [f"the timer of {self.at('long')} (300h0m0s)"])

    def test_a_start_ends_real_time(self):
        before, *_, after = go("timers", START, real_time(), wait(200), START)
        self.assertEqual(before, after)

    def test_a_step_says_that_it_abandons_a_call(self):
        first, second, real = go("beats", event("heartbeat"), event("heartbeat"), real_time())
        self.assertNotIn("abandons", first)
        self.assertTrue(second["abandons"])
        # Another history may lead to this state without that step, so the state alone counts.
        self.assertNotIn("bound", real)

    def test_a_refusal_fails_only_the_calls_to_one_peer(self):
        _, refused, again = go("beats", event("heartbeat"), *[event("(refuse n3)")] * 2)
        self.assertEqual(seen(refused), ["n3 the call has failed"])
        self.assertIn("fail", refused["inputs"])
        self.assertNotIn("choices", refused)
        self.assertEqual(again["state"], refused["state"])

    def test_equal_calls_all_stay_open(self):
        _, sent, replied, refused = go("beats", real_time(), wait(35), {**self.REPLY, "now": 36000},
                                       event("(refuse n2)", now=37000))
        self.assertEqual(len(sent["send"]), 6)
        self.assertEqual(seen(replied), ["n2 <nil>"])
        self.assertEqual(seen(refused), ["n2 <nil>"] + ["n2 the call has failed"] * 2)

    def test_a_deadline_ends_its_call(self):
        late = "context deadline exceeded"
        _, early, ended = go("deadline", real_time(), wait(29), wait(61))
        self.assertEqual((seen(early), seen(ended)), ([], [late, late]))
        _, after_pause = go("deadline", event("heartbeat"), real_time())
        self.assertEqual(seen(after_pause), ["jump", late])

    def test_handlers_wait_in_any_number_and_do_not_starve(self):
        call = {"type": "deliver", "src": "n3", "body": self.CALL, "now": 0}
        *_, waits, freed = go("lock over call", real_time(), call, call, call, WAITS,
                              {**self.REPLY, "now": 1})
        self.assertEqual(waits["waits"], [
            f"{self.at('handler')} waits for the lock that {self.at('call')} holds",
            f"{self.at('call')} waits for the reply to Serve from n2"])
        self.assertEqual([one["dest"] for one in freed["send"]], ["n3", "n3", "n3", "n2"])

    def test_waits_does_not_show_a_step_that_was_taken_back(self):
        call = {"type": "deliver", "src": "n3", "body": self.CALL}
        _, waits = go("lock over call", call, WAITS)
        self.assertEqual(len(waits["waits"]), 1)
        self.assertIn(f"{self.at('sleep')} waits for its timer (50ms)",
                      go("timers", WAITS)[0]["waits"])

    def test_each_kind_of_draw_follows_the_seed(self):
        one, same, other = (seen(go("draws", real_time(seed), wait(2))[1]) for seed in (1, 1, 2))
        self.assertEqual(one, same)
        self.assertEqual([a != b for a, b in zip(one, other)], [True] * 8)

    def test_a_fixed_seed_goes_on_in_its_real_sequence(self):
        self.assertEqual(seen(go("fixed seed", real_time(), wait(100))[1]), ["87ms"])  # after 5

    def test_a_time_stamp_in_a_message_voids_the_run(self):
        for answer in go("stamp", real_time(), wait(2), wait(3))[1:]:
            self.assertIn("time stamp", answer["bound"])

    def test_hot_loops_do_not_hang(self):
        self.assertGreater(go("zero timers", real_time(), wait(50))[1]["next"], 50000)
        self.assertIn("without waiting", go("calls itself", real_time(), wait(2))[1]["bound"])

    def test_a_panic_ends_the_run(self):
        self.assertIn("on purpose", go("panic", real_time(), wait(2))[1]["panic"])

    def test_a_one_way_message_has_no_reply_and_no_open_call(self):
        (sent,) = go("one way", event("heartbeat"))
        self.assertEqual((seen(sent), sent["inputs"]), (["own"], ["heartbeat", "write"]))
        tell, serve = ({**self.REPLY, "body": one["body"]} for one in sent["send"])
        call = {**tell, "body": {**tell["body"], "service": "Node"}}
        told, served, called = go("one way", tell, serve, call)
        self.assertEqual(seen(told), ["news"])
        self.assertFalse({"send", "bound"} & {*told, *served})
        self.assertIn("can't find method", called["send"][0]["body"]["error"])

    def test_a_wait_group_does_not_count_frozen_goroutines(self):
        first, second = go("unawaited", *[event("heartbeat")] * 2)
        self.assertEqual(first["state"], second["state"])
        *_, before, after = go("awaited", *[event("heartbeat")] * 4)
        self.assertEqual(before["state"], after["state"])

    def test_a_wait_for_a_frozen_goroutine_still_blocks(self):
        drain = {"type": "deliver", "src": "n2",
                 "body": {"type": "Drain", "value": True, "service": "Node (one way)"}}
        for beats, outcome in ((1, ["drained"]), (4, [])):
            *_, last = go("awaited", *[event("heartbeat")] * beats, self.REPLY, drain)
            self.assertEqual(seen(last), outcome)

    def test_a_leader_takes_a_write(self):
        _, written = go("timers", real_time(), event("write", now=5))
        self.assertEqual((seen(written), written["inputs"]), (["wa"], []))


if __name__ == "__main__":
    unittest.main()
