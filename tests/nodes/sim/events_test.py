"""Tests workers, signals, exits, failed writes and failed tasks of the package sim."""
import unittest

from driver import Driver, line_of


def at(text):
    return line_of("events.py", text)


class Case(unittest.TestCase):
    arguments = ["1s"]

    @classmethod
    def setUpClass(cls):
        cls.node = Driver("events.py", *cls.arguments)
        cls.addClassCleanup(cls.node.close)

    def seen(self):
        self.assertIn("view", self.node.last, self.node.last)
        return self.node.last["view"]["seen"]

    def signal(self, name):
        self.assertIn(name, self.node.last.get("signals", []), self.node.last)
        return self.node.ask("input", name=f"({name})")


class Peers(Case):
    arguments = ["peers"]

    def deliver(self, case, *sources, **members):
        self.node.hello(case=case)
        self.node.start()
        return [self.node.ask("deliver", src=src, body={}, **members) for src in sources][-1]

    def test_a_message_comes_before_and_after_the_work_of_a_thread(self):
        for case in ("on_to_thread", "on_executor", "on_result", "on_join", "on_queue"):
            with self.subTest(case):
                self.assertEqual(self.deliver(case, "a", "b")["inputs"], ["worker", "worker_2"])
                self.assertEqual(self.seen(), [])
                self.node.input("worker_2"), self.node.input("worker")
                self.assertEqual(self.seen(), ["work b", "work a"])
                self.assertEqual(self.node.finish_work()["inputs"], [])
                self.assertEqual(self.seen()[2:], ["done a", "done b"])

    def test_workers_do_not_pile_up(self):
        self.assertEqual(self.deliver("on_to_thread", "a", "b", "c")["inputs"], ["worker"])
        self.assertEqual(self.seen(), ["work a", "work b", "done a", "done b"])

    def test_a_thread_for_which_nobody_waits_runs_at_once(self):
        self.assertEqual(self.deliver("on_no_wait", "a")["inputs"], [])

    def test_a_failed_write_ends_only_its_handler(self):
        self.assertIsNone(self.deliver("on_write", "a", fail="write", at=1)["disk"])
        self.assertIn("state", self.node.last)


class Workers(Case):
    def test_beside_a_store_a_worker_is_due(self):
        self.node.begin("awaits_worker")
        self.assertEqual(self.node.wake()["due"], ["worker"])
        self.assertEqual(self.node.tick()["due"], ["worker"])
        self.node.input("worker")
        self.assertNotIn("due", self.node.input("worker"))


class Signals(Case):
    def test_the_main_thread_stands_still_while_the_handler_waits(self):
        self.assertEqual(self.node.begin("releases_in_handler")["signals"], ["SIGTERM"])
        self.assertEqual(self.signal("SIGTERM")["send"][0]["body"], {"type": "Release"})
        self.assertNotIn("due", self.node.wake())
        self.assertEqual(self.seen(), ["MainThread"])
        self.node.reply({})
        self.assertEqual(self.seen(), ["MainThread", 15, "woke"])

    def test_a_signal_ends_the_process(self):
        for case, name, disk, how in (
                ("exits_in_handler", "SIGTERM", "finally", f"sys.exit(143) ({at('# exits in')})"),
                ("catches_interrupt", "SIGINT", "caught", "run returns"),
                ("catches_interrupt_of_loop", "SIGINT", ["finally", "caught"], "run returns"),
                ("stops_loop", "SIGTERM", "cancelled", "run returns"),
                ("stops_thread", "SIGTERM", None, "the last thread ends"),
                ("pauses", "SIGHUP", None, "run returns")):
            with self.subTest(case):
                self.assertEqual(self.node.begin(case)["signals"], [name])
                self.assertIn(how, self.signal(name).get("exit", self.node.last))
                self.assertEqual(self.node.last["disk"], disk)

    def test_the_handler_of_asyncio_is_no_listener(self):
        self.assertNotIn("signals", self.node.begin("only_runs_loop"))


class Exits(Case):
    def test_a_process_ends(self):
        for case in ("returns_in_task", "returns_beside_daemon", "exits_well", "exits_at_once",
                     "exits_before_thread", "exits_beside_pool", "returns"):
            with self.subTest(case):
                self.assertNotIn("exit", self.node.begin(case))
                self.node.wake(), self.node.finish_work()
                self.assertIn("exit", self.node.last)
        ended = self.node.last
        self.assertEqual(self.node.tick(), {"exit": ended["exit"], "disk": "at exit"})

    def test_a_run_that_may_stand_for_more_leaves_the_node_alive(self):
        for case in ("starts_daemon_late", "starts_timer_late", "starts_task_late",
                     "waits_until_ready", "returns_beside_thread", "returns_after_callback",
                     "returns_as_it_wins"):
            with self.subTest(case):
                self.node.begin(case), self.node.wake(), self.node.finish_work()
                self.assertIn("state", self.node.last)

    def test_another_exit_is_a_panic_unless_the_adapter_means_it(self):
        self.assertRegex(self.node.begin("gives_up")["panic"], at("# gives up") + ";.* may_exit=")
        node = Driver("events.py", "1s", "lease lost")
        self.addCleanup(node.close)
        self.assertIn("sys.exit('lease lost')", node.begin("gives_up")["exit"])
        self.assertRegex(node.begin("dies")["panic"], r"os._exit\(3\) at .* may_exit=")

    def test_a_write_fails(self):
        def failing(case, number):
            self.node.hello(case=case), self.node.start()
            return self.node.input("begin", fail="write", at=number)

        self.assertEqual(self.node.begin("writes_twice")["faults"], {"write": 2})
        answer = failing("writes_twice", 2)
        self.assertEqual((answer["exit"], answer["disk"]),
                         (f"uncaught OSError ({at('# writes twice')})", 1))
        self.assertIn("No space left", failing("exits_at_error", 1)["exit"])
        self.assertIn("state", failing("writes_in_thread", 1))


class Errors(Case):
    def test_an_exception_of_a_task_may_be_read_later(self):
        self.node.begin("reads_later")
        self.assertEqual([self.node.wake()["view"]["seen"] for _ in range(5)],
                         [[]] * 4 + [["'nobody'"]])
        self.assertIn("KeyError: 'nobody'", self.node.begin("never_reads")["panic"])

    def test_no_handler_swallows_a_refusal(self):
        for case, text in (("retries_gap", f"an alarm signal at {at('signal.alarm')}"),
                           ("has_cycle", "the view has a cycle in `seen.0.peers`"),
                           ("saves_cycle", "the disk has a cycle in `next.0`"),
                           ("saves_set", "the disk has an object of the class set")):
            self.assertIn(text, self.node.begin(case)["unsupported"])


if __name__ == "__main__":
    unittest.main()
