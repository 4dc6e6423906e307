"""The libraries give the same answers. The arguments are the commands of the scripted.* nodes."""
import json
import subprocess
import sys
import unittest
from typing import Any

Json = dict[str, Any]
COMMANDS = sys.argv[1:]
HELLO = {"type": "hello", "version": 1, "nodes": ["n1", "n2"], "settings": {}}
PING = {"dest": "n2", "body": {"type": "Ping"}}


def start(disk: Any = None) -> Json:
    return {"type": "start", "node": "n1", "disk": disk}


def script(words: str, **more: int) -> Json:
    return {"type": "input", "name": words, **more}


def points(*pairs: tuple[int, Any]) -> list[Json]:
    return [{"sent": sent, "disk": disk} for sent, disk in pairs]


def ask(command: str, requests: list[Json]) -> tuple[list[Json], str]:
    """Returns the answers to hello and to the requests, and the program's standard error."""
    lines = "".join(json.dumps(one) + "\n" for one in [HELLO, *requests])
    run = subprocess.run(command.split(), input=lines, capture_output=True, text=True, check=True)
    return [json.loads(line) for line in run.stdout.splitlines()], run.stderr


class SameWords(unittest.TestCase):
    def expect(self, requests: list[Json], last: Json, printed: str = "") -> None:
        """The wire treats a member that is null or an empty list as absent, and so does this."""
        self.assertEqual(len(COMMANDS), 4)
        for command in COMMANDS:
            with self.subTest(command):
                answers, errors = ask(command, requests)
                self.assertEqual(len(answers), 1 + len(requests))
                self.assertEqual({k: v for k, v in answers[-1].items() if v not in (None, [])},
                                 last)
                self.assertEqual(errors, printed)

    def test_hello_says_what_the_program_assumes_and_hides(self) -> None:
        self.expect([], {"version": 1, "name": "scripted", "assumes": ["no send fails"],
                         "hides": ["id"]})

    def test_a_first_write_has_no_crash_point(self) -> None:
        self.expect([start(), script("store send")], {"send": [PING], "disk": 1})

    def test_a_crash_may_come_before_each_later_write(self) -> None:
        self.expect([start(), script("send store store")],
                    {"send": [PING], "disk": 2, "crash_points": points((1, None), (1, 1))})

    def test_a_node_may_name_a_crash_point(self) -> None:
        self.expect([start(4), script("store send crash_point send")],
                    {"send": [PING, PING], "disk": 5, "crash_points": points((1, 5))})

    def test_too_many_writes_give_a_bound(self) -> None:
        self.expect([start(0), script(" ".join(["store"] * 18))],
                    {"disk": 18, "crash_points": points(*((0, k) for k in range(1, 16))),
                     "bound": "a step has only its first 15 crash points"})

    def test_the_disk_is_that_of_the_last_start(self) -> None:
        self.expect([start(), script("store"), start(7)], {"disk": 7})
        self.expect([start(7), start()], {})

    def test_notes_are_joined_and_a_bound_counts_once(self) -> None:
        self.expect([start(), script("tick bound tock bound tick")],
                    {"note": "tick; tock; tick", "bound": "cut"})

    def test_a_note_may_have_a_place(self) -> None:
        place = {"text": "here", "file": "node.txt", "line": 7}
        self.expect([start(), script("tick place tock")], {"note": ["tick; tock", place]})
        self.expect([start(), script("place"), script("place place")], {"note": ["", place, place]})

    def test_only_the_disk_outlasts_a_step(self) -> None:
        self.expect([start(), script("send store tick bound"), script("store")], {"disk": 2})

    def test_a_replay_stores_and_says_nothing(self) -> None:
        replay = script("send store tick bound log", replay=True)
        self.expect([start(), replay], {})
        self.expect([start(), replay, script("send")], {"send": [PING], "disk": 1})

    # The word choose=N appends the chosen number to the disk as a decimal digit.
    def test_a_step_goes_the_usual_way_and_counts_the_others(self) -> None:
        self.expect([start(9), script("choose=3")], {"disk": 90, "choices": 2})
        self.expect([start(9), script("choose=1")], {"disk": 90})

    def test_a_choice_changes_only_the_call_that_it_falls_in(self) -> None:
        for choice, disk in enumerate([9100, 9200, 9001, 9002, 9003, 9000], start=1):
            self.expect([start(9), script("choose=3 choose=1 choose=4", choice=choice)],
                        {"disk": disk, "choices": 5,
                         "crash_points": points((0, disk // 100), (0, disk // 10))})

    def test_a_choice_and_its_count_end_with_the_step(self) -> None:
        first = script("choose=3", choice=1)
        self.expect([start(9), first, script("choose=2")], {"disk": 910, "choices": 1})
        self.expect([start(9), first, first], {"disk": 911, "choices": 2})
        self.expect([start(9), first, start()], {})

    def test_a_replay_follows_its_choice(self) -> None:
        replay = script("choose=3", choice=2, replay=True)
        self.expect([start(9), replay], {})
        self.expect([start(9), replay, script("store")], {"disk": 93})

    def test_a_choice_among_no_ways_is_a_panic(self) -> None:
        for command in COMMANDS:
            for word in ["choose=0", "choose=-1"]:
                with self.subTest(command, word=word):
                    answers, _ = ask(command, [start(), script(word)])
                    self.assertIn("n must be at least 1", answers[-1]["panic"])

    def test_what_the_node_prints_goes_to_standard_error(self) -> None:
        self.expect([start(), script("log print")], {}, printed="logged 1\nprinted\n")

    def test_a_body_keeps_its_integers_and_texts(self) -> None:
        body = {"ids": [2**53 + 1, -2**63, 2**63 - 1], "text": f'BigInt:1 \\" {2**60} \u00e9'}
        self.expect([start(), {"type": "deliver", "src": "n2", "body": body}],
                    {"send": [{"dest": "n2", "body": body}], "disk": body,
                     "crash_points": points((1, None))})


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
