"""The leader sends no heartbeats, so each one is deposed within a second."""
import sim
import random
import time


class Node:
    def __init__(self, host):
        self.host, self.role, self.votes = host, "follower", set()
        self.term, self.vote = host.load() or (0, None)
        self.wait()

    def wait(self):
        self.deadline = time.monotonic() + random.uniform(0.3, 0.6)

    def save(self, term, vote):
        self.host.store((term, vote))
        self.term, self.vote = term, vote

    def tell_all(self, kind):
        for peer in self.host.peers:
            self.host.send(peer, {"type": kind, "term": self.term})

    def run(self):
        while True:
            time.sleep(0.1)
            if self.role == "leader":
                pass  # the heartbeat is gone
            elif time.monotonic() > self.deadline:
                self.save(self.term + 1, self.host.name)
                self.role, self.votes = "candidate", {self.host.name}
                self.wait()
                self.tell_all("Ask")

    def receive(self, src, m):
        if m["term"] > self.term:
            self.role, self.votes = "follower", set()
            self.save(m["term"], None)
        if m["term"] < self.term:
            self.host.send(src, {"type": "Stale", "term": self.term})
        elif m["type"] == "Beat":
            self.role = "follower"
            self.wait()
        elif m["type"] == "Ask" and self.vote in (None, src):
            self.save(self.term, src)
            self.wait()
            self.host.send(src, {"type": "Yes", "term": self.term})
        elif m["type"] == "Yes" and self.role == "candidate":
            self.votes.add(src)
            if 2 * len(self.votes) > len(self.host.peers) + 1:
                self.role = "leader"


def start(host):
    node = Node(host)
    return sim.Node(run=node.run, on_message=node.receive,
                    view=lambda: {"role": node.role, "term": node.term, "voted_for": node.vote})


sim.main("vote", start)
