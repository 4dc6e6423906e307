"""Compares sim.etcd with a real etcd."""
import contextlib
import os
import socket
import subprocess
import tempfile
import threading
import time
import unittest
import urllib.request

import web_cases
from driver import Driver

os.environ["no_proxy"] = "127.0.0.1"
threading.excepthook = id  # The watcher of python-etcd3 fails when its client is closed.


def free_port():
    with socket.create_server(("127.0.0.1", 0)) as server:
        return server.getsockname()[1]


class Case(unittest.TestCase):
    maxDiff = None

    def connect(self, fake):
        self.node, self.store = (self.enterContext(contextlib.closing(Driver("web_node.py", fake)))
                                 for _ in range(2))

    def seen(self, case, failure=None):
        """Returns the case's result or its refusal."""
        for party, name in (self.node, "n1"), (self.store, "store"):
            party.hello(case=case)
            party.ask("start", node=name, seed=1, ticks=0)
        calls, answer, ticks = [], self.node.input("begin", ticks=0), 0
        while "seen" not in answer.get("view", ()) and "unsupported" not in answer:
            self.assertFalse(answer.keys() & {"panic", "bound", "exit"} or ticks > 50, answer)
            calls += answer.get("send", ())
            if due := answer.get("due"):
                answer = self.node.input(failure or due[0])
            elif calls:
                call = calls.pop(0)
                answer = self.node.reply(None if failure else self.store.serve(call["body"]),
                                         call["call"])
            else:
                _, answer, ticks = self.store.tick(), self.node.tick(), ticks + 1
        return answer.get("unsupported") or answer["view"]["seen"]


class Web(Case):
    def start_etcd(self):
        port, folder = free_port(), self.enterContext(tempfile.TemporaryDirectory())
        url = f"http://127.0.0.1:{port}"
        server = self.enterContext(subprocess.Popen(
            ["etcd", "--enable-v2", "--listen-client-urls", url, "--advertise-client-urls", url,
             "--listen-peer-urls", f"http://127.0.0.1:{free_port()}"],
            cwd=folder, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL))
        self.addCleanup(server.kill)
        while server.poll() is None:
            with contextlib.suppress(OSError), urllib.request.urlopen(url + "/version") as reply:
                if b"not_decided" not in reply.read():
                    return port
            time.sleep(0.05)
        self.fail("etcd has ended")

    def test_each_client_of_etcd_sees_the_same(self):
        self.connect("etcd")
        port = self.start_etcd()
        for name in "version2", "version3", "python_etcd", "gateway", "stubs":
            with self.subTest(name):
                self.assertIsInstance(seen := self.seen(f"{name}(2379)"), list)
                for ours, real in zip(seen, getattr(web_cases, name)(port), strict=True):
                    self.assertEqual(ours, real)
        self.assertRegex(self.seen("status('http://a/v3/kv/compaction')"), "called at web_cases.py")
        self.node.start()
        self.assertTrue(self.node.input("begin")["search_only"])


if __name__ == "__main__":
    unittest.main(warnings="ignore")
