"""Tests the wire of programs/simulation/cluster/reply.h, among peers and with a sim.Store."""
import json
import os
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from cluster import EXAMPLES, ClusterCase
from driver import FOLDER, Driver, line_of

SKIPPED = {"skipped": True}
EVERYWHERE = {"preempt": 1, "one_in": 1}


class Node(Driver):
    seen = None

    def ask(self, kind, **members):
        self.seen = super().ask(kind, **members).get("view", {}).get("seen", self.seen)
        return self.last

    def simulate(self, case="idle", settings={}, **members):
        self.hello(case=case, **settings)
        return self.ask("start", **{"node": "n1", "seed": 1, **members})

    def deliver(self, kind, **members):
        return self.ask("deliver", src="n2", body={"type": kind}, **members)

    def fire(self):
        return self.ask("timer", timer=self.last["timer"], now=self.last["next"])


class Case(ClusterCase):
    arguments = ["peers"]

    @classmethod
    def setUpClass(cls):
        cls.node = Node("simulated.py", *cls.arguments)
        cls.addClassCleanup(cls.node.close)

    def other(self, *arguments, script="simulated.py"):
        node = Node(script, *self.arguments, *arguments)
        self.addCleanup(node.close)
        return node


class Timers(Case):
    def test_only_a_request_fires_a_timer(self):
        first = self.node.simulate("sleeps", now=500)
        outlook = {"next": 100_500, "timer": first["timer"], "longest": 100_000}
        self.assertEqual(first, {"view": {"seen": []}, **outlook})
        self.assertEqual(self.node.ask("wait", now=900_000), outlook)
        self.assertEqual(self.node.deliver("idle", now=900_000), outlook)
        self.assertEqual(self.node.fire()["next"], 1_000_000)  # The clock does not go back.
        self.assertNotEqual(self.node.last["timer"], first["timer"])
        self.assertEqual(self.node.fire()["timer"], first["timer"])

    def test_an_early_timer_moves_the_clock_and_a_skipped_one_does_not(self):
        key = self.node.simulate("sleeps")["timer"]
        self.assertEqual(self.node.ask("timer", timer=key + 1, now=10**7), SKIPPED)
        self.assertEqual(self.node.ask("resume", thread=1, now=10**7), SKIPPED)
        self.assertEqual(self.node.ask("timer", timer=key, now=5)["now"], 100_000)
        for _ in range(20):
            self.assertNotIn("now", self.node.fire())
        self.assertEqual(self.node.seen, [True] * 11)

    def test_long_timers_and_waits(self):
        self.node.simulate("sleeps")
        self.assertIn(line_of("simulated.py", "# first"), str(self.node.ask("waits")))
        self.assertEqual(len(self.node.ask("long_timers")["fired"]), 1)
        self.assertEqual(self.node.seen, ["long"])

    def test_a_constructor_may_sleep(self):
        answer = self.node.simulate(settings={"nap": 2}, now=7)
        self.assertEqual(answer, {"view": {"seen": []}, "now": 2_000_007})

    def test_each_replicator_keeps_its_own_key_in_each_term(self):
        for kind in "threads", "tasks", "callbacks", "rearms":
            self.node.simulate("loops")
            keys = set()
            for seed in range(1, 9):
                self.node.deliver(kind if seed == 1 or kind != "rearms" else "idle", seed=seed)
                keys |= {(self.node.last["timer"], self.node.fire()["view"]["seen"][-1])
                         for _ in "ab"}
            self.assertEqual((len(keys), sorted(dict(keys).values())), (2, ["a", "b"]), kind)
            for key, peer in keys:
                self.node.simulate("loops")
                self.node.deliver(kind)
                self.assertEqual(self.node.ask("timer", timer=key)["view"], {"seen": [peer]})

    def test_keys_and_places_survive_added_lines(self):
        source = (FOLDER / "simulated.py").read_text().replace("sleep(0.1)", "sleep(1 / 10)")
        for head in "def sleeps(self):", "def vote(self):", "def replicate_in_loop(self, peer):":
            source = source.replace(head, head + "\n        if self:\n            print(list('a'))")
        path = Path(self.enterContext(tempfile.TemporaryDirectory()), "edited.py")
        path.write_text("\n\n" + source)

        def answers(node):
            found = [node.simulate("sleeps"), node.fire(), node.simulate("loops"),
                     node.deliver("tasks")]
            for number in range(1, 30):
                found += [node.simulate(), node.deliver("vote", preempt=number, one_in=3)]
            return found

        before = answers(self.node)
        self.assertEqual({"preempted" in one for one in before[5::2]}, {True, False})
        self.assertEqual(answers(self.other(script=path)), before)


class Faults(Case):
    def test_a_disk_keeps_its_timestamps_across_a_crash(self):
        self.node.simulate()
        self.assertEqual(self.node.deliver("stores").keys(), {"send"})
        answer = self.node.deliver("stores", now=10**6, may_crash=True)
        disk = {"at": answer["send"][0]["body"]["at"]}
        self.assertEqual(answer["crash_points"], [{"sent": 1, "disk": disk}])
        self.assertEqual(self.node.ask("wait", may_crash=True)["disk"], "second")
        self.assertEqual(self.node.simulate("loads", disk=disk, now=3_500_000)["view"],
                         {"seen": [2.5]})

    def test_a_write_fails_if_the_step_has_it(self):
        self.assertEqual(self.node.simulate("stores", fail="write", at=3)["faults"], {"write": 2})
        answer = self.node.simulate("stores", fail="write", at=2)
        self.assertIn("OSError", answer["exit"])
        self.assertEqual((answer["faults"], list(answer["disk"])), ({"write": 2}, ["at"]))

    def test_a_write_and_a_signal(self):
        self.node.simulate("stops")
        self.assertNotIn("inputs", self.node.input("write"))
        self.assertEqual(self.node.seen, ["written"])
        self.assertEqual(self.node.ask("wait")["signals"], ["SIGTERM"])
        answer = self.node.ask("input", name="(SIGTERM)")
        self.assertEqual((answer["exit"][:11], answer["disk"]), ("sys.exit(1)", "left"))

    def test_a_panic_and_a_bound_end_the_incarnation(self):
        for kind, member in ("absent", "panic"), ("cuts", "bound"):
            self.node.simulate()
            self.assertEqual(self.node.deliver(kind).keys(), {member})
            self.assertEqual(self.node.deliver("idle").keys(), {member})

    def test_a_failed_task_is_a_panic_unless_it_will_be_read(self):
        self.node.simulate("never_reads")
        self.assertIn("KeyError", self.node.fire()["panic"])
        self.node.simulate("reads_late")
        self.assertEqual(self.node.fire()["next"], 60 * 10**6)
        self.assertEqual(self.node.fire(), {"view": {"seen": ["'lost'"]}})


class Preemptions(Case):
    def test_a_thread_stays_preempted_until_it_is_resumed(self):
        votes = set()
        for seed in range(1, 30):
            self.node.simulate()
            thread = self.node.deliver("vote", seed=seed, **EVERYWHERE).get("preempted")
            for _ in range(5):
                self.assertNotIn("inputs", self.node.deliver("vote"))
            self.assertEqual(self.node.seen, ["vote"])
            if thread:
                self.node.ask("resume", thread=thread)
                self.assertEqual(self.node.ask("resume", thread=thread), SKIPPED)
            votes.add(len(self.node.seen))
        self.assertEqual(votes, {1, 2})

    def test_no_half_done_view_shows(self):
        seen = set()
        for seed in range(1, 30):
            self.node.simulate()
            self.node.deliver("halves", seed=seed, **EVERYWHERE)
            seen.update(self.node.seen)
        self.assertEqual(seen, {"whole"})

    def test_the_settings_of_a_search_apply(self):
        for settings, expected in (({}, False), ({"preempt_start": True}, True),
                                   ({"preempt_start": True, "preempt_depth": 0}, False)):
            answers = [self.node.simulate("threads", settings, seed=seed, **EVERYWHERE)
                       for seed in range(1, 9)]
            self.assertEqual(any("preempted" in one for one in answers), expected, settings)


class Processes(Case):
    def test_threads_give_the_same_answers_in_every_process(self):
        cluster, notes = self.assert_repeats(["n1", "n2"], [EXAMPLES / "peers/adapter.py"])
        self.assertTrue(cluster.leaders)
        self.assertRegex(notes, r"is preempted at election\.py")
        self.assertIn("'changes': ['term', '(state)']", notes)

    def test_tasks_give_the_same_answers_in_every_process(self):
        _, notes = self.assert_repeats(["n1", "n2"], ["simulated.py", "peers"], case="gossips")
        self.assertIn("thread main is preempted", notes)

    def test_ids_are_unique_and_nothing_outlives_an_incarnation(self):
        for node, first in (self.node, 1), (self.other("id"), 0):
            node.hello(case="draws")
            searched = node.start()["state"]
            runs = [node.simulate("draws", seed=seed, node=name)["view"]["seen"]
                    for seed, name in ((1, "n1"), (2, "n1"), (1, "n2"), (1, "n1"))]
            self.assertEqual(runs.pop(), runs[0])
            ids = [one for run in runs for one in run[first:-2]]
            self.assertCountEqual(ids, set(ids))
            self.assertEqual({tuple(run[-2:]) for run in runs}, {(runs[0][-2], 1)})
            if node is self.node:  # A search's own import keeps the changed cache.
                self.assertEqual(node.start()["state"], searched)

    def test_an_import_reads_the_clock_of_its_start(self):
        node = self.other("time")
        first, second = (node.simulate("draws", now=now)["view"]["seen"][0] for now in (0, 10**7))
        self.assertEqual(second - first, 10)

    def test_memory_stays_flat(self):
        for node in self.node, self.other("id"):
            counts = []
            for seed in range(1, 121):
                node.simulate("gossips" if seed % 2 else "sleeps", seed=seed)
                node.fire()
                node.deliver("threads", **EVERYWHERE)
                if seed % 60 == 0:
                    counts += node.simulate("counts_objects")["view"]["seen"]
            self.assertLess(counts[1] - counts[0], 30)

    def test_ran_gathers_the_blocks_of_all_incarnations(self):
        self.node.ask("ran")
        self.node.simulate("vote")
        self.node.simulate("halves")
        ranges = [one.split("-") for one in self.node.ask("ran")["ran"]["simulated.py"].split(",")]
        blocks = self.node.ask("blocks")["files"][0]["blocks"]
        names = {one["function"] for ends in ranges
                 for one in blocks[int(ends[0]):int(ends[-1]) + 1]}
        self.assertEqual(names, {"<module>", "start", "Node.__init__", "Node.vote", "Node.halves"})
        self.assertEqual(self.node.ask("ran"), {"ran": {}})

    def test_the_debugger_stops_in_a_simulated_step(self):
        folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        key = self.node.simulate("threads")["timer"]
        requests = [{"type": "hello", "nodes": ["n1"], "settings": {"case": "threads"}},
                    {"type": "start", "node": "n1", "seed": 1},
                    {"type": "timer", "timer": key, "debug": 1}]
        (folder / "requests").write_text("\n".join(map(json.dumps, requests)))
        (folder / "place").write_text('["", 0]')
        done = subprocess.run([sys.executable, "-B", FOLDER / "simulated.py"], input="p peer\nc\n",
                              env={**os.environ, "SCRUTINEER_DEBUG": str(folder)}, text=True,
                              capture_output=True, timeout=120)
        self.assertRegex(done.stdout, r"(?s)replicate\(\).*'a'.*The step is over")


class WithStore(Case):
    arguments = ["store"]

    def test_ticks_jitter_and_calls_keep_their_meaning(self):
        self.assertEqual(self.node.simulate("jitters")["inputs"], ["begin"])
        self.assertEqual(self.node.input("begin")["due"], ["jitter_1s", "jitter_2s", "jitter_3s"])
        self.node.input("jitter_2s")
        self.assertEqual([self.node.tick(), self.node.tick()], [{}, {"due": ["wake"]}])
        self.assertEqual(self.node.input("wake"), {})  # Rounding up does not void the run.
        self.assertEqual(self.node.wake()["send"][0]["call"], "c1")
        self.assertEqual(self.node.reply(None, call="c2"), {})
        self.assertEqual(self.node.reply({"type": "Done"}, age=500)["view"], {"seen": ["Done"]})

    def test_a_preempted_thread_is_not_offered(self):
        answers = []
        for seed in range(1, 9):
            self.node.simulate("vote")
            answers.append(self.node.input("begin", seed=seed, **EVERYWHERE))
        self.assertEqual(set().union(*answers), {"view", "preempted"})

    def test_the_store_draws_by_the_seed(self):
        self.node.simulate(node="store")
        ids = [self.node.deliver("Get", seed=seed)["view"] for seed in (1, 2, 1)]
        self.assertTrue(ids[0] == ids[2] != ids[1])
        self.assertEqual(self.node.ask("wait"), {})


if __name__ == "__main__":
    unittest.main()
