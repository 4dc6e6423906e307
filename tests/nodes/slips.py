"""One Raft with a log, and the slips that people make when they write an adapter for it.

    slips.py WORD...

Without a word it is a correct election whose view has role, term and voted_for. A word switches one
thing on; NAME=OTHER calls a member of the view or a role otherwise. `has` marks each place.
"""
import json
import sys

import raft

WORDS = set(sys.argv[1:])
NAMES = dict(word.split("=") for word in WORDS if "=" in word)


def has(word):
    return word in WORDS


class Node:
    def __init__(self, me, nodes):
        self.me, self.nodes = me, nodes
        self.term = 1 if has("begins-in-term-1") else 0
        self.role, self.vote, self.votes = "follower", None, []
        self.log, self.commit = [], 0
        self.late, self.ticks = False, 0

    def send(self, to, kind, **more):
        sent.append({"dest": to, "body": {"type": kind, "term": self.term, **more}})

    def broadcast(self, kind, **more):
        for other in self.nodes:
            if other != self.me:
                self.send(other, kind, **more)

    def last_term(self):
        return self.log[-1] if self.log else 0

    def follow(self):
        self.role = "follower"
        if not has("keeps-votes"):
            self.votes = []

    def on_timeout(self):
        self.follow()
        self.term, self.role, self.vote = self.term + 1, "candidate", self.me
        self.broadcast("Ask", last=self.last_term())

    def on_resign(self):
        self.follow()

    def on_tick(self):
        self.ticks += 1
        if self.ticks % int(NAMES["expiry"]) == 0 and self.role == "follower":
            self.vote = None

    def on_write(self):
        self.log = self.log + [self.term]
        self.broadcast("Append", log=self.log)

    def on_Ask(self, src, m):
        is_current = m["last"] >= self.last_term() or has("ignores-logs")
        is_free = self.vote in (None, src) or has("votes-twice")
        if self.late and self.role == "candidate":
            self.role = "leader"
        if is_current and is_free:
            self.vote = self.vote or src
            for kind in ["Status", "Members"] if has("chatty") else []:
                self.send(src, kind)
        if is_current and is_free or has("keeps-votes"):
            self.send(src, "Vote", yes=is_current and is_free)

    def on_Vote(self, src, m):
        self.late |= has("counts-late-vote") and self.role == "follower"
        if self.role != "candidate":
            return
        if m["yes"]:
            self.votes = sorted({*self.votes, src})
        if 2 * (len(self.votes) + 1) > len(self.nodes):
            self.follow()
            self.role = "leader"
            if has("no-op"):
                self.on_write()

    def on_Append(self, src, m):
        self.follow()
        if self.log[:len(m["log"])] != m["log"]:
            self.log = m["log"]
        self.send(src, "Ack", size=len(m["log"]))

    def on_Ack(self, src, m):
        if self.role == "leader" and not has("never-commits"):
            self.commit = max(self.commit, m["size"])

    def deliver(self, src, m):
        if m["term"] > self.term:
            self.follow()
            self.term, self.vote = m["term"], None
        if m["term"] == self.term and hasattr(self, "on_" + m["type"]):
            getattr(self, "on_" + m["type"])(src, m)

    def view(self):
        view = {"role": NAMES.get(self.role, self.role), "term": self.term, "voted_for": self.vote}
        if has("log"):
            terms = [0] + self.log if has("dummy") else self.log
            view["log"] = [{"term": term, "value": "x"} for term in terms]
            view["commit"] = self.commit
            for k, entry in enumerate(view["log"] if has("applied-flag") else []):
                entry["applied"] = k < self.commit
        return {NAMES.get(name, name): value for name, value in view.items()
                if NAMES.get(name) != ""}

    def inputs(self):
        if self.role == "leader":
            may_write = has("log") and not has("no-op") and self.last_term() < self.term
            names = ["write"] if may_write else []
        else:
            names = ["timeout"] if self.term < int(NAMES.get("last-term", 99)) else []
        may_resign = has("counts-late-vote") and self.role == "candidate"
        return names + ["resign"] * may_resign + ["tick"] * ("expiry" in NAMES)

    def report(self):
        state = {name: value for name, value in vars(self).items() if name != NAMES.get("forgets")}
        answer = {"state": state, "view": self.view(), "send": sent, "inputs": self.inputs()}
        if has("cuts") and self.role == "leader":
            answer["bound"] = "a leader sends no heartbeats"
        return answer


for line in raft.request_lines():
    request, sent = json.loads(line), []
    if request["type"] == "hello":
        names = request["nodes"]
        assumes = [f"{len(names)} clocks stand still"] if has("assumes") else None
        print(json.dumps({"version": 1, "name": "slips", "assumes": assumes}))
        continue
    if request["type"] == "start":
        node = Node(request["node"], names)
    elif request["type"] == "input":
        getattr(node, "on_" + request["name"])()
    else:
        node.deliver(request["src"], request["body"])
    print("{}" if request.get("replay") else json.dumps(node.report()))
