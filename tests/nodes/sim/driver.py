"""Drives a node from Scrutineer's side of the wire, for tests that look at single answers."""
import importlib.util
import json
import os
import subprocess
import sys
from pathlib import Path

FOLDER = Path(__file__).resolve().parent
CHOICES_MAX = 32  # Scrutineer tries at most this many choices in a step.
HOSTED_STORES = {"postgres", "redis", "kubernetes", "etcd", "zookeeper"}
STORE_PROGRAM = os.environ.get("SCRUTINEER_STORE_PROGRAM",
                               FOLDER.parents[2] / "build/release/tests/scrutineer_store")


class Driver:
    """One process of a built program, or of a script here. It simulates one party at a time."""

    def __init__(self, script, *arguments):
        python = [sys.executable, "-B"] if str(script).endswith(".py") else []
        self.process = subprocess.Popen([*python, FOLDER / script, *arguments],
                                        stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        self.last, self.greeting = {}, {}
        self.request_hello = ""
        self.hosted = None  # This process plays the store if Scrutineer would.

    def end_hosted(self):
        if self.hosted:
            self.hosted.communicate(timeout=30)
        self.hosted = None

    def close(self):
        self.end_hosted()
        self.process.communicate(timeout=30)
        assert self.process.returncode == 0

    def ask(self, kind, **members):
        line = json.dumps({"type": kind, **members})
        if kind == "hello" or kind == "start" and members["node"] != "store":
            self.end_hosted()
        elif kind == "start" and HOSTED_STORES & self.greeting.keys() and not self.hosted:
            self.hosted = subprocess.Popen(
                [STORE_PROGRAM, json.dumps(self.greeting), self.request_hello],
                stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        process = self.hosted or self.process
        print(line, file=process.stdin, flush=True)
        self.last = json.loads(process.stdout.readline())
        if kind == "hello":
            self.request_hello, self.greeting = line, self.last
        return self.last

    def hello(self, explain=False, **settings):
        return self.ask("hello", version=1, nodes=["n1", "n2"], settings=settings, explain=explain)

    def start(self, node="n1", disk=None):
        return self.ask("start", node=node, disk=disk)

    def begin(self, case, node="n1", **settings):
        self.hello(case=case, **settings)
        self.start(node)
        return self.input("begin")

    def input(self, name, **members):
        offered = self.last.get("inputs", []) + self.last.get("due", [])
        assert name in offered, f"{name} is not offered: {self.last}"
        return self.ask("input", name=name, **members)

    def tick(self, count=1):
        return [self.ask("tick") for _ in range(count)][-1]

    def wake(self, ticks=1):
        self.tick(ticks)
        return self.input("wake")

    def finish_work(self):
        """Lets the threads that are held up go on."""
        while "worker" in self.last.get("inputs", []) + self.last.get("due", []):
            self.input("worker")
        return self.last

    def search(self, most=None):
        """Yields the answer to each input and choice in each state, with the preemptions before it.

        The runs with fewer preemptions come first. It never takes the input `never`.
        """
        known, later, preemptions = set(), [[{"type": "start", "node": "n1"}]], 0
        while later and (most is None or preemptions <= most):
            runs, later = later, []
            while runs:
                *before, step = runs.pop()
                requests = [*({**one, "replay": True} for one in before), step]
                print(*map(json.dumps, requests), sep="\n", file=self.process.stdin, flush=True)
                answer = json.loads([self.process.stdout.readline() for _ in requests][-1])
                yield preemptions, answer
                if "choice" not in step:
                    later += [[*before, {**step, "choice": one + 1}]
                              for one in range(min(answer.get("choices", 0), CHOICES_MAX))]
                if (state := json.dumps(answer.get("state"))) not in known:
                    known.add(state)
                    runs += [[*before, step, {"type": "input", "name": name}]
                             for name in answer.get("inputs", ()) if name != "never"]
            preemptions += 1

    def reply(self, body, call="c1", **members):
        return self.ask("deliver", src="store", call=call, body=body, **members)

    def serve(self, body, src="n1", **members):
        """Gives the store a call, and returns its reply."""
        answer = self.ask("deliver", src=src, body=body, **members)
        assert "send" in answer, answer
        return answer["send"][0]["body"]


def import_alone(name):
    """Imports a module of sim without sim/__init__.py, which would replace the tests' threads."""
    if "sim" not in sys.modules:
        sys.modules["sim"] = importlib.util.module_from_spec(importlib.util.find_spec("sim"))
    return importlib.import_module(f"sim.{name}")


def line_of(script, text):
    """Returns `file:line` of the only line that has the text."""
    lines = (FOLDER / script).read_text().splitlines()
    [number] = [number for number, line in enumerate(lines, 1) if text in line]
    return f"{script}:{number}"
