"""Compares the runtime with a plain JVM."""
import shutil
import unittest

import programs
from nodes import ALONE, HERE, START, answers, built, plain_output
from running import RUNS_ALL, folder_of, result_of, sets


class AgainstPlainJava(unittest.TestCase):
    maxDiff = None

    def test_scripts_have_the_same_results(self):
        real = plain_output(HERE / "primitives", "Primitives", folder_of(self))
        self.assertGreater(len(real), 80)
        untimed = real[:real.index("[with real timers]")]
        simulated = [{**START, "seed": seed, "now": 0} for seed in range(1, 6)]
        for starts, is_timed in ([START, START], False), (simulated, True):
            found = answers(HERE / "primitives", *starts, timed=is_timed)
            for start, answer in zip(starts, found, strict=True):
                with self.subTest(seed=start.get("seed")):
                    self.assertEqual(answer.get("view", answer),
                                     {"seen": real if is_timed else untimed})

    def test_the_search_has_each_real_outcome(self):
        count, folder = 30 if RUNS_ALL else 2, folder_of(self) / "compared"
        shutil.copytree(HERE / "compared", folder)
        (folder / "Programs.java").write_text(programs.source(count))
        outcomes = [line.split() for line in plain_output(folder, "World", folder.parent)]
        self.assertEqual(len(outcomes), count)
        self.assertGreater(sum(len(real) > 1 for real in outcomes), count // 2)
        for seed, real in enumerate(outcomes):
            questions = [word for one in real for word in ("--reaches", f'a.outcome == "{one}"')]
            with self.subTest(seed=seed):
                result = result_of("check", *built(folder), *ALONE, *questions,
                                   *sets(program=seed, max_preemptions=7))
                verdicts = {one["name"]: one["verdict"] for one in result["properties"]}
                self.assertEqual(len(verdicts), len(real) + 1)
                missing = [name for name, verdict in verdicts.items() if verdict != "holds"]
                self.assertEqual(missing, [], programs.program(seed))


if __name__ == "__main__":
    unittest.main()
