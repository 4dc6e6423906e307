"""A small random simulator over the wire, which records the requests and answers of each party."""
import random


class Cluster:
    """`drivers` maps each party's name to its process. With a "store", the nodes use ticks."""

    def __init__(self, drivers, seed, preempts=True):
        self.drivers, self.random, self.preempts = drivers, random.Random(seed), preempts
        self.nodes = [name for name in drivers if name != "store"]
        self.log = {name: [] for name in drivers}
        self.last, self.views, self.leaders = {}, {}, set()
        self.pending = []  # Each entry has a party, a request, and the call that it belongs to.
        self.now = 0
        for name in drivers:
            self.ask(name, {"type": "start", "node": name, "disk": None})

    def ask(self, name, request, call=None):
        request = {**request, "seed": self.random.randrange(1, 2**31)}
        if "store" not in self.drivers:
            request["now"] = self.now
        if self.preempts and self.random.random() < 0.3:
            request.update(preempt=self.random.randrange(1, 99), one_in=3)
        answer = self.last[name] = self.drivers[name].ask(request["type"], **request)
        assert not answer.keys() & {"panic", "bound", "unsupported", "skipped", "state"}, answer
        self.log[name].append((request, answer))
        self.views[name] = answer.get("view", self.views.get(name))
        if self.views[name].get("role") == "leader":
            self.leaders.add(name)
        if "preempted" in answer:
            self.pending.append((name, {"type": "resume", "thread": answer["preempted"]}, None))
        for sent in answer.get("send", ()):
            delivery = {"type": "deliver", "src": name, "body": sent["body"]}
            self.pending.append((sent["dest"], {**delivery, "call": call} if call else delivery,
                                 sent.get("call")))
        if "exit" in answer:
            self.restart(name, answer["disk"])
        return answer

    def restart(self, name, disk):
        self.pending = [one for one in self.pending if name not in (one[0], one[1].get("src"))]
        self.ask(name, {"type": "start", "node": name, "disk": disk})

    def step(self):
        inputs = [(name, {"type": "input", "name": one}) for name in self.nodes
                  for one in self.last[name].get("due", []) + self.last[name].get("inputs", [])]
        if self.random.random() < 0.02:
            name = self.random.choice(self.nodes)
            self.restart(name, self.ask(name, {"type": "wait", "may_crash": True})["disk"])
        elif self.pending:
            self.ask(*self.pending.pop(self.random.randrange(len(self.pending))))
        elif inputs:
            self.ask(*self.random.choice(inputs))
        elif "store" in self.drivers:
            for name in self.drivers:
                self.ask(name, {"type": "tick"})
        else:
            due, name = min((one["next"], name) for name, one in self.last.items() if "next" in one)
            self.now = max(self.now, due)
            self.ask(name, {"type": "timer", "timer": self.last[name]["timer"]})

    def run(self, steps):
        for _ in range(steps):
            self.step()
        return self
