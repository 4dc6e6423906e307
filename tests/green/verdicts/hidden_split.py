"""A tie of two leaders in one term lasts for ever, unless `breaks_ties` is set."""
import sim

import random
import threading
import time


class Peer:
    """A node that hears nobody takes the next term. A tie should end at the next heartbeat."""

    def __init__(self, host):
        self.host, self.lock = host, threading.Lock()
        self.role, self.term, self.has_heard = "follower", 0, False

    def run(self):
        while True:
            time.sleep(0.05 if self.role == "leader" else random.uniform(0.15, 0.3))
            with self.lock:
                if self.role != "leader" and not self.has_heard:
                    self.role, self.term = "leader", self.term + 1
                self.has_heard = False
                if self.role == "leader":
                    for peer in self.host.peers:
                        self.host.send(peer, {"type": "beat", "term": self.term})

    def on_message(self, src, body):
        with self.lock:
            is_tie = body["term"] == self.term and self.role == "leader"
            loses_tie = is_tie and self.host.settings["breaks_ties"] and src < self.host.name
            if body["term"] > self.term or loses_tie:
                self.role, self.term = "follower", body["term"]
            self.has_heard |= body["term"] == self.term


def start(host):
    node = Peer(host)
    return sim.Node(run=node.run, on_message=node.on_message,
                    view=lambda: {"role": node.role, "term": node.term})


sim.main("hidden-split", start, settings={"breaks_ties": False})
