"""Tests the ids, the tokens and the jitter of the package sim, and the marks of its coverage."""
import json
import re
import unittest

from driver import FOLDER, Driver, line_of
from events_test import Case


def kinds(table):
    text = (FOLDER / "events.py").read_text().split(f"\n{table} = {{")[1].split("\n}")[0]
    return re.findall(r'"([a-z ]+)": lambda', text)


class Ids(Case):
    def test_ids_differ_between_nodes(self):
        for kind in kinds("IDS"):
            first, again, other = (self.node.begin("draws_id", node, kind=kind)["view"]["seen"]
                                   for node in ("n1", "n1", "n2"))
            self.assertTrue(first == again != other, kind)

    def test_a_token_is_found_by_its_texts_and_avoids_those_that_are_taken(self):
        for kind in kinds("TOKENS"):
            answers = []
            for node, taken in (("n1", []), ("n1", [0, 2]), ("n2", [])):
                self.node.hello(case="draws_token", kind=kind), self.node.start(node)
                answers.append(self.node.input("begin", taken=taken))
            self.assertEqual([one["tokens"][0]["number"] for one in answers], [0, 1, 0], kind)
            for drawn in answers:
                texts = drawn["tokens"][0]["texts"]
                self.assertGreaterEqual(min(map(len, texts)), 8)
                self.assertEqual([any(text in json.dumps(one["state"]) for text in texts)
                                  for one in answers], [one is drawn for one in answers], kind)

    def test_without_a_free_token_there_is_a_remark(self):
        self.node.hello(case="draws_token", kind="uuid"), self.node.start()
        self.assertIn("only 8", self.node.input("begin", taken=list(range(8)))["bound"])

    def test_a_fixed_seed_gives_all_nodes_the_same(self):
        first, other = (self.node.begin("draws_with_seed", node) for node in ("n1", "n2"))
        self.assertEqual(first["view"], other["view"])
        self.assertEqual(len(set(first["view"]["seen"])), 10)
        self.assertNotIn("tokens", first)

    def test_a_duration_is_no_time_stamp(self):
        first = self.node.begin("keeps_durations")
        self.assertEqual(self.node.tick(9)["state"], first["state"])


class Jitter(Case):
    def waits(self, kind, picks=()):
        """Returns the ticks for which the code waits, after each series of picks."""
        self.node.begin("jitters", kind=kind)
        for name in picks:
            self.node.input(name)
        self.assertNotIn("bound", self.node.last)
        if names := self.node.last.get("due"):
            return {one for name in names for one in self.waits(kind, [*picks, name])}
        return {next(ticks for ticks in range(1, 9) if "due" in self.node.tick())}

    def test_it_takes_each_whole_tick_of_its_range(self):
        for kind in kinds("JITTERS"):
            with self.subTest(kind):
                self.assertEqual(self.waits(kind), {1, 2, 3})

    def test_a_range_without_a_tick_is_refused(self):
        self.assertIn("from 100ms to 300ms has no whole tick of 1s",
                      self.node.begin("jitters_between_ticks")["unsupported"])

    def test_a_simulation_draws_from_a_range_that_does_not_fit_the_ticks(self):
        for kind in kinds("MISFITS"):
            self.assertTrue(self.node.begin("misfits", kind=kind)["search_only"], kind)
            seen = set()
            for seed in range(1, 9):
                self.node.ask("start", node="n1", seed=seed, ticks=0)
                seen.update(self.node.input("begin", seed=seed, ticks=0)["view"]["seen"])
            self.assertTrue(len(seen) > 4 and 0.1 <= min(seen) < max(seen) <= 0.9, (kind, seen))


class Imports(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.node = Driver("imported.py")
        cls.addClassCleanup(cls.node.close)
        cls.node.hello()

    def test_what_an_import_draws_differs_between_nodes_and_lives(self):
        first, other, again = self.node.start(), self.node.start("n2"), self.node.start()
        later = self.node.ask("start", node="n1", disk=None, taken=[0, 1, 2])
        self.assertEqual(first, again)
        views = [one["view"] for one in (first, other, later)]
        self.assertEqual(len({one for view in views for one in view["ids"][:3]}), 9)
        self.assertEqual([view["ids"][3] for view in views], ["n1", "n2", "n1"])
        self.assertEqual(len({view["seeded"] for view in views}), 1)
        for token in first["tokens"]:
            self.assertIn(token["texts"][0], json.dumps(first["state"]))

    def test_the_blocks_that_ran(self):
        ran = self.node.start()["ran"]
        [file] = self.node.ask("blocks", files=list(ran))["files"]
        self.assertEqual(ran, {"identity.py": "0-1,3-4"})
        self.assertEqual(
            [(f"identity.py:{one['line']}", one["function"], one["entry"])
             for one in file["blocks"][2:]],
            [(line_of("identity.py", text), *rest) for text, *rest in (
                ("# never runs", "Elector.__init__", 1), ("# after the", "Elector.__init__", 1),
                ("# runs at the import", "twice", 4))])


if __name__ == "__main__":
    unittest.main()
