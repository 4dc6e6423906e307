"""What Go's runtime gives to recovery: a simulation's timers, and `waits`."""
import functools
import json
import math
import os
import re
import subprocess
import unittest

from running import HERE, result_of

FOLDER = HERE / "timers"
HELLO = {"type": "hello", "nodes": ["n1", "n2", "n3"]}
START = {"type": "start", "node": "n1", "disk": None}
WAITS = {"type": "waits"}


def event(name, **members):
    return {"type": "input", "name": name, **members}


def line_of(path, comment):
    """Returns the place of the line that ends in this comment."""
    lines = path.read_text().splitlines()
    (number,) = [k for k, line in enumerate(lines, 1) if re.search(f"(//|#) {comment}$", line)]
    return f"{path.name}:{number}"


def talk(command, case, *requests):
    """Returns the answers to the requests, which follow a start."""
    lines = [HELLO, START, *requests]
    done = subprocess.run(command, input="".join(json.dumps(one) + "\n" for one in lines),
                          env={**os.environ, "CASE": case}, text=True, capture_output=True,
                          check=False, timeout=60)
    assert done.returncode == 0, done.stderr
    hello, _, *answers = map(json.loads, done.stdout.splitlines())
    assert hello["waits"]
    return answers


@functools.cache
def go_program():
    """Builds the package once."""
    result = result_of("check", "--go", FOLDER, "--property", "no_panic", "--set",
                       "max_writes=0", CASE="fixed seed")
    return re.search(r'the program is ([^"]+)', json.dumps(result))[1]


def go(case, *requests):
    return talk([go_program()], case, *requests)


def seen(answer):
    return answer["view"]["seen"]


def simulated(case, *events, seed=1):
    """Returns the answers to a simulated start and to the events.

    An event is a request, or a time in milliseconds up to which all timers fire. Each answer has
    the latest view, and all messages that its event has sent.
    """
    with subprocess.Popen([go_program()], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True,
                          env={**os.environ, "CASE": case}) as program:
        def ask(request, before):
            print(json.dumps(request), file=program.stdin, flush=True)
            answer = json.loads(program.stdout.readline())
            return {"view": before.get("view"), **answer,
                    "send": before.get("send", []) + answer.get("send", [])}

        ask(HELLO, {})
        answers = [ask({**START, "seed": seed, "now": 0}, {})]
        for one in events:
            answer = {**answers[-1], "send": []}
            if isinstance(one, dict):
                answer = ask(one, answer)
            while isinstance(one, int) and answer.get("next", math.inf) <= one * 1000:
                answer = ask({"type": "timer", "timer": answer["timer"], "now": answer["next"]},
                             answer)
            answers.append(answer)
    return answers


class Go(unittest.TestCase):
    CALL = {"type": "Serve", "value": 0, "service": "Node"}
    REPLY = {"type": "deliver", "src": "n2",
             "body": {"type": "ServeReply", "value": False, "in_reply_to": CALL}}

    @staticmethod
    def reply_to(call, body):
        return {"type": "deliver", "src": call["dest"], "reply_to": call["id"], "body": body}

    def at(self, comment):
        return line_of(FOLDER / "node.go", comment)

    def test_timers_fire_at_their_times_and_a_little_late(self):
        first, early, late = simulated("timers", 49, 101)
        self.assertEqual((first["next"], first["longest"]), (50000, 80000))
        self.assertEqual(seen(early), [])
        self.assertEqual(seen(late), ["true", "slow", "true"])
        self.assertAlmostEqual(late["next"], 150000, delta=3)

    def test_long_timers_fire_only_on_request(self):
        _, before, long = simulated("timers", 101, {"type": "long_timers"})
        self.assertEqual(seen(long), seen(before) + ["long"])
        self.assertEqual(long["fired"], [f"the timer of {self.at('long')} (300h0m0s)"])

    def test_a_start_ends_a_simulation(self):
        before, *_, after = go("timers", START, {**START, "seed": 1, "now": 200_000}, START)
        self.assertEqual(before, after)

    def test_a_step_of_a_search_says_that_it_drops_a_call(self):
        first, second = go("beats", event("heartbeat"), event("heartbeat"))
        self.assertNotIn("bound", first)
        self.assertIn("call", second["bound"])

    def test_equal_calls_all_stay_open(self):
        _, sent = simulated("beats", 35)
        self.assertEqual(len(sent["send"]), 6)
        first, *others = (one for one in sent["send"] if one["dest"] == "n2")
        *_, last = simulated("beats", 35, self.reply_to(first, {"value": False}),
                             *(self.reply_to(one, None) for one in others))
        self.assertEqual(seen(last), ["n2 <nil>"] + ["n2 the call has failed"] * 2)

    def test_a_deadline_ends_its_call(self):
        _, early, ended = simulated("deadline", 29, 61)
        self.assertEqual((seen(early), seen(ended)), ([], ["context deadline exceeded"] * 2))

    def test_handlers_wait_in_any_number_and_do_not_starve(self):
        calls = [{"type": "deliver", "src": "n3", "body": self.CALL, "id": k} for k in (1, 2, 3)]
        *_, waits, freed = simulated("lock over call", *calls, WAITS,
                                     self.reply_to({"dest": "n2", "id": 1}, {"value": False}))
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
        one, same, other = (seen(simulated("draws", 2, seed=seed)[1]) for seed in (1, 1, 2))
        self.assertEqual(one, same)
        self.assertEqual([a != b for a, b in zip(one, other)], [True] * 8)

    def test_a_fixed_seed_gives_its_real_sequence(self):
        self.assertEqual(seen(simulated("fixed seed", 100)[1]), ["87ms"])  # after 5

    def test_hot_loops_do_not_hang(self):
        self.assertGreater(simulated("zero timers", 50)[1]["next"], 50000)
        self.assertIn("without waiting", simulated("calls itself", 2)[1]["bound"])

    def test_a_panic_ends_the_run(self):
        self.assertIn("on purpose", simulated("panic", 2)[1]["panic"])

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
        first, written = simulated("timers", event("write", now=5))
        self.assertEqual((first["inputs"], seen(written)), (["write"], ["wa"]))


if __name__ == "__main__":
    unittest.main()
