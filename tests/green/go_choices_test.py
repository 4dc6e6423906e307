"""All that Go leaves open is explored, or else the report names it."""
import functools
import json
import os
import pathlib
import re
import shlex
import shutil
import subprocess
import unittest

import go_programs
from running import HERE, RUNS_ALL, expect, folder_of, result_of, run, sample, sets

FOLDER = HERE / "choices"
ALONE = ["--threads", 1, "--servers", 1, "--property", "no_panic"]
# Go's own order of waiters needs no preemption.
WAITING = [("receivers", 0), ("senders", 0), ("buffer", 0), ("full_buffer", 0), ("select", 0),
           ("cond", 0), ("signal", 1), ("lock", 1), ("broadcast", 1)]


@functools.cache
def built(folder: pathlib.Path) -> list[str]:
    """Builds the package once. Its adapter names the program."""
    result = result_of("check", "--go", folder, *ALONE, CASE="map")
    return ["--node", shlex.quote(re.findall(r'the program is ([^"]+)', json.dumps(result))[0])]


def cover() -> list[object]:
    return ["check", *built(FOLDER / "ballot"), "--threads", 1, "--search", "cover"]


def races() -> list[object]:
    return ["check", *built(FOLDER / "races"), *ALONE, "--holds", "not a.bad"]


def line_of(text: str) -> str:
    lines = (FOLDER / "races/races.go").read_text().splitlines()
    return f"races.go:{next(k for k, line in enumerate(lines, 1) if text in line)}"


class Waiters(unittest.TestCase):
    def test_the_second_worker_gets_a_job(self) -> None:
        for waiting, preemptions in WAITING:
            with self.subTest(waiting):
                expect(run(*cover(), *sets(waiting=waiting, max_preemptions=preemptions)), 1,
                       "VIOLATED: election_safety")

    def test_a_plain_sweep_finds_that(self) -> None:
        for waiting, _ in sample(9, WAITING):
            with self.subTest(waiting):
                expect(run("sweep", "--go", FOLDER / "ballot", *sets(waiting=waiting)), 1,
                       "VIOLATED: election_safety")

    def test_equal_workers_are_correct(self) -> None:
        for waiting, _ in sample(5, WAITING):
            with self.subTest(waiting):
                expect(run(*cover(), "--max-term", 1,
                           *sets(waiting=waiting, mended="true", max_preemptions=1)), 0)


class Races(unittest.TestCase):
    def test_each_race_needs_so_many_preemptions(self) -> None:
        for case, count, note in [
                ("atomics", 1, "before the atomic Add at " + line_of("Add(1) == 1")),
                ("lost signal", 1, "before the receive at " + line_of("<-wake")),
                ("deferred close", 1, "before the close at " + line_of("defer close")),
                ("cancel", 1, "before the cancel"),
                ("TryLock", 1, "before the Unlock"),
                ("fifth visit", 1, "before the lock"),
                ("atomic in a change", 1, "before the atomic Load"),
                ("select in a change", 2, "takes another"),
                ("two selects", 2, "takes another")]:
            with self.subTest(case):
                expect(run(*races(), *sets(max_preemptions=count - 1), CASE=case), 0)
                expect(run(*races(), *sets(max_preemptions=count), CASE=case), 1, note)

    def test_no_order_is_tried_that_go_cannot_have(self) -> None:
        for case in "queue of a Cond", "order of a buffer", "Once":
            with self.subTest(case):
                expect(run(*races(), *sets(max_preemptions=4), CASE=case), 0)

    def test_a_race_in_the_start_is_named_or_explored(self) -> None:
        case = {"CASE": "order of goroutines", "IN_START": "1"}
        expect(run(*races(), **case), 0, "a race in the start at " + line_of("count.Store(1)"))
        expect(run(*races(), *sets(preempt_start="true"), **case), 1)

    def test_a_start_may_take_a_preemption(self) -> None:
        trace = folder_of(self) / "trace.json"
        for case, note in [("order of goroutines", "is preempted before the atomic Store"),
                           ("atomics", "is preempted before the atomic Add"),
                           ("second case", "takes another of its ready cases")]:
            with self.subTest(case):
                started = functools.partial(run, CASE=case, IN_START="1")
                expect(started(*races()), 0)
                expect(started(*races(), *sets(max_preemptions=1), "--trace", trace), 1, note)
                expect(started("replay", trace, *built(FOLDER / "races")), 0)
                expect(run("show", trace), 0, note)

    def test_a_start_whose_order_decides_nothing_adds_no_state(self) -> None:
        result = result_of(*races(), *sets(max_preemptions=1), CASE="Once", IN_START="1")
        self.assertEqual((result["verdict"], result["distinct"]), ("holds", 1))

    def test_a_fixed_choice_is_named_where_it_has_two_candidates(self) -> None:
        for case, name, line in [
                ("map", "the order of a map", "2: 2"),
                ("number", "a random number", "rand.Intn"),
                ("shuffle", "a random number", "rand.Perm"),
                ("id", "a random id", "rand.Int63"),
                ("pool", "the value of a sync.Pool", "pool.Get"),
                ("timers", "the order of equal timers", "time.After"),
                ("half done", "a race inside a change of the view", "Store(false)"),
                ("statement", "a race inside a statement", "Load() + 1"),
                ("callback", "a race inside a statement", "String()"),
                ("long step", "a race late in a long step", "Add(2)")]:
            with self.subTest(case):
                result = result_of(*races(), *sets(max_preemptions=1), CASE=case)
                self.assertEqual(result["verdict"], "holds")
                self.assertEqual(result["code"]["fixed_choices"], [f"{name} at {line_of(line)}"])


class AgainstPlainGo(unittest.TestCase):
    def test_the_search_has_each_real_outcome(self) -> None:
        count, folder = 100 if RUNS_ALL else 10, folder_of(self) / "compared"
        shutil.copytree(FOLDER / "compared", folder)
        (folder / "programs.go").write_text(go_programs.source(count))
        subprocess.run(["go", "build", "-o", "../plain"], cwd=folder, check=True,
                       env={**os.environ, "CGO_ENABLED": "0"})
        excused = varied = 0
        for seed in range(count):
            real = set(subprocess.check_output([folder.parent / "plain", str(seed)],
                                               text=True).split())
            questions = [word for one in real for word in ("--reaches", f'a.outcome == "{one}"')]
            with self.subTest(seed=seed):
                result = result_of("check", *built(folder), *ALONE, *questions,
                                   *sets(program=seed, max_preemptions=6))
                verdicts = {one["name"]: one["verdict"] for one in result["properties"]}
                self.assertEqual(verdicts.pop("no_panic"), "holds")
                self.assertEqual(len(verdicts), len(real))
                missing = [name for name, verdict in verdicts.items() if verdict != "holds"]
                varied += len(real) > 1
                # The other fixed choices are limits of the runtime, and excuse nothing here.
                fixed = str(result["code"]["fixed_choices"])
                if missing and re.search("the order of (a map|equal timers)", fixed):
                    excused += 1
                else:
                    self.assertEqual(missing, [], go_programs.program(seed))
        self.assertLessEqual(excused, count // 5)
        self.assertGreater(varied, count // 2)


if __name__ == "__main__":
    unittest.main()
