"""Raft's election with heartbeats. It has a common bug, and can elect two leaders in one term."""
import random
import threading
from collections.abc import Callable
from typing import Any

Message = dict[str, Any]


class Node:
    def __init__(self, name: str, peers: list[str], send: Callable[[str, Message], None],
                 save: Callable[[Any], None], saved: tuple[int, str | None] | None) -> None:
        self.name, self.peers, self.send, self.save = name, peers, send, save
        self.term, self.voted_for = saved or (0, None)
        self.role = "follower"
        self.votes: set[str] = set()
        self.lock = threading.Lock()
        self.heard = threading.Event()

    def run(self) -> None:
        while True:
            is_quiet = not self.heard.wait(
                0.05 if self.role == "leader" else random.uniform(0.15, 0.3))
            with self.lock:
                self.heard.clear()
                if self.role == "leader":
                    self.broadcast("Heartbeat")
                elif is_quiet:
                    self.remember(self.term + 1, self.name)
                    self.role, self.votes = "candidate", {self.name}
                    self.broadcast("RequestVote")

    def broadcast(self, kind: str) -> None:
        for peer in self.peers:
            self.send(peer, {"type": kind, "term": self.term})

    def remember(self, term: int, voted_for: str | None) -> None:
        self.save((term, voted_for))
        self.term, self.voted_for = term, voted_for

    def step_down(self, term: int) -> None:
        self.remember(term, None)
        self.role, self.votes = "follower", set()

    def receive(self, src: str, message: Message) -> None:
        with self.lock:
            if message["term"] > self.term:
                self.step_down(message["term"])
            if message["term"] < self.term:
                self.send(src, {"type": "Stale", "term": self.term})
            elif message["type"] == "Heartbeat":
                self.step_down(self.term)
                self.heard.set()
            elif message["type"] == "RequestVote" and self.voted_for in (None, src):
                self.remember(self.term, src)
                self.send(src, {"type": "Vote", "term": self.term})
                self.heard.set()
            elif message["type"] == "Vote" and self.role == "candidate":
                self.votes.add(src)
                if 2 * len(self.votes) > len(self.peers) + 1:
                    self.role, self.votes = "leader", set()
                    self.heard.set()
