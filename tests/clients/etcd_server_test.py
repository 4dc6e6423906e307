"""Our etcd on a real port, and the clients of Python on simulated sockets, beside a real etcd."""
import contextlib
import pathlib
import threading
import unittest
from typing import Any

from driver import Driver
from etcd_python import cases
from etcd_requests import Client, encoded
from etcd_servers import RealEtcd, WholeClient, our_server, run_until
from running import RUNS_ALL, expect, python, run, sets

threading.excepthook = id  # The watcher of python-etcd3 fails when its client is closed.
NODE = pathlib.Path(__file__).resolve().with_name("etcd_python") / "node.py"


class Case(unittest.TestCase):
    maxDiff = None

    def client(self, server: Any, **options: int) -> Client:
        return self.enterContext(contextlib.closing(Client(server.port, **options)))

    def campaign(self, client: Client, key: str, ttl: int) -> str:
        lease = client.post("lease/grant", TTL=ttl)[1]["ID"]
        client.post("kv/put", key=encoded(key), lease=lease)
        return str(lease)


class BesideRealServer(Case):
    def setUp(self) -> None:
        self.ours, self.real = self.enterContext(our_server()), self.enterContext(RealEtcd())

    def test_seeded_requests_get_the_same_replies_and_events(self) -> None:
        seen = []
        for seed in range(12 if RUNS_ALL else 2):
            ours, real = self.client(self.ours, seed=seed), self.client(self.real, seed=seed)
            for version in Client.version2, Client.version3:
                for one, wanted in zip(version(ours), version(real), strict=True):
                    self.assertEqual(one, wanted)
                    seen.append(wanted)
        for text in ("has been compacted", "compact_revision", "'DELETE'", "duplicate key",
                     "lease not found", "Compare failed", "compareAndSwap"):
            self.assertIn(text, str(seen))

    def test_a_restart_keeps_the_keys_and_renews_the_leases(self) -> None:
        for server in self.ours, self.real:
            lease = self.campaign(self.client(server), "a", 600)
            server.sleep(5)
            server.restart()
            left = self.client(server).post("lease/timetolive", ID=lease, keys=True)[1]
            self.assertEqual(left["keys"], [encoded("a")])
            self.assertIn(left["TTL"], ("597", "598", "599", "600"))

    def test_each_client_of_python_sees_the_same(self) -> None:
        for name in "python_etcd", "gateway", "stubs":
            with self.subTest(name), contextlib.closing(WholeClient(NODE, self.ours)) as node:
                node.begin(name)
                run_until([node], lambda: "seen" in node.view)
                self.assertEqual(node.view["seen"], getattr(cases, name)(self.real.port))


class Alone(Case):
    def test_the_holder_has_the_oldest_key_with_a_ttl_under_the_prefix(self) -> None:
        server = self.enterContext(our_server(lease="/e/"))
        n1, n2 = self.client(server, node=1), self.client(server, node=2)
        self.campaign(n1, "/members/n1", 60)
        self.campaign(n2, "/e/z", 3)
        self.campaign(n1, "/e/a", 9)
        server.sleep(0.5)
        self.assertEqual(server.command("view"), {"holder": "n2", "ttl": 3})
        server.sleep(2.5)
        self.assertEqual(server.command("holder"), 1)
        n2.ask("PUT", "/v2/keys/e/leader?value=n2&ttl=4")
        self.assertEqual(server.command("view"), {"holder": "n2", "ttl": 4})

    def test_a_rejected_request_takes_no_effect(self) -> None:
        server = self.enterContext(our_server(sessions=True))
        client = self.client(server)
        server.command("reject on")
        for path, text in ("kv/put", "request timed out"), ("kv/range", "leader changed"):
            status, body = client.post(path, key=encoded("a"))
            self.assertEqual((status, body["message"]), (503, "etcdserver: " + text))
        self.assertEqual(client.ask("PUT", "/v2/keys/a?value=1&ttl=5")[1]["errorCode"], 300)
        self.assertEqual(server.command("view")["revision"], 1)
        self.assertEqual(server.command("holder"), 0)

    def test_a_search_is_left_to_the_simulation(self) -> None:
        for name in "python_etcd", "stubs":
            with contextlib.closing(Driver(NODE)) as node:
                self.assertTrue(node.begin(name)["search_only"])


class Simulation(unittest.TestCase):
    def test_an_elector_on_grpc_is_red_only_if_it_trusts_a_failed_renewal(self) -> None:
        words = ["simulate", *python(NODE.with_name("elector.py")), "--threads", 1, "--seed", 1,
                 "--walks", 40, *sets(max_drift=0)]
        expect(run(*words), 2, "met no violation")
        expect(run(*words, *sets(trusts="true")), 1, "VIOLATED: single_leader", "LeaseKeepAlive")


if __name__ == "__main__":
    unittest.main(warnings="ignore")
