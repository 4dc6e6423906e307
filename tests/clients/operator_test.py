"""An operator on controller-runtime, from its unedited draft."""
import re
import unittest

from client_project import Project
from running import expect, only_with_all, run, sets

PROJECT = Project("operator")
FOLDER = PROJECT.folder
START = "\tcheck(manager.Start("
# This runnable needs the election. It takes the given seconds to notice its end.
RUNNABLE = "\tcheck(manager.Add(runner(%d)))\n" + START
RUNNER = """type runner time.Duration

func (r runner) Start(ctx context.Context) error {
\t<-ctx.Done()
\ttime.Sleep(time.Duration(r) * time.Second)
\treturn nil
}

func main() {"""

BLIND_PATCH = """Patch(ctx, invoice, client.RawPatch("application/merge-patch+json",
\t\t[]byte(`{"status": {"by": "`+host+`"}}`)))"""


def edit(name, old, new):
    text = (FOLDER / name).read_text()
    assert old in text, text
    (FOLDER / name).write_text(text.replace(old, new))


def add_flag(flag):
    edit("scrutineer.go", '"--leader-elect"}', f'"--leader-elect", "{flag}"}}')


def sweep(*words):
    return run("sweep", "--go", FOLDER, *words, calls="600k")


def simulate(runs, **settings):
    return run("simulate", "--go", FOLDER, "--seed", 1, "--walks", runs, *sets(**settings))


class Operator(unittest.TestCase):
    def setUp(self):
        PROJECT.take(PROJECT.example)
        expect(run("init", "go", FOLDER), 0, "leads after", "on with --leader-elect")

    def test_a_deadline_near_the_lease_is_red(self):
        bounds = {"max_pause": 0, "max_drift": 0, "max_delay": 0}
        expect(simulate(30, **bounds), 2, "met no violation")
        add_flag("--renew-deadline=14500ms")
        expect(simulate(200, **bounds), 1, "single_leader")

    def test_the_draft_passes_its_gate_until_the_deadline_grows(self):
        gate = FOLDER / "suite.toml"
        done = sweep("--write-suite", gate)
        expect(done, 0, "PASSED (sampled)", "slow calls: survives 3 s", "survives_lost_call")
        self.assertNotIn("warning", done.stdout)
        add_flag("--renew-deadline=14500ms")
        expect(run("suite", gate), 3, "single_leader")

    @only_with_all
    def test_a_write_that_arrives_after_its_leader_has_stopped_is_an_overlap(self):
        bounds = {"max_failures": 0, "max_pause": 0, "max_drift": 0, "max_delay": "2s"}
        add_flag("--release")
        expect(sweep(*sets(**bounds)), 0)  # The version in an update protects it.
        edit("main.go", "Update(ctx, invoice)", BLIND_PATCH)
        edit("main.go", "func main() {", "var host, _ = os.Hostname()\n\nfunc main() {")
        expect(sweep(*sets(**bounds)), 1, "the store accepts PATCH invoices/january/status",
               "has already begun its work")

    @only_with_all
    def test_a_release_must_wait_for_the_runnables(self):
        bounds = {"max_failures": 0, "max_pause": 0, "max_drift": 0, "max_delay": 0}
        add_flag("--release")
        edit("main.go", "func main() {", RUNNER)
        edit("main.go", START, RUNNABLE % 20)
        edit("main.go", "\t\tos.Exit(1)", "\t\ttime.Sleep(9 * time.Second)\n\t\tos.Exit(1)")
        expect(simulate(200, **bounds), 2, "met no violation")
        edit("main.go", "runner(20)", "runner(45)")
        expect(simulate(200, **bounds), 1, "VIOLATED: single_leader")

    @only_with_all
    def test_an_operator_without_objects_is_told_so(self):
        edit("scrutineer.go", '"config/samples/invoice.yaml",', "")
        expect(sweep(), 0, "no reconcile ever ran")

    @only_with_all
    def test_an_operator_without_its_definition_is_not_judged(self):
        edit("scrutineer.go", '"config/samples/invoice.yaml",', "")
        edit("scrutineer.go", '"config/crd/bases/invoices.yaml",', "")
        expect(sweep(), 2, "even without faults, each node exits")

    @only_with_all
    def test_a_controller_on_every_replica_is_reported(self):
        edit("main.go", "\t\tRenewDeadline:",
             "Controller: config.Controller{NeedLeaderElection: new(bool)},\nRenewDeadline:")
        edit("main.go", "import (", 'import (\n"sigs.k8s.io/controller-runtime/pkg/config"')
        expect(sweep(), 0, "a node that has never led writes: PUT invoices/january/status")

    @only_with_all
    def test_long_times_have_their_margin(self):
        edit("main.go", "\t\tRenewDeadline:",
             "LeaseDuration: new(137 * time.Second), RetryPeriod: new(26 * time.Second),\n"
             "RenewDeadline:")
        add_flag("--renew-deadline=107s")
        expect(sweep(), 0, "PASSED (sampled)")

    @only_with_all
    def test_a_manager_without_an_election_is_refused(self):
        edit("scrutineer.go", ', "--leader-elect"}', "}")
        expect(sweep(), 2, "the manager runs without an election")

    @only_with_all
    def test_an_operator_that_keeps_exiting_is_not_judged(self):
        edit("main.go", START, "\ttime.AfterFunc(time.Second/5, func() { os.Exit(1) })\n" + START)
        expect(run("init", "go", FOLDER), 2, "even without faults, each node exits")
        expect(sweep(), 2, "even without faults, each node exits")

    @only_with_all
    def test_a_call_to_a_pod_fails(self):
        edit("main.go", "\tinvoice := newInvoice()\n", """\tinvoice := newInvoice()
\tif _, err := http.Get("http://billing.default.svc/health"); err == nil {
\t\tpanic("a Pod has answered")
\t}
""")
        expect(sweep(), 0, "PASSED (sampled)")

    @only_with_all
    def test_a_wrong_file_is_named(self):
        sample = "config/samples/invoice.yaml"
        edit(sample, "kind: Invoice", "kind: Invoyce")
        expect(sweep(), 65, sample, "no kind 'Invoyce'")
        edit(sample, "  cents", "  [cents")
        expect(sweep(), 65, sample, "line")
        (FOLDER / sample).unlink()
        expect(sweep(), 65, sample, "no such file")

    @only_with_all
    def test_the_draft_follows_the_deployment(self):
        (FOLDER / "manager.yaml").write_text("""
        args:
        - run
        - --leader-elect
        env:
        - name: WATCHED
          valueFrom:
            fieldRef:
              fieldPath: metadata.namespace
        """)
        edit("main.go", "\tflag.Parse()\n", """
\tif os.Args[1] == "run" && os.Getenv("WATCHED") != "" {
\t\tcheck(flag.CommandLine.Parse(os.Args[2:]))
\t}
""")
        definition = FOLDER / "config/crd/bases/invoices.yaml"
        wider = re.sub("(?m)^ *", r"\g<0>\g<0>", definition.read_text()).replace("- ", "-   ")
        definition.write_text(wider, encoding="utf-8-sig", newline="\r\n")
        expect(PROJECT.draft(), 0, "leads after")
        self.assertIn("samples/invoice.yaml", (FOLDER / "scrutineer.go").read_text())


class Informers(unittest.TestCase):
    @only_with_all
    def test_they_run_beside_the_elector_of_client_go(self):
        PROJECT.take(PROJECT.cases / "informers")
        expect(sweep(), 0, "PASSED (sampled)", "(100 %)")


if __name__ == "__main__":
    unittest.main()
