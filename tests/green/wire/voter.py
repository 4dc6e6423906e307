"""An election that speaks the wire by hand, with failed writes, failed dials, signals and exits.

The setting `bug` plants one bug. With `forgets`, the node has no disk.
"""
import json
import sys

BUGS = ["none", "write", "dial", "first-dial", "signal", "forgets", "forgets-and-counts-twice",
        "empty-disk"]


class Voter:
    def __init__(self, name, nodes, bug, disk):
        self.name, self.bug, self.disk = name, bug, {} if bug == "empty-disk" else disk
        self.peers = [one for one in nodes if one != name]
        self.state = {"role": "follower", "term": disk or 0, "votes": [], "size": len(nodes)}
        self.has_ended = False

    def fails(self, kind):
        self.faults[kind] = self.faults.get(kind, 0) + 1
        return (self.request.get("fail"), self.request.get("at")) == (kind, self.faults[kind])

    def store(self, term):
        if self.bug.startswith(("forgets", "empty")):
            return
        if not self.fails("write"):
            self.disk = term
        elif self.bug != "write":
            self.has_ended = True

    def count(self, voter):
        state = self.state
        state["votes"] = sorted({*state["votes"], voter})
        if 2 * len(state["votes"]) > state["size"]:
            state.update(role="leader", votes=[])

    def campaign(self):
        term = self.state["term"] + 1
        self.store(term)
        if self.has_ended:
            return
        self.state.update(role="candidate", term=term, votes=[])
        self.count(self.name)
        if not self.fails("dial"):
            self.sent = [{"dest": one, "body": {"type": "Ask", "term": term}} for one in self.peers]
        elif self.bug == "dial":
            self.state["role"] = "leader"

    def receive(self, src, body):
        again = self.bug.endswith("twice") and self.state["role"] == "follower"
        if body["type"] == "Ask" and body["term"] + again > self.state["term"]:
            self.store(body["term"])
            self.state.update(role="follower", term=body["term"], votes=[])
            if not self.has_ended:
                self.sent = [{"dest": src, "body": {"type": "Vote", "term": body["term"]}}]
        elif body == {"type": "Vote", "term": self.state["term"]}:
            if self.state["role"] == "candidate":
                self.count(src)

    def answer(self, request):
        self.request, self.faults, self.sent = request, {}, []
        if self.has_ended:
            pass
        elif request["type"] == "start":
            if self.bug == "first-dial" and self.fails("dial"):
                self.state["size"] = 1
        elif request.get("name") == "(SIGTERM)":
            self.has_ended = True
            self.disk = None if self.bug == "signal" else self.disk
        elif request["type"] == "input":
            self.campaign()
        else:
            self.receive(request["src"], request["body"])
        answer = {"send": self.sent, "disk": self.disk, "faults": self.faults}
        if self.has_ended:
            return {**answer, "exit": "it shuts down"}
        role = self.state["role"]
        return {**answer, "state": self.state, "view": {"role": role, "term": self.state["term"]},
                "inputs": [] if role == "leader" else ["timeout"],
                "signals": [] if self.bug.startswith("forgets") else ["SIGTERM"]}


def main():
    hello = voter = None
    for line in sys.stdin:
        request = json.loads(line)
        if request["type"] == "hello":
            hello = request
            answer = {"version": 1, "name": "voter", "events": True,
                      "settings": {"bug": {"default": "none", "choices": BUGS}}}
        else:
            if request["type"] == "start":
                voter = Voter(request["node"], hello["nodes"], hello["settings"]["bug"],
                              request["disk"])
            answer = voter.answer(request)
        print(json.dumps(answer), flush=True)


main()
