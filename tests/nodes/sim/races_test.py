"""Tests the table of choices: the exact outcomes of small races, and the names of fixed choices."""
import unittest

from driver import Driver, line_of


class Races(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.node = Driver("races.py")
        cls.addClassCleanup(cls.node.close)

    def outcomes(self, case, most, **settings):
        self.node.hello(case=case, **settings)
        answers = [answer for _, answer in self.node.search(most)]
        self.assertEqual([one for one in answers if "view" not in one], [])
        self.fixed = {text for one in answers for text in one.get("fixed", ())}
        return {one["view"].get("outcome") for one in answers} - {None}

    def test_a_preemption_serves_the_second_waiter(self):
        for case in ("at_lock", "at_rlock", "at_semaphore", "at_queue", "at_simple_queue"):
            with self.subTest(case):
                self.assertEqual([self.outcomes(case, most) for most in (0, 1)],
                                 [{"a"}, {"a", "b"}])
        self.assertEqual(self.outcomes("at_event", 1), {"a", "b"})

    def test_the_second_waiter_is_also_served_after_the_usual_start(self):
        for case in ("at_lock", "at_rlock", "at_semaphore", "at_queue", "at_simple_queue"):
            self.node.hello(case=case, explain=True), self.node.start()
            outcomes = []
            for choice in range(1, self.node.input("go")["choices"] + 1):
                self.node.start()
                answer = self.node.input("go", choice=choice)
                if "waiter 2 of 2 is served first" in str(answer["note"]):
                    while workers := [one for one in answer["inputs"] if "worker" in one]:
                        answer = self.node.input(workers[0])
                    outcomes.append(answer["view"].get("outcome"))
            self.assertEqual(outcomes, ["b"], case)

    def test_a_condition_and_a_loop_keep_the_order_of_cpython(self):
        self.assertEqual(self.outcomes("at_condition", 2), {"aa", "bb"})
        self.assertIn(f"a race in the start at {line_of('races.py', 'thread.start()')}", self.fixed)
        self.assertEqual(self.outcomes("at_condition", 1, preempt_start=True), {"aa", "bb"})
        self.assertEqual([one for one in self.fixed if "start" in one], [])
        self.assertEqual(self.outcomes("in_loop", None), {"abc"})

    def test_a_preemption_adds_the_outcome_of_a_race(self):
        for case, new in (("sets_up_late", "early"), ("cancels_late", "cancelled fired")):
            self.assertEqual(self.outcomes(case, 1) - self.outcomes(case, 0), {new})

    def test_a_start_may_take_a_preemption(self):
        self.assertEqual([self.outcomes("counts_in_start", most) for most in (0, 1)], [{2}, {1, 2}])

    def test_no_property_sees_half_of_a_change(self):
        self.assertEqual(self.outcomes("changes_view", None), {"whole"})
        self.assertIn("a race inside a change of the view at " + line_of("races.py", "# inside"),
                      self.fixed)

    def test_a_start_frees_a_lock_in_a_closure(self):
        self.assertEqual([self.outcomes("in_closure", 1) for _ in "ab"], [{"done"}] * 2)

    def test_a_log_and_a_handler_under_one_lock_have_no_choices(self):
        self.node.hello(case="logs", explain=True), self.node.start()
        for answer in self.node.input("go"), self.node.ask("deliver", src="n2", body={}):
            self.assertEqual(answer.keys() & {"choices", "fixed", "state"}, {"state"})

    def test_each_fixed_choice_is_named_with_its_line(self):
        self.outcomes("has_fixed_choices", 0)
        kinds = {"the order of a set": ["# walks", "# unpacks", "# has a tie", "# pops"],
                 "a random number": ["# draws a number"], "a random id": ["# draws an id"],
                 "a write without a lock": ["# pops"]}
        self.assertEqual(self.fixed, {f"{kind} at {line_of('races.py', text)}"
                                      for kind in kinds for text in kinds[kind]})


if __name__ == "__main__":
    unittest.main()
