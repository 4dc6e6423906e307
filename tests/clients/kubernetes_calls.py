"""Seeded calls of Leases, for a real API server and for the stores of Go and Python.

    kubernetes_calls.py > kubernetes/answers.txt     asks the kube-apiserver and etcd on the PATH
"""
import collections
import contextlib
import json
import os
import pathlib
import random
import shutil
import socket
import ssl
import subprocess
import tempfile
import time
import urllib.error
import urllib.request

SEEDS, CALLS = range(24), 30
# `version` is the first or the last that this node has heard. `lost` is the half that fails.
Call = collections.namedtuple("Call", "node lost verb name version holder seconds")


def calls_of(seed):
    dice = random.Random(seed)

    def one_of(words):
        return words.split()[int(dice.random() * len(words.split()))]

    return [Call(*map(one_of, ("n1 n2", "- - - - - - call reply", "get get create update update",
                               "a a a b", "none first last last last", "x y", "s0 s4 s4 s15 s15")))
            for _ in range(CALLS)]


def answers(outcomes_of):
    """Only the calls that get a reply have a line."""
    return [f"{seed} {' '.join(call)}: {outcome.strip()}" for seed in SEEDS
            for call, outcome in zip(calls_of(seed), outcomes_of(seed)) if call.lost == "-"]


def played(store, nodes, seed):
    """Takes drivers that have had their hello."""
    store.start("store")
    for name, node in nodes.items():
        node.start(name)
        node.input("begin")
    for call in calls_of(seed):
        node = nodes[call.node]
        [sent] = [node.input(word) for word in call[2:]][-1]["send"]
        reply = store.serve(sent["body"], call.node) if call.lost != "call" else None
        yield node.reply(reply if call.lost == "-" else None, sent["call"])["view"]["outcome"]


def real(ask, seed):
    versions = {}
    for number, call in enumerate(calls_of(seed)):
        name, key = f"{call.name}{seed}", call.node + call.name
        body = {"metadata": {"name": name, "resourceVersion": versions.get(key + call.version)},
                "spec": {"holderIdentity": call.holder,
                         "leaseDurationSeconds": int(call.seconds[1:]),
                         "renewTime": f"2026-01-01T00:00:{number:02}.000000Z"}}
        request = {"get": ("GET", f"/{name}", None), "create": ("POST", "", body),
                   "update": ("PUT", f"/{name}", body)}[call.verb]
        answer = ask(*request) if call.lost != "call" else None
        if call.lost != "-":
            yield ""
        elif answer["kind"] == "Status":
            yield f"{answer['code']} {answer.get('reason', '')}"
        else:
            spec, version = answer["spec"], answer["metadata"]["resourceVersion"]
            news = "" if version == versions.get(key + "last") else " new"
            versions[key + "last"] = version
            versions.setdefault(key + "first", version)
            yield f"{spec['holderIdentity']} {spec['leaseDurationSeconds']}{news}"


def free_port():
    with socket.create_server(("127.0.0.1", 0)) as listener:
        return listener.getsockname()[1]


def provide_server(case):
    """Puts kube-apiserver and its etcd on the PATH, or skips the case."""
    if shutil.which("kube-apiserver"):
        return
    if not shutil.which("micromamba"):
        case.skipTest("Debian has no kube-apiserver, and micromamba is missing")
    server = subprocess.check_output(
        [pathlib.Path(__file__).parents[1] / "newest/provide.sh",
         pathlib.Path(os.environ["XDG_CACHE_HOME"], "toolchains"), "kube-apiserver"], text=True)
    os.environ["PATH"] = f"{os.path.dirname(server)}:{os.environ['PATH']}"


@contextlib.contextmanager
def api_server(options=""):
    """Gives a function that takes a method, a path below the Leases and a body; and the server's
    port and certificate."""
    with tempfile.TemporaryDirectory() as name, contextlib.ExitStack() as stack:
        folder, port, etcd = pathlib.Path(name), free_port(), f"http://127.0.0.1:{free_port()}"
        subprocess.run(["openssl", "genrsa", "-out", folder / "key"],
                       check=True, capture_output=True)
        (folder / "tokens").write_text("test,test,1,system:masters\nplain,plain,2\n")
        log = stack.enter_context((folder / "log").open("w"))
        for command in (
                f"etcd --listen-client-urls {etcd} --advertise-client-urls {etcd} "
                f"--listen-peer-urls http://127.0.0.1:{free_port()}",
                f"kube-apiserver --etcd-servers {etcd} --bind-address 127.0.0.1 "
                f"--secure-port {port} {options} "
                "--advertise-address 127.0.0.1 --endpoint-reconciler-type none --cert-dir . "
                "--token-auth-file tokens --service-account-issuer test "
                "--service-account-key-file key --service-account-signing-key-file key"):
            server = subprocess.Popen(command.split(), cwd=folder, stdout=log, stderr=log)
            stack.callback(stack.enter_context(server).kill)

        def ask(method, path, body):
            trust = ssl.create_default_context(cafile=folder / "apiserver.crt")
            opener = urllib.request.build_opener(urllib.request.ProxyHandler({}),
                                                 urllib.request.HTTPSHandler(context=trust))
            request = urllib.request.Request(
                f"https://127.0.0.1:{port}/apis/coordination.k8s.io/v1/namespaces/default/leases"
                + path, body and json.dumps(body).encode(), method=method,
                headers={"Authorization": "Bearer test", "Content-Type": "application/json"})
            try:
                return json.load(opener.open(request, timeout=60))
            except urllib.error.HTTPError as error:
                return json.load(error)

        for _ in range(300):
            with contextlib.suppress(OSError):
                if ask("POST", "", {"metadata": {"generateName": "ready"}})["kind"] == "Lease":
                    break
            assert server.poll() is None, (folder / "log").read_text()
            time.sleep(1)
        yield ask, port, folder / "apiserver.crt"


def real_answers():
    with api_server() as (ask, _, _):
        return answers(lambda seed: real(ask, seed))


@contextlib.contextmanager
def busy_server():
    """Gives the address and the certificate of a server whose only place for a write is taken."""
    options = ("--enable-priority-and-fairness=false --max-mutating-requests-inflight 1 "
               "--request-timeout 30m")
    with api_server(options) as (_, port, certificate):
        trust = ssl.create_default_context(cafile=certificate)
        for _ in range(1000):  # the server's own writes may have the place for a moment
            with trust.wrap_socket(socket.create_connection(("127.0.0.1", port)),
                                   server_hostname="127.0.0.1") as link:
                link.sendall(b"POST /api/v1/namespaces HTTP/1.1\r\nHost: test\r\n"
                             b"Authorization: Bearer plain\r\nContent-Type: application/json\r\n"
                             b"Content-Length: 2\r\nExpect: 100-continue\r\n\r\n")
                if b"100 Continue" in link.recv():
                    yield f"https://127.0.0.1:{port}", certificate
                    return
        raise AssertionError("the server takes no write")


if __name__ == "__main__":
    print(*real_answers(), sep="\n")
