"""Whole clients of Redis in a simulation: what a search's patched clients cannot show."""
import contextlib
import importlib
import socket
import sys
import threading
import unittest

from running import HERE, ROOT, expect, folder_of, only_with_all, run, sets

sys.path += [str(ROOT / "tests/nodes/sim"), str(HERE / "stores")]
port_of_new_server = importlib.import_module("redis_cases").port_of_new_server

FAULTS = HERE / "stores/redis_faults.py"
CUT_OFF = """import sys, time
import sim.redis
sys.path.append({!r})
from cut_off import Elector
def start(host):
    elector = Elector(host.name)
    def run():
        while True:
            elector.attempt()
            assert (elector.ending, elector.timeouts) != {!r}, elector.ending
            time.sleep(1)
    return sim.Node(run=run, leads=lambda: elector.leads)
sim.main("cut-off", start, store=sim.redis.Store(lease="leader"))
"""
LOST_LOCK = """import json, time
import sim.redis
import redis
def start(host):
    lock = redis.Redis().lock("leader", timeout=2, sleep=1)
    def run():
        lock.acquire()
        time.sleep(3)
        {}
    return sim.Node(run=run, leads=lambda: False)
sim.main("lost-lock", start, store=sim.redis.Store(lease="leader"), may_exit=True)
"""


class Proxy:
    """Passes one connection on. After `cut`, nothing arrives and each dial hangs."""

    def __init__(self, case: unittest.TestCase, target: int) -> None:
        self.case, self.is_cut = case, False
        self.listener = case.enterContext(socket.create_server(("127.0.0.1", 0), backlog=0))
        self.port = self.listener.getsockname()[1]
        threading.Thread(target=self.relay, args=[target], daemon=True).start()

    def relay(self, target: int) -> None:
        with contextlib.suppress(OSError):
            while not self.is_cut:
                with self.listener.accept()[0] as client, \
                        socket.create_connection(("127.0.0.1", target)) as server:
                    threading.Thread(target=self.copy, args=[server, client], daemon=True).start()
                    self.copy(client, server)

    def copy(self, source: socket.socket, sink: socket.socket) -> None:
        with contextlib.suppress(OSError):
            while data := source.recv(65536):
                if not self.is_cut:
                    sink.sendall(data)

    def cut(self) -> None:
        """The kernel drops a dial while the queue of the listener is full."""
        self.is_cut = True
        with contextlib.suppress(TimeoutError):
            while True:
                self.case.enterContext(socket.create_connection(("127.0.0.1", self.port), 0.5))


class WholeClients(unittest.TestCase):
    def simulate(self, case, *words, **settings):
        return run("simulate", "--python", FAULTS, "--seed", 1, "--walks", 30, "--threads", 1,
                   *words, *sets(case=case, **settings))

    def test_may_exit_covers_a_lost_lock_but_no_other_value_error(self):
        adapter = folder_of(self) / "adapter.py"
        for line, is_panic in ("lock.extend(2)", False), ("json.loads('x')", True):
            adapter.write_text(LOST_LOCK.format(line))
            done = run("simulate", "--python", adapter, "--seed", 1, "--walks", 4, "--property",
                       "no_panic")
            expect(done, *((1, "JSONDecodeError") if is_panic else (2, "met no violation")))

    def test_a_cut_off_leader_gives_up_as_with_a_real_server(self):
        proxy = Proxy(self, port_of_new_server(self))
        real = importlib.import_module("cut_off").Elector("n1", proxy.port)
        while not real.leads:
            real.attempt()
        proxy.cut()
        real.attempt()
        timeouts = 1 + real.dials  # The read has timed out, and then each dial.
        self.assertGreaterEqual(real.timeouts, timeouts)
        adapter = folder_of(self) / "adapter.py"
        adapter.write_text(CUT_OFF.format(str(HERE / "stores"), (real.ending, timeouts)))
        expect(run("simulate", "--python", adapter, "--seed", 1, "--walks", 30, "--threads", 1,
                   "--property", "no_panic"), 1, "is cut off", real.ending)

    def test_a_restart_forgets_scripts(self):
        words = "check", "--python", FAULTS, "--property", "recovers", "--situations", 30
        expect(run(*words, *sets(case="loads_once", max_delay=1)), 1, "recovers", "store restarts")
        expect(run(*words, *sets(case="loads_again", max_delay=1)), 0)

    def test_a_rejected_release_has_no_effect(self):
        words = "check", "--python", FAULTS, *sets(max_delay=0, store_errors="true")
        expect(run(*words, *sets(case="trusts_rejection")), 0, "HOLDS")
        expect(run(*words, *sets(case="trusts_any_error")), 1, "VIOLATED: single_leader")

    def test_a_follower_may_wait_for_the_expiry(self):
        expect(self.simulate("listens", max_delay=0), 2, "met no violation")

    def test_eager_standbys_do_not_end_a_run_before_the_lease(self):
        words = ("simulate", "--python", HERE / "stores/eager.py", "--seed", 1, "--walks", 4,
                 "--threads", 1, "--property", "single_leader", *sets(max_delay=0))
        expect(run(*words), 2, "met no violation")
        expect(run(*words, *sets(trust=10)), 1, "VIOLATED: single_leader")

    @only_with_all
    def test_eager_standbys_hide_no_margin(self):
        gate = folder_of(self) / "gate.toml"
        gate.write_text(f'[[run]]\npython = "{HERE}/stores/eager.py"\nsearch = "simulate"\n'
                        'runs = 1\nallow_limits = true\nmargins.clock_drift = "4s"\n')
        expect(run("suite", gate), 3, "the lease does not survive margins.clock_drift")

    def test_other_servers_are_refused(self):
        for case, text in (("redlock", "an earlier call went to"), ("sentinel", "Sentinel is used"),
                           ("cluster", "a cluster of Redis is used")):
            with self.subTest(case):
                expect(self.simulate(case), 65, text)

    def test_a_missing_server_has_its_command(self):
        expect(run("check", "--python", FAULTS, SCRUTINEER_REDIS="none"), 65,
               "apt-get install redis-server")


if __name__ == "__main__":
    unittest.main()
