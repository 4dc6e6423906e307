"""An election with a polled deadline, a time on its disk, and two workers at one queue."""
import sim

import queue
import random
import threading
import time

POLLS = ("correct", "votes_twice", "trusts_time")


class Node:
    def __init__(self, host):
        self.host, self.case, self.role = host, host.settings["case"], "follower"
        self.term, self.vote, self.saved_at = host.load() or (0, None, None)
        if self.case == "trusts_time" and self.saved_at and time.time() - self.saved_at > 5:
            self.vote = None
        self.lock, self.jobs = threading.Lock(), queue.Queue()
        self.wait()
        if self.case.endswith("worker"):
            for is_hasty in False, self.case == "hasty_worker":
                threading.Thread(target=self.work, args=[is_hasty], daemon=True).start()

    def wait(self):
        self.deadline = time.monotonic() + random.uniform(0.3, 0.6) if self.case in POLLS else 0

    def save(self, term, vote):
        self.host.store((term, vote, time.time()))
        self.term, self.vote = term, vote

    def work(self, is_hasty):
        self.jobs.get()
        if is_hasty:
            self.role = "leader"

    def run(self):
        while True:
            time.sleep(0.1)
            with self.lock:
                if self.role == "follower" and time.monotonic() > self.deadline:
                    self.save(self.term + 1, self.host.name)
                    self.role = "candidate"
                    self.wait()
                    for peer in self.host.peers:
                        self.host.send(peer, {"type": "Ask", "term": self.term})
                    if self.case.endswith("worker"):
                        self.jobs.put("stands")

    def grant(self, src, term):
        self.save(term, src)
        self.host.send(src, {"type": "Yes", "term": term})

    def receive(self, src, message):
        with self.lock:
            is_new = message["term"] + (self.case == "votes_twice") > self.term
            if message["type"] == "Yes" and self.role == "candidate":
                self.role = "leader"
            elif message["type"] == "Ask" and is_new and self.case != "unlocks":
                self.grant(src, message["term"])
        if message["type"] == "Ask" and is_new and self.case == "unlocks":
            with self.lock:
                self.grant(src, message["term"])


def start(host):
    node = Node(host)
    return sim.Node(run=node.run, on_message=node.receive,
                    view=lambda: {"role": node.role, "term": node.term})


CASES = [*POLLS, "unlocks", "second_worker", "hasty_worker"]
sim.main("ballot", start, settings={"case": {"default": "correct", "choices": CASES}})
