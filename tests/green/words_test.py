"""Reports speak of the user's code in plain words, and keep routine remarks for --full."""
import json
import re
import unittest

from projects import INCIDENT, ProjectCase
from running import HERE, expect, sets


class Words(ProjectCase):
    def test_a_lease_has_events_and_seconds_but_its_trace_keeps_the_typed_names(self):
        done = self.scrutineer("check", *self.take(INCIDENT / "lease-without-token"),
                               "--property", "fencing", "--trace", "t.json", *sets(max_delay=2))
        expect(done, 1, "begins to run: not leading", "time passes to 1 s", "leader_ttl 3 s")
        self.assertNotRegex(done.stdout, r"Tick|\bpeer\b|\bwake\b|_ttl \d+(,|\n)")
        self.assertIn("begin(n1)", json.dumps(json.loads((self.root / "t.json").read_text())))

    def test_a_vote_that_is_erased_in_its_step_is_not_called_a_denial(self):
        done = self.scrutineer("check", "--go", HERE / "reports" / "vote-erased",
                               "--property", "election_safety")
        expect(done, 1, "but erased it in the same step", "n.kept.Vote = -1 // a bug")
        self.assertNotRegex(done.stdout, "without voting|valid vote")

    def write_gate(self):
        expect(self.scrutineer("sweep", *self.take(INCIDENT / "correct"), "--servers", 3,
                               "--max-term", 2, "--write-suite", "gate.toml", "--junit", "j.xml",
                               calls="60k"), 0)
        names = re.findall('^name = "(.*)"', (self.root / "gate.toml").read_text(), re.M)
        return [one for one in names if "simulated" not in one]

    def test_a_gate_has_short_names_and_keeps_routine_remarks_for_full(self):
        names = self.write_gate()
        self.assertNotRegex(" ".join(names), r"=0|max_delays")
        gate = "suite", "gate.toml", "--only", names[0]
        done = self.scrutineer(*gate)
        expect(done, 0, "--full also shows the routine remarks on")
        self.assertNotIn("withholds inputs", done.stdout)
        expect(self.scrutineer(*gate, "--full"), 0, "max_term 2 withholds inputs")

    def test_a_run_keeps_the_long_name_that_a_released_gate_has(self):
        short = self.write_gate()[0]
        name = re.search('testsuite name="([^"]*max_delays=[^"]*)"',
                         (self.root / "j.xml").read_text())[1]
        gate = self.root / "gate.toml"
        gate.write_text(gate.read_text().replace(f'"{short}"', f'"{name}"'))
        names = self.write_gate()
        self.assertEqual((name in names, short in names), (True, False))


if __name__ == "__main__":
    unittest.main()
