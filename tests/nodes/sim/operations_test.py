"""Tests the requests `put` and `get` of the package sim."""
import json
import os
import unittest

from driver import Driver, line_of

EMPTY, READS_A = [{"client": 1, "value": ""}], [{"client": 1, "value": "a"}]
ACKNOWLEDGED = [{"client": 1}]


class Case(unittest.TestCase):
    arguments: list[str] = []

    @classmethod
    def setUpClass(cls):
        cls.node = Driver("operations.py", *cls.arguments)
        cls.addClassCleanup(cls.node.close)

    def start(self, case, explain=False, **members):
        self.assertIs(self.node.hello(explain, case=case)["clients"], True)
        return self.node.ask("start", node="n1", **members)

    def put(self, value="a", client=1, **members):
        return self.node.ask("put", client=client, value=value, **members)

    def get(self, client=1, **members):
        return self.node.ask("get", client=client, **members)

    def finish(self):
        """Takes inputs until a reply comes."""
        while "replies" not in self.node.last:
            self.assertTrue(self.node.last.get("inputs"), self.node.last)
            self.node.input(self.node.last["inputs"][0])
        return self.node.last


class Peers(Case):
    def test_a_read_returns_the_last_write_and_leaves_the_state_alone(self):
        for case in ("plain", "async", "wsgi", "server"):
            with self.subTest(case):
                first = self.start(case)
                self.assertIs(first["clients"], True)
                if case == "server":  # Its first request adds the list of its threads.
                    self.get()
                    first = self.finish()
                self.get()
                self.assertEqual(self.finish()["replies"], EMPTY)
                self.assertEqual(self.node.last["state"], first["state"])
                self.assertEqual(self.put()["replies"], ACKNOWLEDGED)
                self.get()
                self.assertEqual(self.finish()["replies"], READS_A)

    def test_a_node_has_both_functions_or_none(self):
        self.assertIn("only one of put and get", self.start("only_put")["unsupported"])
        self.assertNotIn("clients", self.start("none"))

    def test_a_failure_names_its_exception_and_leaves_the_state_alone(self):
        for case, ask, error in (
                ("fails", self.put, "LookupError: not the leader: <object object>"),
                ("fails", self.get, "KeyError: 'missing'"),
                ("no_loop", self.get, "no event loop runs, and get is async")):
            before = self.start(case)["state"]
            self.assertEqual(ask()["replies"], [{"client": 1, "error": error}])
            self.assertEqual(self.node.last["state"], before)

    def test_a_mistake_of_the_adapter_is_refused(self):
        for case, ask, text in (
                ("slips", self.get, "fails at " + line_of("operations.py", "register.missing")),
                ("slips", self.put, "fails at a function of sim.Node: TypeError"),
                ("wrong_results", self.put, "raise an exception"),
                ("wrong_results", self.get, "of type int"),
                ("unawaited", self.put, "nobody awaits"), ("unawaited", self.get, "nobody awaits")):
            self.start(case)
            self.assertIn(text, ask().get("unsupported", ""), self.node.last)

    def test_the_state_has_each_waiting_operation(self):
        states = set()
        for ask in (lambda: self.node.last, self.put, lambda: self.put("b"),
                    lambda: self.put(client=2), self.get, lambda: self.get(2)):
            self.start("waits")
            states.add(json.dumps(ask()["state"]))
        self.assertEqual(len(states), 6)

    def test_an_operation_may_be_preempted(self):
        self.start("plain")
        self.assertNotIn("replies", self.get(choice=1))
        self.put(client=2)
        self.assertEqual(self.node.input("resume")["replies"][0]["client"], 1)

    def test_only_the_reply_to_its_own_call_serves_a_client(self):
        self.start("peer")
        calls = [self.get(client)["send"][0]["body"] for client in (1, 2)]
        self.assertNotIn("bound", self.node.last)
        self.node.start("n2")
        reply = self.node.ask("deliver", src="n1", body=calls[1])["send"][0]["body"]
        self.node.start(), self.get()
        self.assertNotIn("replies", self.node.ask("deliver", src="n2", body=reply))
        self.get(2)
        self.assertEqual(self.node.ask("deliver", src="n2", body=reply)["replies"],
                         [{"client": 2, "value": ""}])

    def test_a_crash_may_come_between_the_reply_and_the_write(self):
        for members in ({}, {"seed": 1}):
            self.start("saves_late", **members)
            self.assertEqual(self.put(may_crash=True)["crash_points"],
                             [{"sent": 0, "disk": None, "replied": 1}])

    def test_an_exit_keeps_the_earlier_replies(self):
        for members in ({}, {"seed": 1}):
            self.start("exits", **members)
            answer = self.put()
            self.assertEqual((answer["replies"], "exit" in answer, "clients" in answer),
                             (ACKNOWLEDGED, True, False))
            self.assertNotIn("replies", self.get())

    def test_a_simulation_has_clients(self):
        self.assertIs(self.start("wsgi", seed=1)["clients"], True)
        self.assertEqual(self.put(seed=2, now=5)["replies"], ACKNOWLEDGED)
        self.assertEqual(self.get(seed=3, now=6)["replies"], READS_A)
        self.assertEqual(self.node.ask("wait", now=7), {"clients": True})

    def test_a_simulated_read_waits_for_its_timers(self):
        self.start("slow", seed=1)
        self.get(now=0)
        self.assertEqual(self.put(client=2, now=1)["replies"], [{"client": 2}])
        self.assertNotIn("replies", self.node.ask("timer", timer=self.node.last["timer"]))
        self.assertEqual(self.node.ask("timer", timer=self.node.last["timer"])["replies"], READS_A)
        self.assertNotIn("replies", self.node.ask("wait", now=4_000_000))


class Places(Case):
    def place(self):
        [place] = [one for one in self.finish()["note"][1:] if "(client)" in one.get("changes", ())]
        self.assertIs(place["quiet"], True)
        return f"{os.path.basename(place['file'])}:{place['line']}"

    def test_a_read_has_the_line_that_took_the_value(self):
        for case in ("plain", "slow", "async", "slow_async", "wsgi", "server"):
            with self.subTest(case):
                self.start(case, explain=True), self.get()
                self.assertEqual(self.place(), line_of("register.py", "# takes the value"))

    def test_a_simulation_has_that_line_too(self):
        self.start("wsgi", explain=True, seed=1), self.get(seed=2)
        self.assertEqual(self.place(), line_of("register.py", "# takes the value"))

    def test_a_write_has_its_last_line(self):
        self.start("plain", explain=True), self.put()
        self.assertEqual(self.place(), line_of("register.py", "# writes"))

    def test_the_adapter_has_the_line_if_no_other_code_runs(self):
        self.start("in_adapter", explain=True), self.get()
        self.assertEqual(self.place(), line_of("operations.py", "# reads in the adapter"))


class WithStore(Case):
    arguments = ["store"]

    def test_an_operation_may_call_the_store_and_replies_only_once(self):
        for members in ({}, {"seed": 1}):
            self.assertNotIn("clients", self.start("store", **members))
            self.assertIs(self.node.input("begin")["clients"], True)
            self.assertEqual(self.get()["send"][0]["dest"], "store")
            self.assertEqual(self.node.reply({"value": "a"})["replies"], READS_A)
            self.assertNotIn("replies", self.node.reply({"value": "a"}))
            self.assertNotIn("replies", self.node.tick())


if __name__ == "__main__":
    unittest.main()
