"""`init python` and --python, in a folder outside the checkout and without PYTHONPATH."""
import os
import pathlib
import sys
import tempfile
import unittest
import venv

from running import HERE, ROOT, expect, run, sets

os.environ.pop("PYTHONPATH", None)
os.environ["PYTHON"] = sys.executable
ADAPTER = "scrutineer_adapter.py"
CODE = ["--python", ADAPTER]
CHECK = ["check", *CODE, "--threads", 1]
TINY = ["--servers", 2, "--max-term", 1]
VOTER = (ROOT / "examples/nodes/peers/election.py").read_text()


class Project(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(" it's mine")))

    def write(self, name, text):
        (self.folder / name).parent.mkdir(exist_ok=True)
        (self.folder / name).write_text(text)

    def call(self, *words, **variables):
        return run(*words, cwd=self.folder, **variables)

    def draft(self, name, text, advice="without faults, n", status=0):
        self.write(name, text)
        expect(self.call("init", "python", name), status, advice, f"sweep --python {ADAPTER}")

    def test_a_service_runs_unchanged_and_each_bug_is_found(self):
        self.draft("service.py", (HERE / "python_option/service.py").read_text())
        check = [*CHECK, *sets(memory=1, max_delay=0), "--property", "single_leader",
                 "--property", "no_panic"]
        expect(self.call(*check, "--full", BUG="watch"), 1, "VIOLATED: single_leader",
               "loguru: n1 leads", "logging: n1 leads", "structlog: it leads")
        expect(self.call(*check, BUG="deadline"), 1, "VIOLATED: single_leader")
        expect(self.call(*check, BUG="log"), 1, "VIOLATED: no_panic", "IndexError")
        expect(self.call(*check), 0)
        self.assertEqual(sorted(os.listdir(self.folder)), [ADAPTER, "service.py"])

    def test_a_gate_and_a_trace_in_a_package_with_our_names(self):
        self.write("wire.py", "HALF = 2")
        self.write("sim/__init__.py", "from wire import HALF")
        self.draft("sim/voting.py", "import sim\n" + VOTER.replace("2 * len", "sim.HALF * len"))
        self.write("ci/small.toml", f'python = "../{ADAPTER}"\nservers = 2\nmax_term = 1')
        expect(self.call("check", "ci/small.toml"), 0)
        calm = sets(max_crashes=0, max_write_failures=0, max_preemptions=0)
        expect(self.call("sweep", *CODE, *TINY, *calm, "--no-recovery", "--write-suite",
                         "ci/gate.toml", calls="20k"),
               3, "ci/gate.toml checks these bounds")  # but too few
        self.assertIn(f'python = "../{ADAPTER}"', (self.folder / "ci/gate.toml").read_text())
        expect(self.call("suite", "ci/gate.toml"), 0)
        expect(self.call(*CHECK, *TINY, "--checkpoint", "saved", "--max-states", 3), 2,
               f"resume saved --python {ADAPTER}")
        expect(self.call("resume", "saved"), 64, "--python FILE")
        expect(self.call("resume", "saved", *CODE, "--max-states", "1M"), 0)

    def test_a_draft_runs_nothing_and_no_check_passes_its_marks(self):
        self.draft("odd-name.py", "open('ran', 'w')", "Replace each sim.fill_in", 2)
        expect(self.call("init", "python", "odd-name.py"), 2, "only tries it")
        expect(self.call(*CHECK), 65, f"{ADAPTER}:", "the adapter is a draft")
        expect(self.call("check", "--python", "odd-name.py"), 65, "init python odd-name.py")
        self.assertFalse((self.folder / "ran").exists())
        self.write(ADAPTER, "import sim\ndef unused(): sim.fill_in('it')\nsim.main('a', None)")
        expect(self.call("check", "--node", f"'{sys.executable}' -B {ADAPTER}",
                         PYTHONPATH=str(ROOT / "adapters/python")), 65, "the adapter is a draft")

    def test_what_is_wrong_is_named(self):
        expect(self.call(*CHECK), 65, f"{ADAPTER} cannot be read")
        expect(self.call(*CHECK, "--go", "."), 64, "--go", "--python")
        expect(self.call("init", "python"), 64, "needs the path of your code", "init python FILE")
        expect(self.call("init", "raft", "."), 64, "'init raft' takes no path")
        self.write("both.toml", "python = 'a.py'\nnode = ['a']")
        expect(self.call("check", "both.toml"), 65, "python and node cannot go together")
        self.write(ADAPTER, "import sim\nimport absent")
        expect(self.call(*CHECK), 65, f"'{ADAPTER}' ended", "No module named 'absent'")
        expect(self.call(*CHECK, PYTHON="./absent"), 65, "'./absent' cannot be started")
        venv.create(self.folder / "venv", symlinks=True)
        expect(self.call(*CHECK, PYTHON="", PATH=str(self.folder / "venv/bin")), 65,
               "venv/bin/python3 lacks greenlet", "pip install greenlet")


if __name__ == "__main__":
    unittest.main()
