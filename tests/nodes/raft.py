"""Raft's election as a node program, rule for rule as docs/spec/Election.tla has it.

Its states and transitions are the specification's, so the tests can compare exact counts. Every
guard of the specification is a setting. The program imports little, because tests start it often.
"""
import json
import sys

GUARDS = {
    "wait_for_quorum": "a candidate leads only with a quorum of votes",
    "vote_once_per_term": "a server votes once in each term",
    "persist_vote": "a vote survives a crash",
    "persist_term": "a term survives a crash",
    "clear_votes": "votes of an earlier candidacy are forgotten",
    "check_vote_term": "a vote counts only in the term in which it was given",
    "count_only_grants": "a denial does not count as a vote",
    "count_voters_once": "a voter counts once, however often its vote arrives",
    "recheck_before_leading": "only a candidate of the same term becomes leader",
    "step_down_on_higher_term": "an answer with a higher term makes a follower",
    "check_heartbeat_term": "a heartbeat of an earlier term is rejected",
    "keep_vote_within_term": "following a leader of the same term keeps the vote",
}
SETTINGS = {name: {"default": True, "sentence": sentence} for name, sentence in GUARDS.items()}
SETTINGS["quorum"] = {"default": "majority", "choices": ["majority", "peers-majority", "half"],
                      "sentence": "how many votes are a quorum"}


class Node:
    def __init__(self, name, nodes, rules, disk):
        self.name = name
        self.nodes = nodes
        self.rules = rules
        self.term = disk["term"] if disk else 0
        self.voted_for = disk["voted_for"] if disk else None
        self.role = "follower"
        self.votes = set()
        self.sent = []

    def send(self, dest, kind, **members):
        self.sent.append({"dest": dest, "body": {"type": kind, "term": self.term, **members}})

    def broadcast(self, kind):
        for other in self.nodes:
            if other != self.name:
                self.send(other, kind)

    def has_quorum(self):
        size = len(self.nodes)
        needed = {"majority": size // 2 + 1, "peers-majority": (size - 1) // 2 + 1,
                  "half": (size + 1) // 2}
        return len(self.votes) >= needed[self.rules["quorum"]]

    def count(self, voter):
        if not self.rules["count_voters_once"]:  # a counter: one more, whoever voted
            voter = next((node for node in self.nodes if node not in self.votes), voter)
        self.votes.add(voter)

    def lead(self):
        self.role = "leader"
        if self.rules["clear_votes"]:
            self.votes = set()

    def follow(self, term):
        if term != self.term:
            self.voted_for = None
        self.term = term
        self.role = "follower"
        if self.rules["clear_votes"] and self.rules["recheck_before_leading"]:
            self.votes = set()

    def on_timeout(self):
        self.term += 1
        self.role = "candidate"
        self.voted_for = self.name
        if self.rules["clear_votes"]:
            self.votes = {self.name}
        else:
            self.count(self.name)
        self.broadcast("RequestVote")
        if self.has_quorum() or not self.rules["wait_for_quorum"]:
            self.lead()

    def on_heartbeat(self):
        self.broadcast("Heartbeat")

    def on_RequestVote(self, src, body):
        if body["term"] > self.term:
            self.follow(body["term"])
        is_free = self.voted_for in (None, src) or not self.rules["vote_once_per_term"]
        if body["term"] == self.term and is_free:
            self.voted_for = src
            self.send(src, "Vote", granted=True)
        else:
            self.send(src, "Vote")

    def on_Vote(self, src, body):
        if body["term"] > self.term and self.rules["step_down_on_higher_term"]:
            self.follow(body["term"])
            return
        is_lax = not self.rules["recheck_before_leading"]
        collects = self.role == "candidate" or (is_lax and self.role == "follower" and self.votes)
        is_current = (body["term"] == self.term or not self.rules["check_vote_term"]
                      or (is_lax and body["term"] <= self.term))
        if collects and is_current and (body.get("granted") or not self.rules["count_only_grants"]):
            self.count(src)
            if self.has_quorum():
                self.lead()

    def on_Heartbeat(self, src, body):
        if body["term"] < self.term and self.rules["check_heartbeat_term"]:
            self.send(src, "HeartbeatReject")
            return
        self.follow(body["term"])
        if not self.rules["keep_vote_within_term"]:
            self.voted_for = None

    def on_HeartbeatReject(self, src, body):
        if body["term"] > self.term and self.rules["step_down_on_higher_term"]:
            self.follow(body["term"])

    def answer(self):
        view = {"role": self.role, "term": self.term, "voted_for": self.voted_for}
        return {
            "state": {**view, "votes": sorted(self.votes)},
            "view": {**view, "votes": len(self.votes)},
            "send": self.sent,
            "inputs": ["heartbeat" if self.role == "leader" else "timeout"],
            "disk": {"term": self.term if self.rules["persist_term"] else 0,
                     "voted_for": self.voted_for if self.rules["persist_vote"] else None},
        }


def request_lines():
    """Yields each request, and flushes only before it waits. A batch then costs one write."""
    sys.stdout.reconfigure(write_through=False)
    rest = b""
    while chunk := sys.stdin.buffer.read1():
        *lines, rest = (rest + chunk).split(b"\n")
        yield from map(bytes.decode, lines)
        sys.stdout.flush()


def main(lines):
    for line in lines:
        request = json.loads(line)
        if request["type"] == "hello":
            nodes = request["nodes"]
            rules = {name: request["settings"].get(name, setting["default"])
                     for name, setting in SETTINGS.items()}
            print(json.dumps({"version": 1, "name": "python-raft", "settings": SETTINGS,
                              "sentence": "at most one server is elected in each term"}))
            continue
        if request["type"] == "start":
            node = Node(request["node"], nodes, rules, request["disk"])
        elif request["type"] == "input":
            getattr(node, "on_" + request["name"])()
        else:
            getattr(node, "on_" + request["body"]["type"])(request["src"], request["body"])
        print("{}" if request.get("replay") else json.dumps(node.answer()))
        node.sent = []


if __name__ == "__main__":
    main(request_lines())
