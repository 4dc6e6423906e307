"""Tests the clock, the threads, asyncio and the state of the package sim, answer by answer."""
import subprocess
import sys
import unittest

from driver import FOLDER, Driver, line_of


def at(text):
    return line_of("cases.py", text)


class Case(unittest.TestCase):
    tick = "1s"

    @classmethod
    def setUpClass(cls):
        cls.node = Driver("cases.py", cls.tick)
        cls.addClassCleanup(cls.node.close)

    def seen(self):
        self.assertIn("view", self.node.last, self.node.last)
        return self.node.last["view"]["seen"]

    def states_after(self, case, *names):
        return [self.node.begin(case) and self.node.input(name)["state"] for name in names]


class Time(Case):
    def test_a_node_begins_when_scrutineer_says_so(self):
        self.node.hello(case="sleeps")
        first = self.node.start()
        self.assertEqual((first["inputs"], first.get("due")), (["begin"], None))
        first.pop("ran")
        self.assertEqual(self.node.tick(5), first)

    def test_a_tick_runs_no_timer(self):
        self.node.begin("sleeps")
        self.assertNotIn("due", self.node.tick())
        self.assertEqual(self.node.tick(3)["due"], ["wake"])
        self.assertEqual(self.seen(), [])
        self.node.input("wake")
        self.assertEqual(self.seen(), ["woke"])

    def test_all_clocks_advance_together(self):
        self.node.begin("reads_clocks")
        self.node.wake(3)
        self.assertEqual(self.seen(), [3] * 8)

    def test_a_state_repeats_at_a_later_time_and_in_hot_code(self):
        self.node.begin("sleeps")
        self.assertEqual(len({str(self.node.wake(2)["state"]) for _ in range(80)}), 1)

    def test_a_short_memory_is_refused_with_the_one_that_works(self):
        for case in ("waits_nine", "waits_nine_in_ms", "waits_nine_by_date"):
            with self.subTest(case):
                self.node.begin(case, memory=3)
                self.node.wake(), self.node.wake()
                self.assertRegex(self.node.wake()["unsupported"], "`began`.* 3s; .*memory=9s$")
                self.assertEqual(self.node.last["asks"], {"memory": 9})
                self.node.begin(case, memory=9)
                self.assertEqual([self.node.wake()["view"]["seen"] for _ in range(9)],
                                 [[]] * 8 + [["late"]])

    def test_two_old_stamps_keep_their_distance(self):
        states = []
        for apart, age in ((1, 20), (2, 20), (2, 30)):
            self.node.begin("compares_old_stamps")
            self.node.tick(apart), self.node.input("second")
            states.append(self.node.tick(age)["state"])
            self.node.input("compare")
            self.assertEqual(self.seen(), [apart == 2])
        self.assertNotEqual(states[0], states[1])
        self.assertEqual(states[1], states[2])

    def test_what_is_computed_from_an_old_stamp_has_one_state(self):
        states = []
        for age in (4, 15):
            self.node.begin("extends_old_stamp")
            self.node.tick(age)
            states.append(self.node.input("reply")["state"])
            self.node.input("ask")
            self.assertEqual(self.seen(), [False])
        self.assertEqual(*states)

    def test_an_age_that_is_kept_is_refused(self):
        self.node.begin("keeps_latency")
        self.node.tick(6)
        self.assertIn("leave_out", self.node.input("reply")["unsupported"])

    def test_a_stamp_in_a_text_makes_the_time_absolute(self):
        first = self.node.begin("keeps_text")
        self.assertIn("absolute time", first["bound"])
        self.assertNotEqual(self.node.tick()["state"], first["state"])

    def test_a_wait_between_ticks_is_refused_unless_it_may_be_rounded(self):
        self.assertIn(f"300ms is no whole number of ticks of 1s at {at('# naps')}",
                      self.node.begin("naps")["unsupported"])
        node = Driver("cases.py", "1s", "round_up")
        self.addCleanup(node.close)
        self.assertIn(f"a wait at {at('# naps')} is rounded up", node.begin("naps")["bound"])

    def test_times_between_ticks_get_a_remark(self):
        self.assertIn("between two ticks", self.node.begin("has_odd_deadline")["bound"])
        self.assertNotIn("bound", self.node.begin("sleeps"))

    def test_stamps_do_not_leave_the_node_unasked(self):
        self.assertIn(f"a call has a timestamp at {at('# sends a stamp')}",
                      self.node.begin("sends_stamp")["unsupported"])
        self.assertIn("inside a text", self.node.begin("sends_date")["unsupported"])
        self.assertEqual(self.node.begin("saves_stamp")["disk"], "(a time)")


class Tenths(Case):
    tick = "100ms"

    def test_a_tick_that_divides_the_wait_needs_no_remark(self):
        self.assertEqual(self.node.hello()["tick"], "100ms")
        self.assertNotIn("bound", self.node.begin("naps"))
        self.assertNotIn("due", self.node.tick(2))
        self.assertEqual(self.node.tick()["due"], ["wake"])

    def test_the_rounding_of_floats_decides_nothing(self):
        for late in range(7):
            self.node.hello(case="waits_nine", memory=90)
            self.node.start(), self.node.tick(late + 1), self.node.input("begin")
            self.assertEqual([self.node.wake(10)["view"]["seen"] for _ in range(9)],
                             [[]] * 8 + [["late"]])


class State(Case):
    def test_it_has_the_iterators_of_loops(self):
        for case in ("loops", "loops_in_task"):
            answers = [self.node.begin(case), self.node.wake(), self.node.wake()]
            self.assertEqual(len({str(answer["state"]) for answer in answers}), 3)
            self.assertNotIn("bound", answers[-1])

    def test_it_has_unfinished_expressions_handled_exceptions_and_aliases(self):
        self.assertNotEqual(*self.states_after("adds_up", "1", "2"))
        self.assertNotEqual(*self.states_after("raises_later", "a", "b"))
        self.assertNotEqual(*self.states_after("aliases", "same", "other"))

    def test_the_order_of_a_set_does_not_decide_between_members_that_look_alike(self):
        self.assertEqual(*self.states_after("keeps_twins", "0", "1"))

    def test_it_lacks_dead_variables(self):
        self.assertEqual(*self.states_after("forgets", "a", "b"))

    def test_it_has_globals_and_each_start_resets_them(self):
        self.assertNotEqual(self.node.begin("counts")["state"], self.node.wake()["state"])
        for _ in range(2):
            self.node.begin("changes_globals")
            self.assertEqual(self.seen(), [1, 1, 1])

    def test_what_cannot_be_read_gets_a_remark(self):
        self.assertIn("cannot read", self.node.begin("keeps_unreadable")["bound"])
        self.assertIn("sums.<locals>.<genexpr>", self.node.begin("sums")["bound"])


class Threads(Case):
    def test_the_primitives_of_threading(self):
        self.node.begin("synchronises"), self.node.finish_work()
        self.assertEqual(self.seen(), [False, "a", "b", False])
        for _ in range(2):
            self.node.wake(), self.node.finish_work()
        self.assertEqual(self.seen()[4:], ["main", False, False, True, 3])
        self.assertNotIn("bound", self.node.last)

    def test_a_choice_runs_another_thread_first(self):
        self.assertEqual(self.node.begin("races")["choices"], 5)
        self.assertEqual(self.seen(), ["a", "b"])
        self.node.start(), self.node.input("begin", choice=4)
        self.assertEqual(self.seen(), ["b", "a"])

    def test_asyncio(self):
        def begin():
            return self.node.begin("runs_asyncio") and self.node.finish_work()

        answers = [begin(), self.node.wake(), self.node.wake()]
        self.assertEqual(self.seen(), ["job", 2, "timeout", "ended"])
        self.assertEqual([one.get("bound") for one in answers], [None] * 3)
        self.assertEqual([begin(), self.node.wake()], answers[:2])

    def test_a_call_fails_times_out_or_returns_under_one_name(self):
        call = [{"dest": "store", "call": "c1", "body": {"type": "Ask"}}]
        self.assertEqual(self.node.begin("gives_up")["send"], call)
        self.node.reply(None)
        self.assertEqual(self.seen(), ["CallFailed"])
        self.assertEqual(self.node.wake()["send"], call)
        self.node.wake(), self.node.reply({"type": "Late"})
        self.assertEqual(self.seen(), ["TimeoutError"])
        self.assertEqual(self.node.wake()["send"], call)
        self.node.reply({"type": "Yes"})
        self.assertEqual(self.seen(), [{"type": "Yes"}])

    def test_a_dropped_node_has_no_effect(self):
        first = self.node.begin("cleans_up")
        self.assertEqual(self.node.start()["send"], [])
        self.assertEqual(self.node.input("begin"), first)

    def test_draws_repeat_and_tokens_differ_between_nodes(self):
        first, again, other = (self.node.begin("draws", node)["view"]["seen"]
                               for node in ("n1", "n1", "n2"))
        self.assertEqual((first, first[0], other[0]), (again, 2, 2))
        self.assertEqual(len({*first[1:], *other[1:]}), 10)
        self.node.start(), self.node.input("begin", choice=2)
        self.assertEqual(self.seen()[0], 3)


class Errors(Case):
    def test_slips_in_leads_are_refused(self):
        for case, text in (("leads_by_method", "leads returns a builtin"),
                           ("leads_by_coroutine", "leads returns a coroutine"),
                           ("calls_leads", "sim.Node has leads=False")):
            self.assertIn(text, self.node.begin(case)["unsupported"])

    def test_the_real_world_is_refused_even_if_the_code_catches_everything(self):
        for case, text, line in (("opens_socket", "a real socket is used", "socket.AF_UNIX"),
                                 ("opens_stream", "a real socket is used", "open_unix_connection"),
                                 ("starts_process", "a process is started", "subprocess.run"),
                                 ("makes_link", "a link or a special file is made", "os.symlink"),
                                 ("polls", "never waits", "# spins")):
            self.assertIn(f"{text} at {at(line)};", self.node.begin(case)["unsupported"])

    def test_an_uncaught_exception_is_a_panic(self):
        for case, line in (("fails_in_thread", "seen[7]"), ("fails_in_task", "seen[8]")):
            self.assertEqual(self.node.begin(case),
                             {"panic": f"IndexError: list index out of range at {at(line)}"})

    def test_notes_name_the_lines(self):
        self.assertNotIn("note", self.node.begin("leads_briefly"))
        self.assertEqual(self.node.begin("leads_briefly", explain=True)["note"][0],
                         f"thread main waits at {at('# leads briefly')}; "
                         f"n1 becomes leader at " + at('seen.append("leader")'))
        self.assertEqual(self.node.wake()["note"][0],
                         f"thread main ends; the timer of {at('# leads briefly')} (1s) fires; "
                         f"n1 ceases to lead at {at('seen.clear()')}")
        self.node.begin("gives_up", explain=True)
        self.assertEqual(self.node.reply(None)["note"][0],
                         f"task gives_up waits at {at('# gives up')}")

    def test_a_wrong_adapter_is_named(self):
        for code, text in (("import driver, sim", "import sim before driver"),
                           ("import sim; sim.main('x', id, tick='1s')", "a tick needs a store"),
                           ("import sim; sim.main('x', id, store=sim.Store(), tick=2)", "500ms")):
            result = subprocess.run([sys.executable, "-B", "-c", code], cwd=FOLDER, text=True,
                                    stdin=subprocess.DEVNULL, capture_output=True, check=False)
            self.assertEqual(result.returncode, 1)
            self.assertIn(text, result.stderr)


class Peers(Case):
    tick = "peers"

    def test_a_timer_is_an_input_and_the_clock_jumps(self):
        self.assertNotIn("tick", self.node.hello(case="waits_nine"))
        self.assertEqual(self.node.start()["inputs"], ["timeout"])
        self.node.input("timeout")
        self.assertEqual(self.seen(), ["late"])

    def test_a_deadline_stays_a_timestamp_in_a_long_run(self):
        self.node.hello(case="renews_deadlines")
        first = self.node.start()["state"]
        for _ in range(6500):  # the clock comes to the next year
            self.node.ask("input", name="timeout", replay=True)
        self.assertEqual(self.node.ask("input", name="timeout")["state"], first)

    def test_any_timer_of_a_loop_may_fire_first(self):
        self.node.hello(case="has_two_timers")
        self.node.start(), self.node.input("timeout_2"), self.node.input("timeout")
        self.assertEqual(self.seen(), ["long", "short"])

    def test_waiting_handlers_do_not_pile_up(self):
        self.node.hello(case="sleeps")
        self.node.start()
        answers = [self.node.ask("deliver", src="n2", body={"sleep": 1}) for _ in range(4)]
        self.assertEqual(["bound" in one for one in answers], [False] * 3 + [True])
        self.assertEqual(self.seen(), ["n2"] * 3)


if __name__ == "__main__":
    unittest.main()
