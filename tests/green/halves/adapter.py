"""The election of node.go, with threads. halves_test.py explains `order` and `store`."""
import queue
import random
import threading
import time

import sim


class Store:
    def __init__(self, kind, host):
        self.kind, self.write, self.ballot = kind, host.store, host.load() or [0, None]
        self.lock, self.inner = threading.Lock(), threading.Lock()
        self.jobs, self.is_done = queue.SimpleQueue(), queue.SimpleQueue()

    def access(self, ballot=None):
        with self.lock:
            if self.kind == "nested":
                with self.inner:
                    pass
            if ballot:
                self.write(ballot)
                self.ballot = ballot
            return self.ballot[0]

    def save(self, ballot):
        if self.kind == "worker":
            self.jobs.put(ballot)
            self.is_done.get()
        else:
            self.access(ballot)

    def work(self):
        while True:
            self.is_done.put(self.access(self.jobs.get()))


class Node:
    def __init__(self, host):
        self.name, self.peers, self.send = host.name, host.peers, host.send
        self.order, self.store = host.settings["order"], Store(host.settings["store"], host)
        self.inbox, self.lock = queue.SimpleQueue(), threading.Lock()
        self.term, self.vote = self.store.ballot
        self.role, self.votes, self.owes = "follower", [], False

    def receive(self, src, body):
        if body["term"] >= self.store.access():
            self.inbox.put((src, body["type"], body["term"]))
        if self.order == "acks" and body["type"] == "ask":
            self.send(src, {"type": "ack", "term": 0})

    def run(self):
        if self.store.kind == "worker":
            threading.Thread(target=self.store.work).start()
        if self.order == "beats":
            threading.Thread(target=self.beat_for_ever).start()
        while True:
            wait = 0.05 if self.role == "leader" or self.owes else random.uniform(0.15, 0.3)
            try:
                self.handle(*self.inbox.get(timeout=wait))
            except queue.Empty:
                self.timeout()

    def broadcast(self, kind, term):
        for peer in self.peers:
            self.send(peer, {"type": kind, "term": term})

    def beat(self):
        if self.role == "leader":
            self.broadcast("heartbeat", self.term)

    def beat_for_ever(self):
        while True:
            time.sleep(0.05)
            self.beat()

    def save(self):
        self.store.save([self.term, self.vote])

    def stand(self):
        self.role, self.term, self.vote, self.votes = "candidate", self.term + 1, self.name, []

    def timeout(self):
        if self.role == "leader":
            self.beat()
        elif self.order == "tells_first":
            self.broadcast("ask", self.term + 1)
            self.stand()
        elif self.order == "lazy" and not self.owes:
            self.broadcast("bye", self.term)
            self.stand()
            self.owes = True
        else:
            if not self.owes:
                self.stand()
            self.owes = False
            if self.order != "unsaved":
                self.save()
            self.broadcast("ask", self.term)

    def enter(self, term):
        self.owes = False
        if self.order == "one_lock":
            with self.lock:
                self.term, self.vote = term, None
                self.save()
                self.role = "follower"
        elif self.order == "two_locks":
            with self.lock:
                self.term, self.vote = term, None
            with self.lock:
                self.role = "follower"
            self.save()
        elif self.order == "role_first":
            self.role, self.term, self.vote = "follower", term, None
            self.save()
        elif self.order == "vote_last":
            self.role, self.term = "follower", term
            self.store.save([term, None])
            self.vote = None
        else:
            self.term, self.vote = term, None
            self.save()
            if self.order == "sends":
                self.beat()
            elif self.order == "sleeps":
                time.sleep(0.001)
            if self.order != "stays":
                self.role = "follower"

    def handle(self, src, kind, term):
        if term > self.term:
            self.enter(term)
        if term < self.term:
            return
        if kind == "heartbeat":
            self.role = "follower"
        elif kind == "ask" and self.vote in (None, src):
            self.vote = src
            self.save()
            self.send(src, {"type": "vote", "term": self.term})
        elif kind == "vote" and self.role == "candidate":
            self.votes = sorted({*self.votes, src})
            if 2 * len(self.votes) + 1 > len(self.peers):
                self.role = "leader"


def start(host):
    node = Node(host)
    return sim.Node(run=node.run, on_message=node.receive, view=lambda: {
        "role": node.role, "term": node.term, "voted_for": node.vote})


ORDERS = """owner one_lock role_first vote_last acks lazy two_locks sends beats sleeps stays
    tells_first unsaved""".split()
sim.main("halves", start, settings={
    "order": {"default": "owner", "choices": ORDERS},
    "store": {"default": "plain", "choices": ["plain", "nested", "worker"]}})
