"""Has the loops of spins_test.py. A node grants the first request of each term."""
import random
import threading
import time

import sim


class Node:
    def __init__(self, host):
        self.host, self.peers, self.loop = host, list(host.peers), host.settings["loop"]
        self.lock = threading.Lock()
        self.is_done, self.is_pinged, self.rounds = False, False, 0
        self.become("follower", host.load() or 0)

    def become(self, role, term):
        self.host.store(term)
        self.role, self.term, self.votes = role, term, 0
        self.deadline = time.monotonic() + random.uniform(0.15, 0.3)

    def tell_all(self, kind, term=0):
        for peer in self.peers:
            self.host.send(peer, {"type": kind, "term": term})

    def run(self):
        if self.loop == "message":
            threading.Thread(target=self.ping, daemon=True).start()
        while True:
            time.sleep(0.05)
            if self.loop == "unlocked" and self.role == "leader":
                while not self.is_done:  # unlocked
                    pass
            while self.loop == "deaf" and self.role == "leader":
                pass  # deaf
            while self.loop == "office" and self.role == "leader":
                pass
            with self.lock:
                if self.role == "leader":
                    self.is_done = self.loop == "flag"
                    self.tell_all("Beat", self.term)
                elif time.monotonic() > self.deadline:
                    self.become("candidate", self.term + 1)
                    self.tell_all("Ask", self.term)

    def ping(self):
        while True:
            time.sleep(0.1)
            self.tell_all("Ping")

    def finish(self):
        self.is_pinged = True

    def receive(self, src, message):
        kind, term = message["type"], message["term"]
        if kind == "Ping":
            return self.finish()
        if self.loop == "deaf" and self.role == "leader":
            return None
        with self.lock:
            if kind == "Ask" and term > self.term:
                self.become("follower", term)
                self.host.send(src, {"type": "Yes", "term": term})
            elif kind == "Beat" and term >= self.term:
                self.become("follower", term)
            elif kind == "Yes" and term == self.term and self.role == "candidate":
                self.votes += 1
                self.role = "leader"  # Three nodes need one vote besides their own.
                self.take_office()

    def take_office(self):
        self.is_done = self.is_pinged = False
        if self.loop == "locked":
            while self.votes < len(self.peers):  # locked
                pass
        elif self.loop == "sleeping":
            while self.votes < len(self.peers):
                time.sleep(0.02)  # sleeping
        elif self.loop == "counting":
            rounds = 0
            while self.votes < len(self.peers):  # counting
                rounds += 1
        elif self.loop == "flag":
            while not self.has_beaten():  # flag
                pass
        elif self.loop in ("thread", "message"):
            if self.loop == "thread":
                threading.Timer(0.03, self.finish).start()
            while not self.is_pinged:
                pass
        elif self.loop == "clock":
            end = time.monotonic() + 0.03
            while time.monotonic() < end:
                pass
        elif self.loop == "work":
            rounds = 0
            while rounds < 4000:
                rounds += 1
        elif self.loop == "apply":
            self.applied, pending = 0, ["entry"] * 4000
            while self.applied < len(pending):
                self.applied += 1
            while pending:
                pending.pop()
        elif self.loop == "idle" and not self.rounds:
            self.rounds = 1
            threading.Thread(target=self.idle, daemon=True).start()

    def has_beaten(self):
        return self.is_done

    def idle(self):
        while not self.is_done:
            pass


def start(host):
    node = Node(host)
    return sim.Node(run=node.run, on_message=node.receive,
                    view=lambda: {"role": node.role, "term": node.term})


LOOPS = """locked sleeping counting flag unlocked thread message clock work idle office apply
           deaf""".split()
sim.main("spins", start, settings={"loop": {"default": "locked", "choices": LOOPS}})
