"""Requires each outcome of a generated program under plain Python to be an outcome of a search."""
import json
import os
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

import generated
from driver import FOLDER, Driver

SEEDS, RUNS = (range(60), 100) if os.environ.get("SCRUTINEER_TEST_ALL") else (range(10), 40)
ADAPTER = """import sim
import json
import programs

def start(host):
    view = {}

    def run():
        sim.wait_for("go")
        view["outcome"] = json.dumps(getattr(programs, host.settings["case"])())
        sim.wait_for("never")
    return sim.Node(run=run, view=lambda: view)

sim.main("generated", start, settings={"case": ""})
"""
# Only these may explain a missing outcome. No choice among threads or waiters may.
EXCUSES = ("the order of a set at programs.py:", "a random number at programs.py:")


def search(node, wanted):
    """Returns the outcomes that it misses, the fixed choices, and the preemptions that it took."""
    missing, fixed = set(wanted), set()
    for preemptions, answer in node.search():
        assert "state" in answer and "bound" not in answer, answer
        fixed.update(answer.get("fixed", ()))
        missing.discard(answer["view"].get("outcome"))
        if not missing:
            break
    return missing, fixed, preemptions


class Generated(unittest.TestCase):
    def test_a_search_has_each_real_outcome(self):
        folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        (folder / "programs.py").write_text(generated.source_of(SEEDS))
        (folder / "adapter.py").write_text(ADAPTER)
        real = json.loads(subprocess.check_output(
            [sys.executable, "-B", FOLDER / "generated.py", folder / "programs.py", str(RUNS)],
            env={**os.environ, "PYTHONHASHSEED": "1"}))
        node = Driver(folder / "adapter.py")
        self.addCleanup(node.close)
        excused = preempted = 0
        for seed in SEEDS:
            with self.subTest(seed=seed):
                node.hello(case=f"program_{seed}", preempt_depth=3)
                missing, fixed, preemptions = search(node, real[f"program_{seed}"])
                if any(one.startswith(EXCUSES) for one in fixed):
                    excused += 1
                else:
                    self.assertEqual(missing, set(), generated.program_of(seed))
                    preempted += preemptions > 0
        self.assertEqual(excused, len(SEEDS) // 10)
        self.assertGreater(preempted, len(SEEDS) // 4)


if __name__ == "__main__":
    unittest.main()
