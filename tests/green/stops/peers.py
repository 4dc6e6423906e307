"""An election whose votes are in a file. The setting `trouble` says how a node takes a fault."""
import sim

import json
import os
import random
import signal
import threading


class Node:
    def __init__(self, host):
        self.host, self.trouble = host, host.settings["trouble"]
        self.role, self.term = "follower", 0
        self.is_stopped = self.is_saving = False
        self.heard = threading.Event()
        if os.path.exists("term.json"):
            with open("term.json") as file:
                self.term = json.load(file)

    def enter(self, term, role):
        if self.is_saving:
            return False
        self.is_saving = True
        try:
            with open("term.new", "w") as file:
                json.dump(term, file)
            os.replace("term.new", "term.json")
        except OSError:
            if self.trouble == "exits":
                os._exit(1)
            self.is_saving = self.trouble == "stays-busy"
            return False
        self.role, self.term, self.is_saving = role, term, False
        return True

    def tell_all(self, kind):
        for peer in self.host.peers:
            self.host.send(peer, {"type": kind, "term": self.term})

    def stop(self, *_):
        self.role, self.is_stopped = "follower", True

    def run(self):
        signal.signal(signal.SIGTERM, self.stop)
        while not self.is_stopped:
            is_quiet = not self.heard.wait(0.05 if self.role == "leader" else
                                           random.uniform(0.15, 0.3))
            self.heard.clear()
            if self.role == "leader":
                self.tell_all("Beat")
            elif is_quiet and not self.is_stopped and self.enter(self.term + 1, "candidate"):
                self.tell_all("Ask")

    def receive(self, src, message):
        kind, term = message["type"], message["term"]
        is_news = term > self.term
        if self.is_stopped or is_news and not self.enter(term, "follower"):
            return
        if term < self.term:
            self.host.send(src, {"type": "Stale", "term": self.term})
        elif kind == "Ask" and is_news:
            self.host.send(src, {"type": "Vote", "term": term})
            self.heard.set()
        elif kind == "Beat":
            self.role = "follower"
            self.heard.set()
        elif kind == "Vote" and self.role == "candidate":
            self.role = "leader"  # With three nodes, one vote and its own are a majority.
            self.heard.set()


def start(host):
    node = Node(host)
    return sim.Node(run=node.run, on_message=node.receive,
                    view=lambda: {"role": node.role, "term": node.term})


sim.main("stops", start, settings={
    "trouble": {"default": "retries", "choices": ["retries", "exits", "stays-busy"]}})
