"""Compares the network's stand-ins with the real libraries, and gives them a bad network."""
import json
import random
import subprocess
import sys
import unittest

from driver import FOLDER, Driver, line_of


class Pair:
    """Carries the messages between two nodes, in a search or with a `seed` in a simulation."""

    def __init__(self, drivers, case, seed=None):
        self.drivers, self.seed = dict(zip(("n1", "n2"), drivers)), seed
        self.views, self.pending, self.calls, self.bodies = {}, [], [], []
        for name in "n2", "n1":
            self.drivers[name].hello(case=case)
            self.ask(name, "start", node=name)

    def ask(self, name, kind, /, **members):
        if self.seed:
            self.seed = members["seed"] = self.seed + 1000
        answer = self.drivers[name].ask(kind, **members)
        assert not answer.keys() & {"panic", "unsupported", "exit"}, answer
        self.views[name] = answer.get("view", self.views.get(name))
        for sent in answer.get("send", ()):
            message = {"src": name, "body": sent["body"]}
            if "id" in sent:
                self.calls.append((name, {"src": sent["dest"], "reply_to": sent["id"]}))
                message["id"] = len(self.calls)
            if "reply_to" in sent:
                message.update(self.calls[sent["reply_to"] - 1][1])
            self.bodies.append(sent["body"])
            self.pending.append((sent["dest"], message, message.get("id") or sent.get("reply_to")))
        if "worker" in answer.get("inputs", ()):
            self.ask(name, "input", name="worker")

    def deliver(self, dest, message, _):
        self.ask(dest, "deliver", **message)

    def fail(self, number):
        caller, members = self.calls[number - 1]
        self.ask(caller, "deliver", body=None, **members)

    def fire_timer(self):
        last = self.drivers["n1"].last
        if self.seed:
            return self.ask("n1", "timer", timer=last["timer"])
        self.ask("n1", "input", name=last["inputs"][0])

    def seen(self):
        while self.views["n1"]["seen"] is None:
            self.deliver(*self.pending.pop(0)) if self.pending else self.fire_timer()
        return self.views["n1"]["seen"]


def drivers_of(case, *command):
    drivers = [Driver(*command), Driver(*command)]
    for one in drivers:
        case.addCleanup(one.close)
    return drivers


class Libraries(unittest.TestCase):
    maxDiff = None

    def test_each_client_sees_what_it_sees_on_loopback(self):
        drivers = drivers_of(self, "talks.py")
        real = subprocess.run([sys.executable, "-B", FOLDER / "talks.py", "real"], text=True,
                              capture_output=True, timeout=600)
        self.assertEqual(real.returncode, 0, real.stderr)
        for case, seen in json.loads(real.stdout).items():
            with self.subTest(case, mode="simulation"):
                self.assertEqual(Pair(drivers, case, seed=1).seen(), seen)
            with self.subTest(case, mode="search"):
                if case.startswith(("by_hand", "by_socket", "by_streams")):
                    self.assertRaisesRegex(AssertionError, "talks.py.*'search_only': True",
                                           Pair, drivers, case)
                else:
                    self.assertEqual(Pair(drivers, case).seen(), seen)

    def test_a_server_that_nobody_calls_needs_no_time_beside_a_store(self):
        node = Driver("talks.py", "store")
        self.addCleanup(node.close)
        for case in node.hello()["settings"]["case"]["choices"]:
            with self.subTest(case):
                self.assertIn("state", node.begin(case, "n2"))
                answer = node.tick(2)
                self.assertEqual((answer.get("due"), answer.get("bound")), (None, None))


class Traffic(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.drivers = [Driver("traffic.py"), Driver("traffic.py")]
        for one in cls.drivers:
            cls.addClassCleanup(one.close)

    def start(self, case, **members):
        self.drivers[0].hello(case=case)
        return self.drivers[0].ask("start", node="n1", **members)

    def disturb(self, seed, loss):
        """Reorders, copies and loses messages until none is left."""
        pair, chance, delivered = Pair(self.drivers, "counts", seed), random.Random(seed), []
        while pair.pending:
            one = pair.pending.pop(chance.randrange(len(pair.pending)))
            if chance.random() < loss:
                pair.fail(one[2])
            else:
                delivered.append(one)
                pair.deliver(*one)
                pair.deliver(*chance.choice(delivered))
        return pair, delivered

    def test_a_stream_is_whole_or_both_of_its_ends_stop_at_a_prefix(self):
        outcomes = set()
        for seed in range(1, 80):
            pair, _ = self.disturb(seed, loss=seed % 4 * 0.04)
            seen = tuple(pair.views[name]["seen"] for name in ("n1", "n2"))
            outcomes.add(seen)
            if seed % 4 == 0:
                self.assertEqual(seen, ("(0123.)", "(0123.)"))
            for one in seen:
                self.assertRegex(one, r"^(\(0123\.\)|\((0(1(23?)?)?)?\))?$")
        self.assertGreater(len(outcomes), 5)

    def test_no_copy_reaches_a_server_that_has_restarted(self):
        pair, delivered = self.disturb(1, loss=0)
        pair.ask("n2", "start", node="n2")
        for one in delivered:
            pair.deliver(*one)
        self.assertEqual(pair.views["n2"]["seen"], "")

    def test_each_end_of_a_call(self):
        answer = self.start("calls")
        self.assertEqual((answer["inputs"], answer["faults"]), (["expire", "fail"], {"dial": 1}))
        self.assertRegex(str(self.drivers[0].ask("waits")), "waits for the reply from n2")
        for name, seen in (("expire", "TimeoutError"), ("fail", "ConnectionResetError")):
            self.start("calls")
            self.assertEqual(self.drivers[0].ask("input", name=name)["view"]["seen"], seen)
        for members in {}, {"seed": 1}:
            answer = self.start("calls", fail="dial", at=1, **members)
            self.assertEqual((answer["view"]["seen"], answer["faults"]), ("URLError", {"dial": 1}))
        answer = self.start("calls", seed=1)
        self.assertEqual(self.drivers[0].ask("timer", timer=answer["timer"])["gave_up"],
                         [answer["send"][0]["id"]])

    def test_an_uncaught_failure_is_an_exit_but_a_slip_is_a_panic(self):
        self.assertIn("uncaught URLError", self.start("trusts", fail="dial", at=1)["exit"])
        self.assertIn("Bad file descriptor", self.start("reads_closed")["panic"])
        self.assertIn("KeyError", self.start("slips_after_failure", fail="dial", at=1)["panic"])

    def test_a_crash_may_come_between_a_send_and_a_write(self):
        pair = Pair(self.drivers, "counts", seed=1)
        pair.deliver(*pair.pending.pop())
        answer = self.drivers[0].ask("deliver", may_crash=True, **pair.pending.pop()[1])
        self.assertEqual([one["sent"] for one in answer["crash_points"]], [1, 2, 3, 4])

    def test_traces_get_types_and_terms(self):
        bodies = [one["body"] for one in self.start("labels")["send"] + self.start("calls")["send"]]
        self.assertEqual([(one["type"], one.get("term")) for one in bodies], [
            ("RequestVote", 2), ("Vote", 3), ("Election", None), ("Datagram", None), ("Ping", 4),
            ("AppendEntries", 5)])

    def test_a_broadcast_and_a_multicast_reach_all_who_listen(self):
        pair = Pair(self.drivers, "shouts")
        while pair.pending:
            pair.deliver(*pair.pending.pop(0))
        self.assertEqual([one["seen"] for one in pair.views.values()], ["all joined "] * 2)

    def test_a_handlers_exception_gets_a_remark(self):
        self.assertIn(f"raises ZeroDivisionError at {line_of('traffic.py', '1 / 0')}",
                      self.start("calls_itself")["bound"])

    def test_an_application_is_served_within_its_lifespan(self):
        for case in "serves_beside_thread", "serves_beside_task":
            self.assertEqual(Pair(self.drivers, case).views["n1"]["seen"], ".startupterm=5")
        self.assertEqual(self.start("only_serves")["signals"], ["SIGTERM"])
        answer = self.drivers[0].ask("input", name="(SIGTERM)")
        self.assertIn("exit", answer)
        self.assertEqual(answer["send"][0]["body"]["data"], "lifespan.shutdown")

    def test_a_call_in_the_adapters_start_does_not_expire_at_once(self):
        self.assertEqual(self.start("calls_in_start", seed=1)["next"], 1_000_000)

    def test_a_socket_that_the_import_has_registered_works_in_each_start(self):
        body, node = self.start("shouts")["send"][0]["body"], Driver("traffic.py", "early")
        self.addCleanup(node.close)
        node.hello(case="selects")
        for _ in range(2):
            node.start("n2")
            self.assertEqual(node.ask("deliver", src="n1", body=body)["view"]["seen"], "all ")

    def test_refusals(self):
        for case, text, line, is_of_search in (
                ("strays", 'addresses=lambda number: f"127.0.0.1:{8001 + number}"', "8002", False),
                ("encrypts", "TLS is used", "wrap_socket", False),
                ("upgrades", "WebSocket", "Upgrade", False),
                ("stamps", "a message has a timestamp", "time.monotonic()", True),
                ("counts", "more than one request", "sock.send(", True)):
            with self.subTest(case):
                answer = self.start(case)
                self.assertIn(text, answer["unsupported"])
                self.assertIn(line_of("traffic.py", line), answer["unsupported"])
                self.assertEqual(answer.get("search_only", False), is_of_search)
                self.assertEqual("unsupported" not in self.start(case, seed=1), is_of_search)


if __name__ == "__main__":
    unittest.main()
