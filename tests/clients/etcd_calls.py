"""Runs the calls of etcd/calls.go and etcd/stories.go on a real etcd, and on our store."""
import contextlib
import random
import subprocess
import tempfile

from kubernetes_calls import free_port
from player import Player


def real(program, seed):
    """Takes a plain build. Its first call waits until the server is up."""
    clients, peers = (f"http://127.0.0.1:{free_port()}" for _ in range(2))
    command = ["etcd", "--listen-client-urls", clients, "--advertise-client-urls", clients,
               "--listen-peer-urls", peers, "--initial-advertise-peer-urls", peers,
               "--initial-cluster", f"default={peers}"]
    with tempfile.TemporaryDirectory() as folder, subprocess.Popen(
            command, cwd=folder, stderr=subprocess.DEVNULL) as server:
        try:
            done = subprocess.run([program, clients, str(seed)], capture_output=True, text=True,
                                  timeout=600, check=False)
        finally:
            server.kill()
    assert done.returncode == 0, done.stderr
    return done.stdout.splitlines(keepends=True)


def played(program, seed):
    """Calls are served at once. Events come by chance, and time passes while the node waits."""
    dice, calls = random.Random(seed), []
    with contextlib.closing(Player(program)) as node, contextlib.closing(Player(program)) as store:
        store.hello()
        store.start("store")
        node.begin("compare", calls=seed)
        for _ in range(20_000):
            assert "view" in node.last, node.last
            if node.last["view"]["lines"]:
                return node.last["view"]["lines"]
            for sent in node.last.get("send", []):  # it abandons the open call of its name
                calls = [one for one in calls if one["call"] != sent["call"]] + [sent]
            due = [name for name in node.last["due"] if name != "watch_resumes"]
            if due:
                node.input(dice.choice(due))
            elif node.last["inputs"] and dice.random() < (0.05 if calls else 0.8):
                node.input(dice.choice(node.last["inputs"]))
            elif calls:
                sent = calls.pop(0)
                fails = sent["body"]["type"] == "Poll" and sent["body"]["key"] == "old"
                node.reply(None if fails else store.serve(sent["body"]), sent["call"])
            else:
                store.tick()
                node.tick()
    raise AssertionError(f"the calls have no end: {node.last}")
