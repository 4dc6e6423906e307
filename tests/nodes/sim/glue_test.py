"""Tests sim.keys, and the tools with which an adapter watches and connects a service."""
import unittest

from driver import Driver


class Glue(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.node, cls.store = Driver("glue_cases.py"), Driver("glue_cases.py")
        cls.addClassCleanup(cls.node.close)
        cls.addClassCleanup(cls.store.close)

    def results(self, case):
        self.store.hello()
        self.store.start("store")
        answer = self.node.begin(case)
        for _ in range(60):
            self.assertIn("view", answer)
            if answer.get("send"):
                answer = self.node.reply(self.store.serve(answer["send"][0]["body"]))
            elif answer.get("due"):
                answer = self.node.input(answer["due"][0])
            else:
                self.store.tick()
                answer = self.node.tick()
        return answer["view"]["results"]

    def test_a_write_needs_its_condition_and_a_key_expires(self):
        self.assertEqual(self.results("keys"), [
            [None, False, False, False, False], [True, False, False, False, True, True],
            [True, 1], [False, 1], [True, True, None]])

    def test_each_message_comes_back_as_it_was(self):
        self.assertEqual(self.results("bodies"), [True] * 12)

    def test_a_flag_follows_results_and_exceptions_in_each_start(self):
        for _ in range(2):
            self.assertEqual(self.results("flags"), [True, False, True, "raised", False, 4])

    def test_a_function_runs_until_it_returns(self):
        self.assertEqual(self.results("frames"), [[True, {"seconds": 2}], [False, {}]])

    def test_a_node_is_known_by_its_id_or_its_address(self):
        self.assertEqual(self.results("names"), ["n1", "n2", "n2", "n2", "n1", None, None])
        self.assertIn("which node 'n9' is", self.node.begin("stranger")["unsupported"])

    def test_the_wait_for_a_signal_is_no_thread_of_the_service(self):
        for case, threads in ("signal", 0), ("async_signal", 0), ("nap", 1):
            self.node.begin(case)
            self.assertEqual(self.node.ask("waits")["threads"], threads, case)

    def test_mistakes_are_refused(self):
        for case, text in {"no_ttl": "the ttl 0", "short_ttl": "no whole number of ticks",
                           "no_await": "gets a coroutine", "misspelled": "has no function tkae",
                           "function": "a message has a function", "no_main": "has no `if"}.items():
            self.assertIn(text, self.node.begin(case)["unsupported"])


if __name__ == "__main__":
    unittest.main()
