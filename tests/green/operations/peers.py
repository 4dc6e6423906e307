"""An election whose members spread by heartbeats.

The setting `bug` plants one mistake. Only n3 may leave, so two lists of members always overlap.
"""
import sim

import random
import threading
import time

BUGS = ["none", "resign_hangs", "stop_goes_on", "forgets_vote", "halves_quorum", "stands_removed",
        "never_alone", "hourly_reset"]


class Peer:
    def __init__(self, host):
        self.host, self.bug, self.lock = host, host.settings["bug"], threading.Lock()
        saved = host.load() or [0, None, host.nodes]
        self.term, self.vote, self.members = saved
        self.role, self.votes, self.heard, self.is_stopped = "follower", set(), False, False
        # As in a rolling upgrade, the nodes differ in a setting.
        self.beat = random.choice([0.05, 0.1])

    def save(self):
        try:
            self.host.store([self.term, self.vote, self.members])
        except OSError:
            if self.bug != "forgets_vote":
                raise SystemExit(1) from None

    def tell_all(self, kind):
        for peer in self.host.peers:
            self.host.send(peer, {"type": kind, "term": self.term, "members": self.members})

    def count(self, voter):
        self.votes.add(voter)
        if 2 * len(self.votes & set(self.members)) > len(self.members) or (
                self.bug == "halves_quorum" and len(self.members) == 2):
            self.role = "leader"

    def run(self):
        while not self.is_stopped:
            time.sleep(self.beat if self.role == "leader" else random.uniform(0.3, 0.6))
            with self.lock:
                may_stand = self.host.name in self.members or self.bug == "stands_removed"
                if self.role == "leader":
                    self.tell_all("Beat")
                elif may_stand and not self.heard and not self.is_stopped:
                    self.role, self.term, self.vote = "candidate", self.term + 1, self.host.name
                    self.save()
                    self.votes = {self.host.name}
                    self.tell_all("Ask")
                    if self.bug != "never_alone":
                        self.count(self.host.name)
                self.heard = False

    def reset_hourly(self):
        time.sleep(3600)
        self.term = 0

    def on_message(self, src, body):
        with self.lock:
            if self.is_stopped or body["term"] < self.term:
                return
            if body["term"] > self.term:
                self.role, self.term, self.vote = "follower", body["term"], None
            kind = body["type"]
            if kind == "Beat":
                self.role, self.heard = "follower", True
                self.members = body["members"]
            grants = kind == "Ask" and self.vote in (None, src)
            if grants:
                self.vote, self.heard = src, True
            self.save()
            if grants:
                self.host.send(src, {"type": "Vote", "term": self.term})
            if kind == "Vote" and self.role == "candidate":
                self.count(src)

    def resign(self):
        with self.lock:
            was_candidate, self.role = self.role == "candidate", "follower"
        if was_candidate and self.bug == "resign_hangs":
            threading.Event().wait()

    def stop(self):
        with self.lock:
            if self.role != "leader" or self.bug != "stop_goes_on":
                self.role, self.is_stopped = "follower", True

    def change(self, name, joins):
        with self.lock:
            if self.role != "leader" or name != "n3" or self.host.name == "n3":
                raise RuntimeError("only another leader adds or removes n3")
            self.members = ["n1", "n2", "n3"][:2 + joins]
            self.save()


def start(host):
    node = Peer(host)
    if node.bug == "hourly_reset":
        threading.Thread(target=node.reset_hourly, daemon=True).start()
    return sim.Node(
        run=node.run, on_message=node.on_message,
        view=lambda: {"role": node.role, "term": node.term, "voted_for": node.vote,
                      "members": node.members},
        operations={"resign": node.resign, "stop": node.stop,
                    "add": lambda name: node.change(name, True),
                    "remove": lambda name: node.change(name, False)})


sim.main("operated-peers", start, settings={"bug": {"default": "none", "choices": BUGS}})
