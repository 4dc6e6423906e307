"""Python's clients of Kubernetes, unchanged, on the sockets of a simulation."""
import contextlib
import pathlib
import runpy
import select
import socket
import socketserver
import subprocess
import sys
import threading
import time
import unittest

import kubernetes_calls
from running import expect, only_with_all, run, sets

CASES = pathlib.Path(__file__).resolve().with_name("kubernetes")
TWO_LEADERS = 1, "VIOLATED: single_leader"


def elect(*command, **settings):
    return run(*command, "--python", CASES / "electing.py", "--property", "single_leader",
               *sets(**settings))


def simulate(**settings):
    return elect("simulate", "--seed", 1, "--walks", 20, max_pause=0, max_drift=0, max_crashes=0,
                 **settings)


class Pods(unittest.TestCase):
    def simulate(self, case):
        return run("simulate", "--python", CASES / "pods.py", "--seed", 1, "--walks", 2,
                   "--holds", "a.role ~= 'leader'",
                   *sets(case=case, max_failures=0, max_crashes=0, max_delay=0))

    def test_each_case_gets_to_its_end(self):
        for case in "watch", "finalizer", "renew":
            with self.subTest(case):
                expect(self.simulate(case), 1, "role becomes leader")

    def test_the_service_account_needs_no_optional_names_of_python(self):
        code = ("import fcntl, os, posix, signal\n"
                "for module in fcntl, os, posix, signal:\n"
                "    for name in dir(module):\n"
                "        if any(map(name.count, OPTIONAL.split())): delattr(module, name)\n"
                "import sim.apiserver; print(open(sim.apiserver.ACCOUNT + 'namespace').read())")
        names = "memfd MFD_ _SEAL pidfd eventfd getrandom copy_file_range preadv pwritev"
        result = subprocess.run([sys.executable, "-Bc", f"OPTIONAL = {names!r}\n{code}"],
                                capture_output=True, text=True, timeout=120)
        self.assertIn("default\n", (result.stdout, result.stderr))


class Proxy(socketserver.BaseRequestHandler):
    """Passes bytes until its server is cut off. From then on it drops them."""

    def handle(self):
        with socket.create_connection(self.server.target) as far, contextlib.suppress(OSError):
            while True:
                end = select.select([self.request, far], [], [])[0][0]
                if not (data := end.recv(65536)):
                    return
                if not self.server.is_cut:
                    (self.request if end is far else far).sendall(data)


class Elections(unittest.TestCase):
    def test_a_renewal_that_changes_nothing_keeps_no_lease(self):
        expect(simulate(idle="true", max_failures=0, max_delay=0), *TWO_LEADERS)
        bounds = {"max_delay": 0, "max_failures": 0, "memory": 5}
        expect(elect("check", idle="true", **bounds), *TWO_LEADERS, "changes nothing")
        expect(elect("check", max_crashes=1, **bounds), 0, "HOLDS")

    def test_retries_keep_a_leader_that_is_cut_off(self):
        expect(simulate(deadline="false"), *TWO_LEADERS, "is cut off")
        expect(simulate(), 2, "no violation")

    def real_elector(self, name, port, certificate, has_deadline):
        from kubernetes import client
        proxy = socketserver.ThreadingTCPServer(("127.0.0.1", 0), Proxy)
        proxy.target, proxy.is_cut, proxy.daemon_threads = ("127.0.0.1", port), False, True
        threading.Thread(target=proxy.serve_forever).start()
        self.addCleanup(proxy.server_close)
        self.addCleanup(proxy.shutdown)
        config = client.Configuration(host=f"https://127.0.0.1:{proxy.server_address[1]}")
        config.ssl_ca_cert, config.proxy = str(certificate), None
        api = client.CoreV1Api(client.ApiClient(config, "Authorization", "Bearer test"))
        elector = runpy.run_path(CASES / "elector.py")["Elector"](name, api, False, has_deadline)
        ended = threading.Event()
        self.addCleanup(ended.set)
        threading.Thread(target=elector.run, args=[lambda: not ended.is_set()]).start()
        return elector, proxy

    @only_with_all
    def test_a_real_server_gives_the_same_verdicts(self):
        def wait_for(elector):
            end = time.monotonic() + 120
            while not elector.leads():
                self.assertLess(time.monotonic(), end)
                time.sleep(0.02)

        kubernetes_calls.provide_server(self)
        with kubernetes_calls.api_server() as (_, *server):
            for has_deadline in False, True:
                old, proxy = self.real_elector(f"old{has_deadline}", *server, has_deadline)
                wait_for(old)
                new, _ = self.real_elector(f"new{has_deadline}", *server, has_deadline)
                time.sleep(2)
                proxy.is_cut = True
                wait_for(new)
                self.assertEqual(old.leads(), not has_deadline)
                self.doCleanups()


if __name__ == "__main__":
    unittest.main(warnings="ignore")
