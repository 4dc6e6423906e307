"""The example's lease with one change, which the first argument names."""
import os
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.join(os.path.dirname(__file__), "../../examples/nodes/lease"))
import node  # noqa: E402

MODE = sys.argv[1]


class Store(node.Store):
    def __init__(self):
        super().__init__()
        if MODE == "counts_versions":
            self.version = 0

    def handle(self, request):
        sent = super().handle(request)
        if MODE == "counts_versions":
            self.version += 1
        if MODE == "keeps_a_tick_longer" and sent and self.ttl == node.settings["lease"]:
            self.ttl += 1
        if MODE == "silent_store" and sent and sent[0]["body"]["type"] == "No":
            return []
        if MODE == "answers_twice":
            return sent * 2
        if MODE == "answers_n1" and sent:
            sent[0]["dest"] = "n1"
        if MODE == "store_tick_sends" and not sent:
            return [{"dest": "n1", "body": {"type": "Expired"}}]
        return sent

    def report(self):
        if MODE == "store_panics" and self.ttl == 1:
            return {"panic": "the disk is full"}
        return {**super().report(), "inputs": ["compact"] if MODE == "store_has_input" else []}


class Client(node.Client):
    def __init__(self):
        super().__init__()
        self.count = 0

    def handle(self, request):
        sent = super().handle(request)
        is_tick = request["type"] == "tick"
        if MODE == "tick_sends" and is_tick and self.trust == 1:
            return [{"dest": "store", "body": self.ask("wake")}]
        if (MODE == "absolute_clock" and is_tick) or (MODE == "counts_calls" and sent):
            self.count += 1
        if MODE == "counts_calls" and sent:
            sent[0]["call"] = f"call{self.count}"
        if MODE == "gossips" and request.get("name") == "resign":
            sent += [{"dest": peer, "body": {"type": "Free"}} for peer in ("n1", "n2")]
        return sent

    def hear(self, reply):
        if reply != {"type": "Free"}:
            super().hear(reply)
        elif self.call is None:
            self.sleep = 0

    def report(self):
        report = super().report()
        if MODE == "never_resigns":
            report["inputs"] = [name for name in report["inputs"] if name != "resign"]
        if MODE == "no_role":
            report["view"] = {"trust": self.trust}
        if MODE == "is_leader":
            report["view"] = {"is_leader": self.trust > 0}
        return report


class FencedStore(node.Store):
    """It numbers its grants, and takes writes. With `fenced` it refuses those of an old grant."""

    def __init__(self):
        super().__init__()
        self.term = self.write_term = 0

    def handle(self, request):
        call = request.get("body", {})
        if call.get("type") == "Write":
            if MODE != "fenced" or call["token"] >= self.write_term:
                self.write_term = 1 if MODE == "counts_no_writes" else call["token"]
            return [{"dest": request["src"], "body": {"type": "Done"}}]
        sent = super().handle(request)
        if call.get("type") == "Take" and sent[0]["body"]["type"] == "Yes":
            self.term += 1
            sent[0]["body"]["token"] = self.term
        return sent

    def report(self):
        return {"view": {"holder": self.holder, "term": self.term, "write_term": self.write_term}}


class Writer(node.Client):
    """It writes beside its calls for the lease, under another name. A write may also crash it."""

    def __init__(self):
        super().__init__()
        self.token, self.is_writing, self.points = 0, False, []

    def handle(self, request):
        self.points = []
        if request.get("name") == "write":
            self.is_writing, self.points = True, [{"sent": 1, "disk": None}]
            body = {"type": "Write", "token": self.token}
            return [{"dest": "store", "call": "w", "body": body}]
        if request.get("call") == "w":
            self.is_writing = False
            return []
        self.token = (request.get("body") or {}).get("token", self.token)
        return super().handle(request)

    def report(self):
        report = super().report()
        if self.trust and not self.is_writing:
            report["inputs"].append("write")
        state = {key: value for key, value in vars(self).items() if key != "points"}
        return {**report, "state": state, "crash_points": self.points}


class Stopwatch(node.Client):
    """It shows the ages that it is told: of its last call at the store, and of the reply."""

    def __init__(self):
        super().__init__()
        self.ages = [0, 0]

    def handle(self, request):
        if request["type"] == "deliver" and request["body"]:
            self.ages = [request["body"]["age"], request.get("age", 0)]
        return super().handle(request)

    def report(self):
        report = super().report()
        report["view"].update(call_age=self.ages[0], reply_age=self.ages[1])
        return report


class AgedStore(node.Store):
    def handle(self, request):
        sent = super().handle(request)
        for one in sent:
            one["body"]["age"] = request.get("age", 0)
        return sent


node.HELLO.update({"no_tick": {"tick": None}, "number_as_tick": {"tick": 1},
                   "no_service": {"service": None}, "node_as_service": {"service": "n2"},
                   "half_seconds": {"tick": "500ms"}, "ages": {"ages": True},
                   "ages_up_to_2": {"ages": 2}}.get(MODE, {}))
if MODE in ("fenced", "unfenced", "counts_no_writes"):
    node.serve(FencedStore, Writer)
elif MODE.startswith("ages"):
    node.serve(AgedStore, Stopwatch)
else:
    node.serve(Store, Client)
