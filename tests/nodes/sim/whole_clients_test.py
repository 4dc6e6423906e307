"""Tests the sockets to a store, on which a simulation runs unpatched clients."""
import os
import socket
import subprocess
import tempfile
import time
import unittest
from unittest import mock

from driver import Driver, line_of

SCRIPT = "whole_clients.py"
RESPONSE = b"HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok"


class Node(Driver):
    """Keeps the clock, the latest view, and the events of sockets that nobody has taken."""

    def __init__(self, **variables):
        with mock.patch.dict(os.environ, SCRUTINEER_SOCKETS="1", **variables):
            super().__init__(SCRIPT)

    def begin(self, case, explain=False, seed=1):
        self.hello(explain, case=case)
        self.now, self.events, self.seed = 5_000_000, [], seed
        assert self.step("start", node="n1")["inputs"] == ["begin"]
        return self.step("input", name="begin")

    def step(self, kind, **members):
        answer = self.ask(kind, seed=self.seed, now=self.now, **members)
        self.seen = answer["view"].get("seen") if "view" in answer else self.seen
        self.events += answer.get("sockets", ())
        return answer

    def event(self, event, data=None, number=1):
        return self.step("socket", socket=number, event=event,
                         **({"data": data.hex()} if data else {}))

    def fire(self):
        self.now = self.last["next"]
        return self.step("timer", timer=self.last["timer"])

    def serve(self, respond):
        """Opens each dial, and sends what `respond` returns. Returns the dialled addresses."""
        dials = []
        while self.events:
            one = self.events.pop(0)
            if one["event"] == "dial":
                dials.append(one["address"])
                self.event("open", number=one["socket"])
            elif one["event"] == "data":
                for number, data in respond(one["socket"], bytes.fromhex(one["data"])):
                    self.event("data", data, number)
        assert not self.last.keys() & {"panic", "unsupported"}, self.last
        return dials


class WithNode(unittest.TestCase):
    variables = {}

    @classmethod
    def setUpClass(cls):
        cls.node = Node(**cls.variables)
        cls.addClassCleanup(cls.node.close)


class Sockets(WithNode):
    def test_bytes_go_both_ways_until_the_store_ends_the_connection(self):
        node = self.node
        self.assertEqual(node.begin("blocking")["sockets"],
                         [{"socket": 1, "event": "dial", "address": "db.example:9"}])
        self.assertEqual(node.event("open")["sockets"],
                         [{"socket": 1, "event": "data", "data": b"ask".hex()}])
        self.assertIn("waits for the reply from the store", node.ask("waits")["waits"][0])
        node.event("data", b"yes")
        self.assertEqual(node.event("end")["sockets"], [{"socket": 1, "event": "end"}])
        self.assertEqual(node.seen, ["b'yes'", "b''"])

    def test_a_dial_is_refused_or_times_out(self):
        node = self.node
        for event, error in ("refused", "ConnectionRefusedError"), ("timeout", "TimeoutError"):
            node.begin("blocking")
            node.event(event)
            self.assertEqual(node.seen, [error])
        self.assertEqual(node.begin("blocking")["next"], 8_000_000)
        self.assertEqual(node.fire()["sockets"], [{"socket": 1, "event": "end"}])
        self.assertEqual(node.seen, ["TimeoutError"])

    def test_a_read_times_out_or_meets_a_reset(self):
        node = self.node
        node.begin("blocking")
        node.event("open")
        node.fire()
        node.event("reset")
        self.assertEqual(node.seen, ["TimeoutError", "ECONNRESET"])

    def test_keepalive_is_reported_before_and_after_the_dial(self):
        self.assertEqual(self.node.begin("keepalive")["sockets"][0]["keepalive"], 7875 * 10**6)
        self.assertEqual(self.node.event("open")["sockets"],
                         [{"socket": 1, "event": "keepalive", "keepalive": 680 * 10**6}])

    def test_a_path_leads_to_the_store(self):
        self.assertEqual(self.node.begin("path")["sockets"][0]["address"], "/run/store.sock")

    def test_a_socket_that_does_not_block_works_under_select(self):
        node = self.node
        node.begin("polling")
        node.event("refused")
        self.assertEqual(node.seen, ["EINPROGRESS", "ECONNREFUSED"])
        node.begin("polling")
        node.event("open")
        node.fire()
        node.event("data", b"yes")
        self.assertEqual(node.seen, ["EINPROGRESS", "EAGAIN", 0, "b'yes'"])

    def test_tls_of_asyncio_passes_plain_bytes(self):
        node = self.node
        node.begin("streams")
        self.assertEqual(node.event("open")["sockets"][0]["data"], b"ask".hex())
        node.event("data", b"yes")
        node.event("end")
        self.assertEqual(node.seen, ["b'yes'"])

    def test_timers_are_real_and_follow_the_seed(self):
        due = [self.node.begin("times", seed=seed)["next"] for seed in (1, 2, 1)]
        self.assertTrue(5_250_000 < due[0] == due[2] < 5_260_000 and due[0] != due[1], due)
        self.node.fire()
        self.assertAlmostEqual(self.node.seen[0], 1_777_000_000 + due[0] / 1e6, places=4)

    def test_an_uncaught_error_of_the_store_is_an_exit_only_during_the_start(self):
        for case, ending in ("fatal", "panic"), ("in_start", "exit"):
            node = self.node
            node.begin(case)
            while not node.last.keys() & {"panic", "exit"}:
                dials = [one for one in node.last.get("sockets", ()) if one["event"] == "dial"]
                node.event("refused", number=dials[0]["socket"]) if dials else node.fire()
            self.assertIn("ConnectionError", node.last[ending])

    def test_a_mistake_inside_a_library_is_not_an_error_of_the_store(self):
        self.assertIn("JSONDecodeError", self.node.begin("slip_in_start").get("panic", ""))

    def test_a_trace_names_the_line_that_writes(self):
        self.node.begin("fatal", explain=True)
        [place] = [one for one in self.node.event("open")["note"] if "changes" in one]
        self.assertEqual(place["changes"], ["(network)"])
        self.assertEqual(place["function"], "fatal")

    def test_other_processes_have_the_same_settings_and_refuse_only_the_search(self):
        other = Driver(SCRIPT)
        self.addCleanup(other.close)
        hello = other.hello()
        self.assertTrue(hello["sockets"])
        self.assertEqual(hello["settings"], self.node.hello()["settings"])
        answer = other.begin("blocking")
        self.assertTrue(answer["search_only"])
        self.assertIn(line_of(SCRIPT, "create_connection"), answer["unsupported"])


class Http(WithNode):
    variables = {"IMPORTS": "requests httpx aiohttp"}

    def test_each_client_keeps_its_connection(self):
        for case in "with_requests", "with_httpx", "with_async_httpx", "with_aiohttp":
            with self.subTest(case):
                self.node.begin(case)
                dials = self.node.serve(lambda number, data: [(number, RESPONSE)] * (
                    data.startswith(b"GET /a HTTP/1.1")))
                self.assertEqual((dials, self.node.seen), (["api:443"], ["ok", "ok"]))


class RealRedis(WithNode):
    def setUp(self):
        self.path = self.enterContext(tempfile.TemporaryDirectory()) + "/socket"
        server = self.enterContext(subprocess.Popen(
            ["redis-server", "--port", "0", "--unixsocket", self.path, "--save", ""],
            stdout=subprocess.DEVNULL))
        self.addCleanup(server.kill)
        while not os.path.exists(self.path) and server.poll() is None:
            time.sleep(0.01)
        self.links = {}

    def link(self, number):
        if number not in self.links:
            self.links[number] = self.enterContext(socket.socket(socket.AF_UNIX))
            self.links[number].connect(self.path)
        return self.links[number]

    def relay(self, number, data):
        self.link(number).sendall(data)
        yield number, self.link(number).recv(65536)
        # Redis may write to subscribers after its reply, but before it reads another request.
        self.link("probe").sendall(b"PING\r\n")
        self.link("probe").recv(16)
        for other, link in list(self.links.items()):
            try:
                yield other, link.recv(65536, socket.MSG_DONTWAIT)
            except BlockingIOError:
                pass

    def test_a_client_of_the_import_dials_anew_after_each_start(self):
        for count in 1, 2:
            self.node.begin("redis_threads")
            self.links = {}
            self.assertEqual(set(self.node.serve(self.relay)), {"cache:6379"})
            self.assertEqual(self.node.seen, [count, "hello", 1])

    def test_tasks_share_a_pool(self):
        self.node.begin("redis_tasks")
        self.assertEqual(self.node.serve(self.relay), ["cache:6379"] * 2)
        self.assertEqual(self.node.seen, [1, [2, 3]])


if __name__ == "__main__":
    unittest.main()
