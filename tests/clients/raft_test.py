"""hashicorp/raft: the example, usual mistakes, refusals, and a comparison with the real library."""
import subprocess
import unittest

from client_project import Project
from running import ROOT, RUNS_ALL, expect, folder_of, only_with_all, run, sample, sets

PROJECT = Project("raft", example="kv")
ONE, TWO = "github.com/hashicorp/raft-boltdb", "github.com/hashicorp/raft-boltdb/v2"
OTHERS = {"v1.3.0": (ONE, "v0.0.0-20220329195025-15018e9b97e0"), "v1.3.11": (TWO, "v2.2.2"),
          "v1.4.0": (TWO, "v2.2.2"), "v1.5.0": (TWO, "v2.2.2"), "v1.6.1": (TWO, "v2.3.0"),
          "v1.7.0": (TWO, "v2.3.0"), "v1.8.0": (TWO, "v2.3.0")}
SAFETY = [word for name in ("no_panic", "term_monotonic", "log_matching", "state_machine_safety")
          for word in ("--property", name)]


def simulate(walks, *words, **settings):
    return run("simulate", "--go", PROJECT.folder, "--seed", 1, "--walks", walks, *words,
               *sets(**settings))


def line_of(name, text):
    lines = (PROJECT.folder / name).read_text().splitlines()
    [number] = [number for number, line in enumerate(lines, 1) if text in line]
    return f"{name}:{number}"


def lines_of(*command, cwd=None):
    return subprocess.check_output(command, cwd=cwd, text=True, stderr=subprocess.DEVNULL,
                                   timeout=600).splitlines()


def use_version(version):
    module, its_version = OTHERS[version]
    for file in PROJECT.folder.glob("*.go"):
        file.write_text(file.read_text().replace(TWO, module))
    (PROJECT.folder / "go.mod").write_text(
        f"module cases\n\ngo 1.20\n\nrequire (\ngithub.com/hashicorp/raft {version}\n"
        f"{module} {its_version}\n)\n")
    PROJECT.go("list", "-mod=mod", "-deps", ".")


class Example(unittest.TestCase):
    def setUp(self):
        PROJECT.take(PROJECT.example)

    def test_only_a_barrier_makes_reads_fresh(self):
        PROJECT.go("vet", ".")
        for reads in sample(2, ["verify", "state"]):
            expect(simulate(200, "--property", "linearizable", reads=reads), 1,
                   "still read the empty register", "the write is not lost", "needs no pause",
                   line_of("table.go", "return t.values[key]"))
        expect(simulate(60, reads="barrier"), 2, "met no violation", "reads succeeded",
               "no run meets issue 695")

    @only_with_all
    def test_a_stop_joins_the_operations_of_the_library(self):
        adapter = PROJECT.folder / "scrutineer.go"
        adapter.write_text(adapter.read_text().replace("sim.RaftView,", """sim.RaftView,
            Operations: map[string]any{"stop": func() { s.raft.Shutdown().Error() }},"""))
        expect(simulate(60, reads="barrier"), 2, "met no violation")
        expect(simulate(60, "--holds", "a.members == nil or #a.members ~= 2", reads="barrier"), 1,
               "remove")

    @only_with_all
    def test_a_worker_must_start_at_each_election(self):
        adapter = PROJECT.folder / "scrutineer.go"
        text = adapter.read_text().replace('"log"', '"log"; "time"; "github.com/hashicorp/raft"')
        text = text.replace("return sim.Node{", "go s.follow(); return sim.Node{Work: []any{bill},")
        text += """
            func bill() {}

            func (s *Service) follow() {
                for leads := range s.raft.LeaderCh() {
                    for ; leads && s.raft.State() == raft.Leader; time.Sleep(time.Second) {
                        bill()
                    }
                    // The worker has ended.
                }
            }"""
        adapter.write_text(text)
        expect(simulate(60, "--property", "recovers", reads="barrier"), 0, "SAMPLED")
        adapter.write_text(text.replace("// The worker has ended.", "return"))
        expect(simulate(60, "--property", "recovers", reads="barrier"), 1, "the leader stays idle")

    @only_with_all
    def test_a_stale_read_loses_no_write(self):
        for reads in "state", "verify", "barrier":
            done = simulate(200, "--property", "no_lost_write", reads=reads)
            expect(done, 2, "met no violation")
            self.assertNotIn("undecided", done.stdout)

    @only_with_all
    def test_the_gate_of_the_barrier_fails_for_other_reads(self):
        gate = folder_of(self) / "gate.toml"
        expect(run("sweep", "--go", PROJECT.folder, *sets(reads="barrier"), "--write-suite", gate,
                   "--time-limit", "120s"), 0)
        expect(run("suite", gate), 0)
        text = gate.read_text()
        for reads in "state", "verify":
            gate.write_text(text.replace('"barrier"', f'"{reads}"'))
            expect(run("suite", gate), 3, "linearizable")

    @only_with_all
    def test_a_setting_brings_back_the_race_of_the_library(self):
        expect(simulate(300, "--property", "log_matching", reads="barrier", heartbeat_race="true"),
               1, "VIOLATED: log_matching")

    @only_with_all
    def test_other_versions_have_the_same_stale_read(self):
        for version in OTHERS:
            with self.subTest(version):
                PROJECT.take(PROJECT.example)
                use_version(version)
                expect(simulate(100, "--property", "linearizable"), 1, "still read")


class Library(unittest.TestCase):
    DECOY = """package %s

type Status struct {
\tTerm     int
\tVotedFor string
\tIsLeader bool
}

func NewStatus() *Status { return &Status{} }

func (s *Status) Run() {
\tfor !s.IsLeader {
\t\ts.Term++
\t}
}
"""

    def test_a_package_without_main_gets_a_draft(self):
        PROJECT.take(PROJECT.example)
        for package in "store", "status":
            (PROJECT.folder / package).mkdir()
            (PROJECT.folder / package / "status.go").write_text(self.DECOY % package)
        for file in PROJECT.folder.glob("*.go"):
            if file.name in ("service.go", "table.go"):
                text = file.read_text().replace("package main", "package store")
                (PROJECT.folder / "store" / file.name).write_text(text)
            file.unlink()
        expect(run("init", "go", PROJECT.folder), 0, "store.Service", "a service on hashicorp/raft",
               "leads after")
        self.assertIn("sim.RaftView", (PROJECT.folder / "store/scrutineer.go").read_text())


class Mistakes(unittest.TestCase):
    @only_with_all
    def test_a_blocked_channel_of_notices_hangs_its_node(self):
        PROJECT.take(PROJECT.cases / "notify-blocks")
        expect(simulate(200, "--property", "recovers"), 1, "VIOLATED: no recovery",
               line_of("main.go", "r.Barrier(0)") + " waits for", "inside raft",
               line_of("main.go", "warming = true") + ": step")
        if RUNS_ALL:
            expect(simulate(300, "--property", "recovers", room=8), 0, "met no violation")

    @only_with_all
    def test_a_run_takes_a_snapshot_by_itself(self):
        PROJECT.take(PROJECT.cases / "restore")
        words = "--servers", 1, "--property", "linearizable"
        expect(simulate(300, *words), 1, "VIOLATED: linearizable")
        self.assertIn("met no violation", simulate(300, *words, fixed="true").stdout)

    def test_a_draft_finds_a_wrong_bootstrap(self):
        PROJECT.take(PROJECT.cases / "wrong-bootstrap")
        expect(PROJECT.draft(), 0, "a service on hashicorp/raft")
        done = simulate(20)
        expect(done, 1, "The nodes have formed two clusters",
               line_of("main.go", "r.BootstrapCluster(self)"))
        self.assertNotIn("findings", done.stdout)  # It breaks several properties, with one cause.

    @only_with_all
    def test_an_init_function_without_its_arguments_gets_advice(self):
        PROJECT.take(PROJECT.cases / "wrong-bootstrap")
        adapter = PROJECT.folder / "scrutineer.go"
        adapter.write_text(adapter.read_text().replace("sim.BeforeInit(", "_ = ("))
        expect(simulate(4), 2, "panics at its first start", "--raft-addr is missing",
               "sim.BeforeInit")

    @only_with_all
    def test_a_founder_alone_is_not_blamed_for_the_others(self):
        PROJECT.take(PROJECT.cases / "wrong-bootstrap")
        main = PROJECT.folder / "main.go"
        main.write_text(main.read_text().replace(
            "r.BootstrapCluster(self)", 'if *join == "" { r.BootstrapCluster(self) }'))
        expect(simulate(60), 2, "met no violation", "a lost leader is replaced")


class Shapes(unittest.TestCase):
    def setUp(self):
        PROJECT.take(PROJECT.cases / "shapes")

    def test_usual_shapes_have_no_finding(self):
        for shape in sample(3, ["joins", "reordered", "plain", "own_layer", "hands_over"]):
            with self.subTest(shape):
                expect(simulate(100 if RUNS_ALL else 16, shape=shape), 2, "met no violation")

    @only_with_all
    def test_snapshots_are_taken_and_installed(self):
        expect(simulate(200, "--holds", "not a.installed", shape="snapshots"), 1)
        for shape in "snapshots", "late":
            expect(simulate(100, *SAFETY, shape=shape), 2, "met no violation")

    @only_with_all
    def test_a_panic_of_an_own_store_is_a_finding(self):
        expect(simulate(40, "--property", "no_panic", shape="fragile_store"), 1,
               line_of("main.go", "no such entry"))

    @only_with_all
    def test_a_leader_can_hand_over(self):
        expect(simulate(16, "--holds", "not a.handed_over", shape="hands_over"), 1)

    @only_with_all
    def test_the_view_survives_a_shutdown(self):
        expect(simulate(40, "--property", "log_matching", shape="closes"), 2, "met no violation")

    @only_with_all
    def test_only_a_simulation_runs_a_stream_layer(self):
        expect(run("check", "--go", PROJECT.folder, *sets(shape="own_layer")), 65,
               "only a simulation")

    def test_a_node_that_never_joins_gets_a_warning(self):
        expect(simulate(4, shape="stays_out"), 2, "the cluster stays without n3")

    @only_with_all
    def test_a_store_that_forgets_is_not_green(self):
        expect(simulate(100, "--property", "term_monotonic", shape="in_memory"), 1)
        expect(simulate(100, "--property", "term_monotonic", shape="no_sync", power_loss="true"), 1)

    def test_what_cannot_be_imitated_is_refused(self):
        for shape, text in (("twice", "calls raft.NewRaft twice"),
                            ("one_file_twice", "raft.db is open already")):
            expect(simulate(4, shape=shape), 65, text)
        if RUNS_ALL:
            expect(simulate(40, shape="late_own_store"), 2, "cannot read a main.ownStore")


class RealLibraries(unittest.TestCase):
    def test_the_patched_ones_print_the_same(self):
        for version in [None, *OTHERS] if RUNS_ALL else [None]:
            with self.subTest(version):
                PROJECT.take(PROJECT.cases / "compared")
                if version:
                    use_version(version)
                real = folder_of(self) / "real"
                PROJECT.go("build", "-o", real, ".")
                patched = lines_of(ROOT / "tests/go/rewriter.sh", "program", PROJECT.folder)[0]
                expected = lines_of(real, cwd=real.parent)
                self.assertGreater(len(expected), 2400)
                self.assertEqual(lines_of(patched), expected)


if __name__ == "__main__":
    unittest.main()
