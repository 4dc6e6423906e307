"""Tests what recovery needs of a node: real timers and draws, and `waits`."""
import unittest

from driver import Driver, line_of

BEAT = {"src": "n2", "body": {"type": "Beat"}}


def at(comment):
    return line_of("timed.py", f"# {comment}")


class Node(Driver):
    seen = None

    def ask(self, kind, **members):
        self.seen = super().ask(kind, **members).get("view", {}).get("seen", self.seen)
        return self.last

    def simulate(self, seed=1):
        return self.ask("start", node="n1", seed=seed)

    def run_until(self, milliseconds):
        """Fires the timers that are due by then, and returns their number."""
        count = 0
        while self.last.get("next", float("inf")) <= milliseconds * 1000:
            self.ask("timer", timer=self.last["timer"], now=self.last["next"])
            count += 1
        return count

    def waits(self):
        return self.ask("waits")["waits"]


class Timers(unittest.TestCase):
    def node(self, case):
        node = Node("timed.py", case)
        self.addCleanup(node.close)
        self.assertIs(node.hello()["waits"], True)
        return node

    def test_timers_of_threads(self):
        node = self.node("timers")
        before = node.start()
        self.assertEqual(node.waits(), [f"{at('long thread')} waits for its timer (1080000s)",
                                        f"{at('sleep')} waits for its timer (50ms)"])
        first = node.simulate()
        self.assertEqual((first["next"], first["longest"], node.seen), (50000, 80000, []))
        node.run_until(101)
        self.assertEqual(node.seen, [True, "slow", True])
        self.assertEqual(node.ask("long_timers", now=101000)["fired"],
                         [f"the timer of {at('long thread')} (1080000s)"])
        self.assertEqual(node.seen[-1], "long")
        self.assertEqual(node.start(), before)

    def test_timers_of_tasks(self):
        node = self.node("tasks")
        node.simulate()
        node.run_until(101)
        self.assertEqual(node.seen, ["timeout"] * 2)
        self.assertEqual(node.waits(), [f"{at('event')} waits for an Event",
                                        f"{at('long task')} waits for its timer (7200s)"])
        self.assertEqual(node.ask("long_timers", now=101000)["fired"],
                         [f"the timer of {at('long task')} (7200s)"])
        self.assertEqual(node.seen[-1], "long")

    def test_only_a_simulation_lets_any_number_of_handlers_wait(self):
        node = self.node("holds_lock")
        node.start()
        *_, third, fourth = (node.ask("deliver", **BEAT) for _ in range(4))
        self.assertNotIn("bound", third)
        self.assertIn("a message is lost", fourth["bound"])
        self.assertEqual(node.waits(), [
            f"{at('handler')} waits for the lock that {at('holder')} holds",
            f"{at('holder')} waits for its timer (100ms) or for an Event"])
        node.simulate()
        for _ in range(4):
            node.ask("deliver", **BEAT)
        node.run_until(101)
        self.assertEqual(node.seen, ["n2"] * 4)

    def test_each_kind_of_draw_follows_the_seed_unless_its_own_is_fixed(self):
        node, runs = self.node("draws"), []
        for seed in 1, 1, 2:
            node.simulate(seed)
            node.run_until(2)
            runs.append(node.seen)
        one, same, other = runs
        self.assertEqual(one, same)
        self.assertEqual([a != b for a, b in zip(one, other)], [True] * 10 + [False])

    def test_only_a_search_holds_a_worker(self):
        node = self.node("worker")
        node.start()
        self.assertEqual(node.input("heartbeat")["inputs"], ["worker"])
        node.simulate()
        node.run_until(2)
        self.assertEqual(node.seen, ["worked"])

    def test_an_input_without_a_time_voids_the_run(self):
        node = self.node("input")
        node.simulate()
        node.run_until(2)
        self.assertIn("the input done", node.last["bound"])

    def test_a_hot_loop_does_not_stop_the_clock(self):
        node = self.node("zero_timers")
        node.simulate()
        self.assertLessEqual(node.run_until(50), 500)
        self.assertGreater(node.last["next"], 50000)

    def test_a_node_waits_for_the_store(self):
        node = self.node("store")
        node.start(), node.input("begin")
        self.assertEqual(node.waits(), [f"{at('store')} waits for the reply from the store"])


if __name__ == "__main__":
    unittest.main()
