"""Stops, operations, changes of members and rare events: a mistake shows, and its fix passes."""
import pathlib
import shutil
import tempfile
import unittest

from running import HERE, expect, folder_of, only_with_all, result_of, run, sample, sets

CASES = HERE / "operations"
LEASE, PEERS = ["--python", CASES / "lease.py"], ["--python", CASES / "peers.py"]


def sweep(*words, **settings):
    return run("sweep", *LEASE, *words, *sets(**settings), calls="120k")


def simulate(walks, **settings):
    return run("simulate", *PEERS, "--seed", 1, "--walks", walks, *sets(**settings))


class Lease(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        folder = tempfile.TemporaryDirectory()
        cls.addClassCleanup(folder.cleanup)
        cls.gate = pathlib.Path(folder.name, "gate.toml")
        cls.swept = sweep("--write-suite", cls.gate)

    def test_correct_code_passes_and_its_limits_are_named(self):
        expect(self.swept, 0, "if the store loses the lease, two nodes lead for up to")
        self.assertNotIn("warning", self.swept.stdout)
        for name in "stop_frees_lease", "no_busy_loop", "followers_name_leader", "measured.stop ":
            self.assertIn(name, self.gate.read_text())

    @only_with_all
    def test_it_passes_with_other_seeds_and_with_an_operation(self):
        for seed in range(1, 6):
            expect(sweep("--seed", seed, by="operation" if seed % 2 else "signal"), 0)

    @only_with_all
    def test_a_release_may_leave_the_last_second_of_the_lease(self):
        expect(sweep(shortens="true"), 0)

    def test_each_broken_stop_is_red(self):
        bugs = (("holds_after_stop", "a-stopped-node-keeps-the-lease-for-ever"),
                ("hangs_at_stop", "a-stop-never-ends"),
                ("skips_release", "leaves-the-lease-behind"),
                ("keeps_key", "the-release-at-a-stop-leaves-the-lease-in-the-store"),
                ("leads_after_stop", "a-stopped-node-leads-for-ever"))
        cases = [(by, *one) for one in bugs for by in ("signal", "operation")]
        for by, bug, cause in sample(6, cases):
            with self.subTest(by=by, bug=bug):
                expect(run("sweep", *LEASE, *sets(bug=bug, by=by), calls="40k"), 1, cause)

    @only_with_all
    def test_a_leader_must_notice_that_its_key_is_gone(self):
        expect(run("sweep", *LEASE, *sets(bug="trusts_its_key"), calls="60k"), 1,
               "two nodes lead for ever", "somebody else deletes the lease")

    def test_a_gate_keeps_the_absence_of_each_warning(self):
        for bug, words in sample(4, (("spins", "a busy loop"),
                                     ("flaps", "each leader stays for only about 1 s"),
                                     ("names_old_leader", "a follower now names a wrong leader"),
                                     ("slow_stop", "the gate has stop = "))):
            with self.subTest(bug):
                changed = self.gate.with_name("changed.toml")
                changed.write_text(self.gate.read_text() + f'bug = "{bug}"\n')
                expect(run("suite", changed, "--strict"), 3, words)

    def test_threads_that_outlive_a_stop_are_reported(self):
        for bug in "leaves_thread", "none":
            done = run("simulate", *LEASE, "--property", "recovers", "--seed", 1, "--walks", 5,
                       *sets(by="operation", bug=bug))
            self.assertEqual("threads are left after stop" in done.stdout, bug != "none")


class Harms(unittest.TestCase):
    def test_a_failed_stop_is_quoted(self):
        expect(run("simulate", *LEASE, "--property", "recovers", "--seed", 1, "--walks", 60,
                   *sets(by="operation", bug="stop_fails")), 1,
               "Its stop has failed: OSError: the log is closed")

    def test_a_stop_that_leaves_its_lease_has_no_second_leader(self):
        result = result_of("sweep", *LEASE, *sets(bug="skips_release", by="signal"), calls="40k")
        self.assertEqual([one["harm"] for one in result["findings"]], ["broken rule"])


class Peers(unittest.TestCase):
    @only_with_all
    def test_correct_code_passes_with_all_operations(self):
        gate = folder_of(self) / "gate.toml"
        result = result_of("sweep", *PEERS, "--servers", 3, "--write-suite", gate, calls="300k")
        self.assertEqual(result["findings"], [])
        tally = result["simulations"][0]
        self.assertGreater(tally["faults"]["operations"], 100)
        self.assertNotIn("no run has called", str(tally["remarks"]))
        self.assertGreater(tally["vacancy"]["worst"], 0.3)
        for name in "one_node_elects", "only_members_stand", "stop_ends_threads":
            self.assertIn(name, gate.read_text())

    def test_each_mistake_is_red_within_few_runs(self):
        bugs = (("halves_quorum", "election_safety", "an operator calls remove n3"),
                ("resign_hangs", "an operation never returns", "That is resign"),
                ("forgets_vote", "with a failed write"),
                ("stop_goes_on", "a stopped node leads for ever"),
                ("hourly_reset", "term_monotonic"))
        for bug, *words in sample(2, bugs):
            with self.subTest(bug):
                expect(simulate(500 if bug == "halves_quorum" else 200, bug=bug), 1, *words)

    @only_with_all
    def test_odd_behaviour_is_reported(self):
        expect(simulate(300, bug="stands_removed"), 2, "although it knows that it is no member")
        expect(run("simulate", *PEERS, "--walks", 1, "--full", *sets(bug="never_alone")), 2,
               "a cluster of one node elects nobody")

    def test_correct_code_has_no_finding(self):
        expect(simulate(100), 2, "met no violation")

    @only_with_all
    def test_a_bound_keeps_operations_away(self):
        expect(simulate(100, bug="stop_goes_on", max_operations=0), 2, "met no violation")

    def test_a_finding_replays_until_the_code_is_mended(self):
        trace = folder_of(self) / "trace.json"
        expect(run("simulate", *PEERS, "--seed", 1, "--trace", trace, *sets(bug="resign_hangs")), 1)
        expect(run("show", trace), 0, "an operator calls resign")
        expect(run("replay", trace, *PEERS), 0)


class Go(unittest.TestCase):
    def test_an_unedited_draft_lets_a_leader_step_down(self):
        folder = folder_of(self) / "election"
        shutil.copytree(CASES / "stepdown", folder)
        expect(run("init", "go", folder), 0, "an operator may call StepDown")
        words = "check", "--go", folder, "--max-term", 1
        expect(run(*words), 0, "max_operations 0 leaves out the adapter's operations")
        expect(run("sweep", "--go", folder), 1, "election_safety", "an operator calls resign")
        source = folder / "election.go"
        source.write_text(source.read_text().replace("n.leader && !n.fixed", "false"))
        expect(run(*words, *sets(max_operations=1)), 0, "HOLDS")


if __name__ == "__main__":
    unittest.main()
