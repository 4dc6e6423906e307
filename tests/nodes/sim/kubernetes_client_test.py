"""Gives the Kubernetes client the same failures on the fake and on a real socket."""
import http.server
import importlib.util
import itertools
import json
import logging
import threading
import unittest
from unittest import mock

import kubernetes
import urllib3

import stores_test

PROGRAM = """import urllib3
c = kubernetes.client.Configuration()
c.host = 'http://127.0.0.1:{port}'
c.proxy = None
{setting}
api = kubernetes.client.CoordinationV1Api(kubernetes.client.ApiClient(c))
try:
    api.{call}
except (kubernetes.client.ApiException, urllib3.exceptions.HTTPError) as error:
    seen.extend([type(error).__name__, getattr(error, 'status', None)])"""
CALLS = ["read_namespaced_lease('a', 'ns')",
         "create_namespaced_lease('ns', {'metadata': {'name': 'a'}})",
         "patch_namespaced_lease('a', 'ns', {'spec': {'holderIdentity': 'a'}})",
         "replace_namespaced_lease('a', 'ns', {'metadata': {'name': 'a'}})"]
SETTINGS = ["", "c.retries = False", "c.retries = 1", "c.client_go_retries = True",
            "c.retries = urllib3.Retry(4, status_forcelist=[500], backoff_factor=0.1)"]
LEASE_LOCK = "kubernetes.leaderelection.resourcelock.leaselock"
CODES = {"http_error": 504, "leader_changed": 500, "too_many_requests": 429}


class Failing(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        kind = self.server.kind
        self.rfile.read(int(self.headers.get("Content-Length", 0)))
        if kind == "timeout":
            self.rfile.read()
        elif kind in CODES:
            self.send_response_only(CODES[kind])
            if kind == "too_many_requests":
                self.send_header("Retry-After", "0")
            self.end_headers()
            self.wfile.write(json.dumps({"code": CODES[kind]}).encode())

    do_PATCH = do_POST = do_PUT = do_GET


class Client(stores_test.Case):
    fake = "kubernetes"

    def played(self, code, kind):
        """Returns what the code sees, the number of its attempts, and the ticks that they take."""
        answer, attempts, ticks = self.node.begin(code, store_errors=True), 0, 0
        while "end" not in answer.get("inputs", ["end"]):
            attempts += len(answer["send"])
            if due := answer.get("due"):
                answer = self.node.input(kind if kind in due else due[0])
            elif answer["send"] and kind != "timeout":
                answer = self.node.reply(None)
            else:
                answer, ticks = self.node.tick(), ticks + 1
        self.assertIn("view", answer)
        return answer["view"]["seen"], attempts, ticks

    def real(self, code):
        seen, pool = [], urllib3.HTTPConnectionPool
        with mock.patch("time.sleep"), mock.patch.object(
                pool, "_make_request", autospec=True, side_effect=pool._make_request) as attempt:
            exec(code, {"seen": seen, "kubernetes": kubernetes})
        return list(map(repr, seen)), attempt.call_count

    def port_of_server(self, kind):
        server = self.enterContext(http.server.ThreadingHTTPServer(
            ("127.0.0.1", 0), Failing, bind_and_activate=False))
        server.kind = kind
        server.server_bind()
        if kind != "connection_error":  # A port that does not listen refuses each connection.
            server.server_activate()
            threading.Thread(target=server.serve_forever, args=[0.01]).start()
            self.addCleanup(server.shutdown)
        return server.server_port

    def test_errors_and_attempts_are_the_same(self):
        self.enterContext(mock.patch.object(logging.getLogger("urllib3"), "propagate", False))
        for kind in *CODES, "connection_error", "connection_reset", "timeout":
            port = self.port_of_server(kind)
            for setting, call in itertools.product(SETTINGS, CALLS):
                if kind == "timeout":
                    call = call[:-1] + ", _request_timeout=(60, 1))"
                code = PROGRAM.format(port=port, setting=setting, call=call)
                with self.subTest(kind=kind, setting=setting, call=call):
                    self.assertEqual(self.played(code, kind)[:2],
                                     self.real(code.replace("(60, 1)", "(60, 0.01)")))

    def test_retries_take_their_time(self):
        call = "read_namespaced_lease('a', 'ns', _request_timeout=2)"
        for kind, setting, ticks in (("timeout", "", 8), ("too_many_requests", "", 3),
                                     ("leader_changed", SETTINGS[-1], 1)):
            code = PROGRAM.format(port=1, setting=setting, call=call)
            self.assertEqual(self.played(code, kind)[2], ticks, kind)

    def test_a_default_lasts_for_one_life(self):
        code = """kind = kubernetes.client.Configuration
own = kind.get_default_copy()
seen.append(own.retries)
own.retries = 7
kind.set_default(own)
seen.append(kubernetes.client.ApiClient().configuration.retries)"""
        for _ in range(2):
            self.assertEqual(self.seen(code), ["None", "7"])

    @unittest.skipUnless(importlib.util.find_spec(LEASE_LOCK), "needs a newer client")
    def test_a_lease_lock_sees_new_times_only_after_a_write(self):
        lock = f"import {LEASE_LOCK} as locks\nlock = locks.LeaseLock('a', 'ns', me)\n"
        create = self.node.begin(
            lock + "now = str(datetime.datetime.now())\n"
            "lock.create('a', 'ns', locks.LeaderElectionRecord(me, 4, now, now))")
        body = create["send"][0]["body"]
        bit = self.store.serve(body)["bit"]
        self.seen(lock + "first = vars(lock.get('a', 'ns')[1])\nwhile True:\n"
                  "    seen.append(vars(lock.get('a', 'ns')[1]) == first), sim.wait_for('go')",
                  "n2")
        self.store.serve({**body, "type": "Replace", "bit": bit, "record": {
            **body["record"], "metadata": {"resourceVersion": "last seen"}}})
        self.node.input("go")
        self.assertEqual(self.settle("n2")["view"]["seen"], ["True", "False"])
        self.assertIn("both LeaseLock and other code",
                      self.refusal(f"{lock}lock.api_instance.{CALLS[0]}"))

    @unittest.skipUnless(importlib.util.find_spec("kubernetes.aio"), "needs a newer client")
    def test_the_client_for_asyncio_is_refused(self):
        self.expect_refusals("from kubernetes.aio import client, config\n", [
            ("config.load_incluster_config()", "for asyncio"),
            ("client.ApiClient()", "for asyncio")])


if __name__ == "__main__":
    unittest.main()
