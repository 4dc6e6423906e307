"""A node with a race: two messages that it takes the other way leave it in a bad state."""
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(__file__), "../../adapters/python"))
from wire import Program, serve  # noqa: E402


class Node:
    def __init__(self, host):
        self.host, self.has_sent, self.late, self.term = host, False, [], 0

    def on_input(self, name):
        self.has_sent = True
        if "rare" in sys.argv:
            # Only the last way stays within the terms.
            self.term, self.late = (0, [9]) if self.host.choose(20) == 19 else (5, [])
            return
        self.host.send(self.host.peers[0], {"type": "Go", "way": self.host.choose(2)})

    def on_message(self, src, body):
        if not self.late:
            self.late = [body["way"], self.host.choose(3)]

    def report(self):
        return {"state": [self.has_sent, self.late, self.term],
                "view": {"late": sum(self.late), "term": self.term},
                "inputs": [] if self.has_sent or self.host.name != "n1" else ["go"]}


SETTINGS = {"grown": {"new": {"default": False}}, "namesake": {"max_preemptions": {"default": 0}}}
serve(Program(name="chooses", start=Node, settings=SETTINGS.get(sys.argv[-1], {})))
