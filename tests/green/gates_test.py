"""A gate is no weaker than it looks."""
import unittest

from running import HERE, expect, folder_of, python, run, sets

LEASE = python(HERE / "gates/long_lease.py")
UNRENEWED = "no holder was ever seen to renew the lease"


class Gates(unittest.TestCase):
    def setUp(self):
        self.gate = folder_of(self) / "gate.toml"

    def test_an_incomplete_sweep_writes_no_gate(self):
        # This budget is enough to prove one term, but not two.
        done = run("sweep", "raft", "--servers", 4, *sets(max_entries=2),
                   "--write-suite", self.gate, calls="10k")
        self.assertFalse(self.gate.exists())
        expect(done, 2, "proved with servers 4, max_term 1", "would make a weak gate")

    def test_a_sweep_raises_the_memory(self):
        bounds = sets(max_delay=0, max_crashes=0, max_orphans=0, servers=2)
        done = run("sweep", *LEASE, *bounds, "--prove", "--write-suite", self.gate, calls="100k")
        expect(done, 0, "the program needs memory 6", "servers 2, memory 6s")
        self.assertIn('memory = "6s"', self.gate.read_text())
        self.assertNotIn(UNRENEWED, done.stdout)

    def test_a_lease_that_is_never_renewed_gets_a_remark(self):
        check = ["check", *LEASE, *sets(max_delay=0, memory=6)]
        expect(run(*check, *sets(wait=6)), 0, UNRENEWED)
        self.assertNotIn("renew", run(*check, *sets(wait=2)).stdout.split("remarks")[-1])


if __name__ == "__main__":
    unittest.main()
