"""A small random simulator over the wire, which records the requests and answers of each party."""
import random
import unittest

from driver import FOLDER, Driver

EXAMPLES = FOLDER.parents[2] / "examples/nodes"


class Cluster:
    """`drivers` maps each party's name to its process. With a "store", the nodes use ticks."""

    def __init__(self, drivers, seed):
        self.drivers, self.random = drivers, random.Random(seed)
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
        if self.random.random() < 0.3:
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


class ClusterCase(unittest.TestCase):
    def driver(self, command, **settings):
        driver = Driver(*command)
        self.addCleanup(driver.close)
        self.assertIs(driver.hello(**settings)["simulation"], True)
        return driver

    def assert_repeats(self, parties, command, **settings):
        """Runs a cluster in fresh processes, and repeats all its requests in a used one.

        That process alternates with a search. Returns the cluster, and the notes of `explain`.
        """
        cluster = Cluster({name: self.driver(command, **settings) for name in parties}, 1).run(200)
        used, notes = cluster.drivers["n2"], []
        for explain in False, True:
            used.hello(explain, **settings)
            searched = [used.start(), used.input(used.last["inputs"][0])]
            for log in cluster.log.values():
                for request, expected in log:
                    answer = used.ask(request["type"], **request)
                    notes.append(explain and answer.pop("note", ""))
                    self.assertEqual(answer, expected, request)
                self.assertEqual([used.start(), used.input(used.last["inputs"][0])], searched)
        return cluster, str(notes)
