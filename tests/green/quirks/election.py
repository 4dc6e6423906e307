"""A correct election, written to the wire. Each argument switches on one quirk of QUIRKS."""
import json
import os
import sys
import time

QUIRKS = {
    "votes_twice": "a node grants every request of its term",
    "grows": "each heartbeat adds to a list",
    "cold": "the first step of a process takes COLD seconds",
    "slow_vote": "the first vote of a process takes SLOW seconds",
    "stalls": "all processes together answer ANSWERS requests, which they count in the file COUNT",
    "hides": "a count of timeouts is missing from the state",
    "lazy": "a node enters a term in one step, and stores it and asks for votes in the next",
    "lazy_vote": "the same, but the first step stores the term without the vote",
    "never_stores": "the second of these steps does not store either",
    "stores_late": "it stores after it has sent",
    "leads_unstored": "the first of these steps makes n1 the leader",
    "relents": "a node that runs goes back to its stored term",
    "rare": "a node is lazy only after it has refused a request",
    "unstored_first_term": "a start enters term 1, unless its write fails",
    "repeats": "a candidate asks again in the same term, so a split vote lasts",
    "withholds": "a candidate has a timer for a new term, which the adapter leaves out",
    "tells": "the adapter warns, and a timeout meets a fixed choice",
    "forgets_in_trouble": "a node forgets its vote if it is preempted after a signal",
    "start_races": "a preemption in a start changes the state, but does no harm",
    "restart_races": "a node forgets its vote if its restart is preempted",
}
quirks = set(sys.argv[1:])
assert quirks <= set(QUIRKS)


class Node:
    def __init__(self, request):
        self.name, self.disk = request["node"], request["disk"] or [0, None]
        self.term, self.vote = self.disk
        self.role, self.votes, self.pending, self.owes = "follower", [], [], False
        self.has_refused = self.has_signal = False
        self.timeouts = 0
        if "unstored_first_term" in quirks and "fail" not in request:
            self.term = max(self.term, 1)
        if "choice" in request:
            self.vote, self.has_signal = None, "start_races" in quirks

    def store(self):
        self.disk = [self.term, self.vote]

    def timeout(self):
        self.timeouts += 1
        if self.role == "leader":
            self.role = "leader" if self.timeouts < 100 else "follower"
            return {}
        if self.role == "candidate" and "repeats" in quirks:
            return self.ask()
        self.role, self.term, self.vote, self.votes = "candidate", self.term + 1, self.name, []
        self.owes = bool(quirks & {"lazy", "lazy_vote"}) or self.has_refused
        if "lazy_vote" in quirks:
            self.disk = [self.term, None]
        if "leads_unstored" in quirks and self.name == "n1":
            self.role = "leader"
        return {} if self.owes else self.ask()

    def ask(self):
        answer = {"send": [{"dest": one, "body": {"type": "Ask", "term": self.term}}
                           for one in nodes if one != self.name]}
        if "stores_late" in quirks:
            answer["crash_points"] = [{"sent": 1, "disk": self.disk}]
        if "never_stores" not in quirks:
            self.store()
        if "tells" in quirks:
            answer["fixed"] = [f"the order of a set at a.py:{line}" for line in (1, 2, 3)]
        self.owes = False
        return answer

    def give_up(self):
        return {"bound": "no new term"}

    def relent(self):
        (self.term, self.vote), self.role, self.owes = self.disk, "follower", False

    def heartbeat(self):
        self.pending.append({"future": {"result": None, "stack": None},
                             "peers": [{"id": one, "heard": False} for one in nodes]})

    def SIGTERM(self):
        self.has_signal = True

    def deliver(self, src, body):
        if body["type"] == "Ask" and body["term"] + ("votes_twice" in quirks) > self.term:
            self.role, self.term, self.vote, self.owes = "follower", body["term"], src, False
            self.store()
            if "slow_vote" in quirks:
                quirks.remove("slow_vote")
                time.sleep(float(os.environ["SLOW"]))
            return {"send": [{"dest": src, "body": {"type": "Grant", "term": self.term}}]}
        if body["type"] == "Ask":
            self.has_refused = "rare" in quirks
        elif (self.role, self.term) == ("candidate", body["term"]):
            self.votes = sorted({*self.votes, src})
            if 2 * len(self.votes) + 2 > len(nodes):
                self.role = "leader"

    def take(self, request):
        if request["type"] == "start":
            return {"faults": {"write": int("unstored_first_term" in quirks)},
                    "choices": len(quirks & {"start_races", "restart_races"})}
        if request["type"] == "input":
            return getattr(self, request["name"].strip("()"))() or {}
        if "choice" in request and self.has_signal:
            self.vote = None
        answer = self.deliver(request["src"], request["body"]) or {}
        return {**answer, "choices": int("forgets_in_trouble" in quirks)}

    def report(self):
        leads = self.role == "leader"
        offers = {"timeout": "hides" in quirks if leads else not self.owes, "ask": self.owes,
                  "give_up": self.role == "candidate" and "withholds" in quirks,
                  "relent": self.owes and "relents" in quirks,
                  "heartbeat": leads and "grows" in quirks}
        return {"state": {**vars(self), "timeouts": 0}, "disk": self.disk,
                "view": {"role": self.role, "term": self.term, "voted_for": self.vote},
                "inputs": [name for name, is_offered in offers.items() if is_offered],
                "signals": ["SIGTERM"] * ("forgets_in_trouble" in quirks)}


def count_request():
    with open(os.environ["COUNT"], "ab", buffering=0) as count:
        count.write(b".")
        if count.tell() > int(os.environ["ANSWERS"]):
            time.sleep(3600)


for line in sys.stdin:
    request = json.loads(line)
    if "stalls" in quirks:
        count_request()
    if request["type"] == "hello":
        nodes = request["nodes"]
        answer = {"version": 1, "name": "quirks", "events": True,
                  "warns": ["library 9 is not tested"] * ("tells" in quirks)}
    else:
        if "cold" in quirks:
            quirks.remove("cold")
            time.sleep(float(os.environ["COLD"]))
        if request["type"] == "start":
            node = Node(request)
        answer = {**node.take(request), **node.report()}
    print(json.dumps({} if request.get("replay") else answer), flush=True)
