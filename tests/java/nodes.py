"""Runs Java on a plain JVM, or as a node program whose requests a test writes itself."""
import contextlib
import functools
import hashlib
import json
import os
import pathlib
import shlex
import subprocess

HERE = pathlib.Path(__file__).resolve().parent
ALONE = ["--threads", 1, "--servers", 1, "--property", "no_panic"]
HELLO = {"type": "hello", "version": 1, "nodes": ["n1", "n2", "n3"], "settings": {}}
START = {"type": "start", "node": "n1", "disk": None}
TIMEOUT = {"type": "input", "name": "timeout"}


def tool(name, *words, folder=None):
    """Runs a tool of JDK 25, which must succeed, and returns the lines that it prints."""
    quick = ("" if name == "java" else "-J") + "-XX:TieredStopAtLevel=1"
    done = subprocess.run([f"{os.environ['JDK']}/bin/{name}", quick, *map(str, words)], cwd=folder,
                          text=True, capture_output=True, timeout=600, check=False)
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout.splitlines()


def compile_plainly(sources, output):
    tool("javac", "-d", output, *(one for one in sources if one.name != "ScrutineerAdapter.java"))


def plain_output(source_folder, main_class, scratch):
    """Returns the lines that a class prints on a plain JVM, with as many cores as a node has."""
    compile_plainly(source_folder.glob("*.java"), scratch / "plain")
    return tool("java", "-XX:ActiveProcessorCount=4", "-cp", "plain", main_class, folder=scratch)


@functools.cache
def command_of(folder):
    """Builds an adapter once, and returns the words that run it."""
    run = pathlib.Path(HERE.parent.parent, "adapters/java/run")
    return json.loads(subprocess.check_output([run, "build", folder], env={
        "SCRUTINEER_JAVA_BUILD": cache_of_tree(), **os.environ}))


@functools.cache
def cache_of_tree():
    sources = sorted((HERE.parent.parent / "adapters/java").rglob("*.java"))
    digest = hashlib.sha256(b"".join(one.read_bytes() for one in sources)).hexdigest()
    return f"{os.environ['XDG_CACHE_HOME']}/tree/{digest[:16]}"


def built(folder):
    return ["--node", shlex.join(command_of(folder))]


def answers(folder, *requests, **settings):
    """Returns the answers to these requests, in one process."""
    lines = [json.dumps(one) for one in [{**HELLO, "settings": settings}, *requests]]
    output = subprocess.run(command_of(folder), input="\n".join(lines) + "\n", text=True,
                            stdout=subprocess.PIPE, check=True).stdout
    return [json.loads(line) for line in output.split("\n")[1:-1]]


class SimulatedNode:
    """Asks a node with real timers, and keeps its last answer."""

    def __init__(self, process, seed):
        self.process, self.seed, self.now, self.answer = process, seed, 0, {}

    def ask(self, request):
        print(json.dumps({"seed": self.seed, "now": self.now, **request}), file=self.process.stdin,
              flush=True)
        self.answer = json.loads(self.process.stdout.readline())
        return self.answer

    def fire_timer(self):
        assert "timer" in self.answer, self.answer
        self.now = self.answer["next"]
        return self.ask({"type": "timer", "timer": self.answer["timer"]})


@contextlib.contextmanager
def simulated(folder, seed, settings=(), **variables):
    """Gives a node that has started."""
    with subprocess.Popen(command_of(folder), stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                          text=True, env={**os.environ, **variables}) as process:
        node = SimulatedNode(process, seed)
        node.ask({**HELLO, "settings": dict(settings)})
        if "begin" in node.ask(START).get("inputs", ()):
            node.ask({"type": "input", "name": "begin"})
        yield node


def simulated_views(folder, timers, **settings):
    """Returns the views of a simulated node whose earliest timer fires so many times."""
    with simulated(folder, 1, settings) as node:
        found = [node.answer, *(node.fire_timer() for _ in range(timers))]
    return [one["view"] for one in found if "view" in one]
