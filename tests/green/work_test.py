"""A node that does the leader's work counts as a leader, and a leader has to do that work."""
import shutil
import unittest

from running import HERE, ROOT, expect, folder_of, run, sets

WORK = HERE / "work"
TWO_LEADERS = "VIOLATED: single_leader"


def check(*target, **settings):
    return run("check", *target, "--threads", 1, *sets(servers=2, max_delay=0, **settings))


def simulate(*target, **settings):
    return run("simulate", *target, "--threads", 1, "--seed", 1, "--walks", 5,
               "--property", "single_leader", *sets(max_delay=0, **settings))


def change(path, old, new):
    text = path.read_text()
    assert old in text, f"no '{old}' in {path}"
    path.write_text(text.replace(old, new))


class Jobs:
    """Each language has the same program, which takes a lock for each job."""

    def test_a_job_that_takes_no_time_overlaps_with_none(self):
        expect(check(*self.target), 0, "HOLDS", "handover")

    def test_a_job_without_the_lock_is_a_second_leader(self):
        expect(check(*self.target, mistake="ignores"), 1, TWO_LEADERS, "enters", ".bill()")

    def test_a_job_that_outlasts_its_lock_is_a_second_leader(self):
        expect(check(*self.target, mistake="long"), 1, TWO_LEADERS)
        expect(simulate(*self.target, mistake="long"), 1, TWO_LEADERS)

    def recovery(self, **settings):
        return run("simulate", *self.idle, "--threads", 1, "--seed", 1, "--walks", 100,
                   "--property", "recovers", *sets(**settings))

    def test_a_leader_must_do_what_calm_leaders_do(self):
        for shape, fact in (("repeats", "no longer enters its work"),
                            ("stays", "has not begun"), ("once", "has not begun")):
            with self.subTest(shape):
                expect(self.recovery(shape=shape), 0, "SAMPLED")
                expect(self.recovery(shape=shape, mistake="true"), 1,
                       "the leader stays idle", fact)


class Python(Jobs, unittest.TestCase):
    target = ["--python", WORK / "jobs.py"]
    idle = ["--python", WORK / "idle.py"]

    def test_a_leader_must_neither_hang_in_its_work_nor_leave_it(self):
        expect(self.recovery(hangs="true", max_crashes=0), 1, "it is stuck in its work")
        expect(self.recovery(shape="stays", leaves="true"), 1, "it has left its work")

    def test_an_operation_may_pause_the_work(self):
        expect(self.recovery(may_rest="true"), 0, "SAMPLED")

    def test_a_name_that_is_no_function_of_the_code_is_refused(self):
        expect(check(*self.target, mistake="name"), 65, "sim.Node has len in work")

    def test_with_a_term_only_an_entry_is_judged(self):
        words = "check", "--python", WORK / "terms.py", "--property", "no_panic"
        expect(run(*words), 0, "HOLDS")
        expect(run(*words, *sets(unguarded="true")), 1, "a node that does not lead enters job()")

    def test_recovery_waits_for_a_rare_job(self):
        def recovery(seed=1, walks=30, **settings):
            return run("simulate", "--python", WORK / "rare_job.py", "--threads", 1, "--seed", seed,
                       "--walks", walks, "--property", "recovers", *sets(**settings))

        expect(recovery(), 0, "SAMPLED")
        for seed in 1, 2, 3:
            expect(recovery(seed, walks=6, gives_up="true"), 1, "no leader comes")
        expect(recovery(hours=24), 2, "which lasts over an hour")

    def test_a_draft_runs_the_work_and_sees_a_standby_do_it(self):
        folder = shutil.copytree(WORK / "python", folder_of(self) / "billing")
        expect(run("init", "python", folder), 0, "leads")
        adapter = folder / "scrutineer_adapter.py"
        self.assertIn("work=[invoices.send]", adapter.read_text())
        expect(simulate("--python", adapter), 2, "no violation")
        change(folder / "billing.py", "elector.is_leader:  # The guard.", "elector:")
        expect(simulate("--python", adapter), 1, TWO_LEADERS, "enters send()")


class Go(Jobs, unittest.TestCase):
    target = ["--go", WORK / "go"]
    idle = ["--go", WORK / "idle"]

    def test_a_failed_stop_is_quoted(self):
        expect(self.recovery(stop_fails="true"), 1, "Its stop has failed: context canceled")

    def test_a_name_that_is_no_function_of_the_code_is_refused(self):
        folder = shutil.copytree(WORK / "go", folder_of(self) / "billing")
        change(folder / "scrutineer.go", "{(*worker).bill}", "{w.length}")
        expect(check("--go", folder), 65, "Work has w.length; accepted:")

    def test_a_draft_names_the_work_and_sees_a_standby_do_it(self):
        folder = shutil.copytree(WORK / "service", folder_of(self) / "billing")
        shutil.copytree(ROOT / "tests/go/unknown_client/resp", folder / "resp")
        change(folder / "resp/go.mod", "/resp", "/radix")  # The drafter knows clients by name.
        expect(run("init", "go", folder), 0, "leads")
        self.assertIn("Work: []any{send}", (folder / "scrutineer.go").read_text())
        expect(simulate("--go", folder), 2, "no violation")
        change(folder / "main.go", "e.IsLeader() { // The guard.", "e != nil {")
        expect(simulate("--go", folder), 1, TWO_LEADERS, "enters send()")

    def test_a_role_that_begins_and_ends_within_one_step_counts(self):
        folder = shutil.copytree(ROOT / "tests/go/unknown_client", folder_of(self) / "lease")
        change(folder / "scrutineer.go", "return sim.Node", """leads := false
            go func() {
                for range time.Tick(time.Second) {
                    leads = trust() == 3
                    leads = false
                }
            }()
            return sim.Node""")
        change(folder / "scrutineer.go", "time.Now().Before", "leads || time.Now().Before")
        expect(simulate("--go", folder), 2, "no violation")
        expect(simulate("--go", folder, trust=3), 1, TWO_LEADERS)


if __name__ == "__main__":
    unittest.main()
