"""Runs the calls of etcd/calls.go and etcd/stories.go on a real etcd, and on our store."""
import contextlib
import os
import random
import signal
import subprocess
import tempfile

from driver import Driver
from etcd_servers import RealEtcd, WholeClient, our_server, run_until
from kubernetes_calls import free_port


def real(program, seed):
    """Takes a plain build."""
    with RealEtcd() as server:
        done = subprocess.run([program, f"http://127.0.0.1:{server.port}", str(seed)],
                              capture_output=True, text=True, timeout=600, check=False)
    assert done.returncode == 0, done.stderr
    return done.stdout.splitlines(keepends=True)


def played_whole(program: str, seed: int) -> list[str]:
    with our_server() as server, contextlib.closing(WholeClient(program, server)) as node:
        node.begin("compare", calls=seed, compacts=True)
        run_until([node], lambda: node.view.get("lines"))
        return list(node.view["lines"])


def played(program, seed):
    """Calls are served at once. Events come by chance, and time passes while the node waits."""
    dice, calls = random.Random(seed), []
    with contextlib.closing(Driver(program)) as node, contextlib.closing(Driver(program)) as store:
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


def real_errors(program) -> set[str]:
    """Stops the leader of three members, and then reads at one follower and writes at the other."""
    clients, peers = ([f"http://127.0.0.1:{free_port()}" for _ in range(3)] for _ in range(2))
    cluster = ",".join(f"m{i}={url}" for i, url in enumerate(peers))
    with tempfile.TemporaryDirectory() as folder, contextlib.ExitStack() as stack:
        def start(*command) -> subprocess.Popen:
            process = subprocess.Popen(command, cwd=folder, text=True, stdin=subprocess.PIPE,
                                       stdout=subprocess.PIPE, stderr=subprocess.DEVNULL)
            stack.callback(stack.enter_context(process).kill)
            return process

        servers = [start("etcd", "--name", f"m{i}", "--listen-client-urls", client,
                         "--advertise-client-urls", client, "--listen-peer-urls", peer,
                         "--initial-advertise-peer-urls", peer, "--initial-cluster", cluster,
                         "--election-timeout", "3000")
                   for i, (client, peer) in enumerate(zip(clients, peers))]
        callers = [start(program, url, "failover") for url in clients]
        leader = [one.stdout.readline() for one in callers].index("true\n")
        servers[leader].send_signal(signal.SIGSTOP)
        os.waitpid(servers[leader].pid, os.WUNTRACED)
        del callers[leader]
        for one, kind in zip(callers, ("read", "write")):
            print(kind, file=one.stdin, flush=True)
        return {one.stdout.readline().strip() for one in callers}


def played_errors(program) -> set[str]:
    with contextlib.closing(Driver(program)) as node:
        def fail(kind: str) -> list[str]:
            [sent] = node.begin(kind, store_errors=True)["send"]
            return node.reply(None, sent["call"])["due"]

        found = set()
        for kind in "read", "write":
            for way in fail(kind):
                fail(kind)
                found.update(node.input(way)["view"]["lines"])
        return found
