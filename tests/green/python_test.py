"""Checks ordinary Python with workers, signals, failed writes, exits, tokens and jitter.

tests/nodes/sim looks at each kind answer by answer, which is cheaper.
"""
import os
import pathlib
import tempfile
import unittest

from running import HERE, ROOT, expect, python, run, sets

os.environ.setdefault("PYTHONPATH", str(ROOT / "adapters/python"))
LEASE = ["check", *python(HERE / "python/lease_adapter.py")]
VOTER = ["check", *python(HERE / "python/voter.py"), "--property", "election_safety"]


class Bugs(unittest.TestCase):
    def test_a_message_comes_during_a_wait_for_a_thread(self):
        expect(run(*VOTER, *sets(early="false")), 1, "VIOLATED: election_safety")
        expect(run(*VOTER), 0)

    def test_each_bug_of_the_lease_is_found(self):
        for bug, bounds, step in (("signal", {"max_signals": 1}, "SIGTERM"),
                                  ("write", {"max_write_failures": 1}, "write"),
                                  ("jitter", {}, "waits for its timer (2s)")):
            with self.subTest(bug):
                expect(run(*LEASE, *sets(bug=bug, **bounds)), 1, "VIOLATED: single_leader", step)

    def test_the_coverage_of_a_gate_counts_its_samples(self):
        with tempfile.TemporaryDirectory() as folder:
            gate = pathlib.Path(folder) / "gate.toml"
            proof = (f'[defaults]\npython = "{HERE}/python/lease_adapter.py"\n'
                     'properties = ["no_panic"]\n[[run]]\nname = "proof"\n')
            gate.write_text(proof)
            expect(run("suite", gate), 0, "all of Client.stop")
            for search in '"hunt"\ndirected_runs = 50', '"simulate"\nruns = 50':
                gate.write_text(f'{proof}[[run]]\nname = "signal"\nsearch = {search}\n'
                                'max_signals = 1\nexpect.verdict = "sampled"\n')
                done = run("suite", gate)
                expect(done, 0, "of your code ran")
                self.assertNotIn("all of Client.stop", done.stdout)

    def test_the_correct_lease_holds_and_says_what_never_ran(self):
        lines = (HERE / "python/lease.py").read_text().splitlines()
        [line] = [number for number, text in enumerate(lines, 1) if "# never runs" in text]
        with tempfile.TemporaryDirectory() as folder:
            file = pathlib.Path(folder) / "lcov.info"
            done = run(*LEASE, *sets(max_signals=1, max_write_failures=1), "--coverage", file)
            expect(done, 0, f"never ran tests/green/python/lease.py:{line}, a branch of Client.run")
            records = file.read_text().splitlines()
        self.assertEqual([one for one in records if one.startswith("SF:")],
                         ["SF:tests/green/python/lease.py"])
        self.assertEqual([one for one in records if one.startswith("DA:") and one.endswith(",0")],
                         [f"DA:{line},0"])


if __name__ == "__main__":
    unittest.main()
