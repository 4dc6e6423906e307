"""A sweep tries a power loss and a server's errors by itself, and two conditions at once."""
import shlex
import unittest

from running import HERE, expect, folder_of, python, quirky, result_of, run, sets

SWEEP = ["sweep", "--no-recovery"]
DISK = ["--go", HERE / "faults/disk"]
LEASE = [*python(HERE / "faults/lease.py"),
         *sets(max_delay=0, max_orphans=0, max_crashes=0, lease=2, deadline=2)]


class Disks(unittest.TestCase):
    def test_a_missing_sync_fails_the_sweep_and_the_gate_unless_it_is_accepted(self):
        gate = folder_of(self) / "gate.toml"
        words = [*SWEEP, *DISK,
                 *sets(servers=3, max_term=2, max_preemptions=0, max_write_failures=0)]
        expect(run(*words, "--write-suite", gate), 0, "max_crashes 1, power_loss true")
        expect(run("suite", gate, "--strict"), 0)
        expect(run("suite", gate, CASE="no sync"), 3)
        expect(run(*words, CASE="no sync"), 1, "needs a crash, a power loss",
               "say --set power_loss=false")
        expect(run(*words, *sets(power_loss="false"), CASE="no sync"), 0, "a power loss")

    def test_a_first_start_whose_write_fails_has_had_no_term_before(self):
        expect(run("check", *DISK, "--property", "term_monotonic",
                   *sets(servers=2, max_write_failures=1), CASE="first term"), 0)


class Leases(unittest.TestCase):
    def test_an_error_of_the_server(self):
        expect(run(*SWEEP, *LEASE, *sets(servers=2), BUG="error"), 1,
               "needs an error of the server", "say --set store_errors=false")

    def test_a_signal_and_a_third_server(self):
        result = result_of(*SWEEP, *LEASE, BUG="shutdown")
        texts = [one["text"] for one in result["margins"]]
        self.assertLessEqual({"proved safe with a signal", "proved safe with three servers"},
                             set(texts))
        finding, = result["findings"]
        self.assertEqual((finding["needs"], finding["unsure"]), (["three servers", "a signal"], []))
        expect(run(*shlex.split(finding["command"])[1:], BUG="shutdown"), 1)
        self.assertEqual(result["passes_with"][0]["max_signals"], 0)

    def test_a_gate_samples_all_conditions_at_once(self):
        gate = folder_of(self) / "gate.toml"
        expect(run(*SWEEP, *LEASE, "--write-suite", gate), 0, "3 of 3 pairs")
        expect(run("suite", gate, "--strict"), 0)
        expect(run("suite", gate, BUG="shutdown"), 3, "violated: single_leader")


class Peers(unittest.TestCase):
    def test_a_signal_and_a_preemption(self):
        expect(run(*SWEEP, *quirky("forgets_in_trouble"),
                   *sets(servers=3, max_term=1, max_crashes=0)), 1, "needs a preemption, a signal")


if __name__ == "__main__":
    unittest.main()
