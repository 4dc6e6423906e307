"""The simulation of whole clients: the faults of connections, their bounds, and the findings."""
import json
import unittest

from running import HERE, expect, folder_of, run, sample, sets

LEASE = HERE / "sockets/lease.py"
NONE, FLAG, NO_TIMEOUT, FROM_REPLY, DIALS_ONCE, DIAL_KEEPS_FLAG, LOADS_ONCE, ERROR_IS_YES = range(8)
TWO, STUCK = "VIOLATED: single_leader", "VIOLATED: no recovery"
CLEAN = "60 runs met no violation"

# The mistake, the bounds, and what the report says.
CASES = [
    (NONE, {"max_pause": "any"}, [CLEAN]),
    (NO_TIMEOUT, {}, [TWO, "n1 is cut off|n2 is cut off", "the run ends, and both still lead"]),
    (NO_TIMEOUT, {"max_delay": 1}, [CLEAN]),
    (FROM_REPLY, {"max_delay": 2}, [TWO, "which takes "]),
    (FROM_REPLY, {"max_delay": 1}, [CLEAN]),
    (FLAG, {"max_delay": 0, "max_pause": 4}, [TWO, "pauses for"]),
    (FLAG, {"max_delay": 0, "max_pause": 2}, [CLEAN]),
    (NONE, {"max_delay": 0, "max_pause": 3, "max_drift": 2}, [TWO, "stands still for"]),
    (NONE, {"max_delay": 0, "max_pause": 3, "max_drift": 1}, [CLEAN]),
    (DIALS_ONCE, {"max_delay": 0}, [STUCK]),
    (DIAL_KEEPS_FLAG, {"max_delay": 0}, [TWO, "each call and dial of n. fails"]),
    (DIAL_KEEPS_FLAG, {"max_delay": 0, "max_failures": 1}, [CLEAN]),
    (LOADS_ONCE, {"max_delay": 0},
     [STUCK, "store restarts, and is down", "keeps sending EVALSHA.*NOSCRIPT"]),
    (LOADS_ONCE, {"max_delay": 0, "max_failures": 9}, [CLEAN]),
    (ERROR_IS_YES, {"max_delay": 0}, [TWO, "the store rejects the calls of"]),
    (ERROR_IS_YES, {"max_delay": 0, "store_errors": "false"}, [CLEAN]),
]


def simulate(mistake, bounds, *words):
    return ["simulate", "--python", LEASE, "--seed", 1, "--walks", 60,
            *sets(mistake=mistake, **bounds), *words]


class Sockets(unittest.TestCase):
    def test_a_mistake_is_red_only_within_the_bounds_that_it_needs(self):
        for mistake, bounds, parts in sample(3, CASES):
            with self.subTest(mistake=mistake, **bounds):
                done = run(*simulate(mistake, bounds))
                expect(done, 2 if parts == [CLEAN] else 1)
                for part in parts:
                    self.assertRegex(" ".join(done.stdout.split()), part)

    def test_the_threads_change_no_run(self):
        for mistake in NONE, FROM_REPLY:
            one, two = (run(*simulate(mistake, {}, "--full", "--threads", threads)).stdout
                        for threads in (1, 2))
            self.assertIn("of simulated time", one)
            self.assertEqual(one.partition("\nnext ")[0], two.partition("\nnext ")[0])

    def test_a_finding_replays_and_has_only_its_faults_as_a_script(self):
        trace = folder_of(self) / "trace.json"
        expect(run(*simulate(NO_TIMEOUT, {}, "--trace", trace)), 1)
        steps = json.loads(trace.read_text())["node"]["simulation"]["script"]["steps"]
        faults = [step for step in steps if step.get("trouble", "waits") != "waits"]
        self.assertEqual(len(faults), 1)
        expect(run("show", trace), 0, "Two nodes lead at once for at least")
        expect(run("replay", trace, "--python", LEASE), 0)

    def test_a_kept_finding_fails_its_gate_until_the_bug_is_mended(self):
        folder = folder_of(self)
        text = LEASE.read_text()
        (folder / "lease.py").write_text(text)
        expect(run("sweep", "--python", "lease.py", *sets(mistake=DIAL_KEEPS_FLAG, max_delay=0),
                   "--add-to-suite", "gate.toml", cwd=folder, calls="40k"), 1)
        expect(run("suite", "gate.toml", cwd=folder), 3)
        (folder / "lease.py").write_text(text.replace('== "dial_keeps_flag"', '== "mended"'))
        expect(run("suite", "gate.toml", cwd=folder), 0)


if __name__ == "__main__":
    unittest.main()
