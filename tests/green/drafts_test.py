"""`init go` drafts adapters that run as they are, and a draft that cannot run is not green."""
import json
import os
import re
import shutil
import subprocess
import unittest

from running import HERE, RUNS_ALL, expect, folder_of, run, sets

SOURCES = HERE / "drafts" / "testdata"
VOTES_TWICE = ("ballot.go", "if term > b.term {", "if term >= b.term {")
STILL = "no node ever sends or waits for a timer"

# Each election, with parts of its draft.
SHAPES = {
    "interfaces": ["go theNode.Run(context.Background()) // guess (start):", "made.(*node)",
                   "sim.CallContext(ctx,", "h.Load(disk)", "int(theNode.vote) - 1"],
    "entries": ["simTransport{inbox}.Send", "sim.Send(", "in.node.Step(request)"],
}
PROGRAMS = {
    "globals": ['"--listen", sim.Address(h.Me)', '("the entries of peers")', "isLeader.Load()}"],
    "listed": ["sim.SetAddresses(", "sim.TCPAddress(h.Me).Port), // port"],
}
# Each candidate in the package locks, with parts of its draft.
LOCKS = {
    "Mutex": ["node.TryLock(ctx); ok && err == nil", "node.Extend(ctx)"],
    "locks.Candidate": ["node.Campaign(ctx)", "case <-lease:", "Name: "],
    "RunElection": ["OnStoppedLeading: func() { leads = false }", "leads && work.Err() == nil"],
    "Writer.Run": ["err = ErrNotFound", '"leader", seen, string(text), 0)'],
    "NewRow": ["sim.Replace((*Row).tryAcquire", "return DefaultTTL", "range node.Changes()"],
}


class Drafts(unittest.TestCase):
    def package(self, shape):
        self.folder = folder_of(self) / "election"
        self.folder.mkdir()
        (self.folder / "go.mod").write_text("module example.test/election\n\ngo 1.19\n")
        for name in "ballot.go", f"{shape}.go":
            (self.folder / name).write_text((SOURCES / name).read_text())

    def project(self, name):
        self.folder = shutil.copytree(SOURCES / name, folder_of(self) / "election")
        (self.folder / "go.mod").write_text("module example.test/election\n\ngo 1.19\n")

    def elects(self, *words):
        """Drafts and tries an adapter, and returns the text that the trial has confirmed."""
        self.init = run("init", "go", self.folder, *words)
        expect(self.init, 0)
        self.assertRegex(self.init.stdout, r"without faults, n\d leads")
        return next(self.folder.rglob("scrutineer.go")).read_text()

    def draft(self, *words):
        self.init = run("init", "go", self.folder, "--dry-run", *words)
        expect(self.init, 0, "wrote")
        self.assertEqual(self.tool("gofmt", "-l", "scrutineer.go"), "")
        return (self.folder / "scrutineer.go").read_text()

    def tool(self, *words, **variables):
        done = subprocess.run(words, cwd=self.folder, text=True, capture_output=True, check=False,
                              env={**os.environ, "GOPROXY": "off", "CGO_ENABLED": "0", **variables})
        self.assertEqual(done.returncode, 0, done.stderr)
        return done.stdout

    def change(self, name, old, new):
        text = (self.folder / name).read_text()
        self.assertIn(old, text)
        (self.folder / name).write_text(text.replace(old, new))

    def check(self, *words, terms=1):
        return run("check", "--go", self.folder, "--max-term", terms, "--threads", 1, *words)

    def files(self):
        return {one: one.read_bytes() for one in self.folder.parent.rglob("*") if one.is_file()}

    def test_each_shape_holds_as_drafted_and_fails_with_a_bug(self):
        for shape, parts in SHAPES.items():
            with self.subTest(shape):
                self.package(shape)
                text = self.draft()
                for part in parts:
                    self.assertIn(part, text)
                self.assertNotIn("FillIn", text)
                expect(self.check("--property", "election_safety"), 0, "HOLDS")
                self.change(*VOTES_TWICE)
                expect(self.check("--property", "election_safety"), 1, "VIOLATED: election_safety")

    def test_a_transport_has_its_optional_methods(self):
        self.project("optional")
        self.draft()
        expect(self.check(), 1, "VIOLATED: no_panic", "nil map")

    def test_init_goes_on_to_a_package_that_has_the_election_and_its_parts(self):
        self.project("layered")
        expect(run("init", "go", self.folder, "--dry-run"), 0, "voting.Voter", "skipped:",
               f" {self.folder}/raft/raft.go:4")
        text = (self.folder / "voting/memory/scrutineer.go").read_text()
        for part in "disk := New()", "voting.System", "node.IsLeader.Get()":
            self.assertIn(part, text)
        self.assertNotIn("FillIn", text)

    def test_a_fault_of_the_module_is_told_once(self):
        self.project("layered")
        (self.folder / "vendor").mkdir()
        self.change("go.mod", "go 1.19", "go 1.19\nrequire a.test/library v1.0.0")
        done = run("init", "go", self.folder)
        expect(done, 65, "go mod vendor")
        self.assertEqual(done.stdout.count("inconsistent vendoring"), 1, done.stdout)

    def test_a_part_comes_from_a_package_that_the_election_does_not_import(self):
        self.project("layered")
        self.change("voting/voting.go", "type Vote struct", "type Vote = struct")
        self.change("voting/memory/memory.go", 'import "example.test/election/voting"', "")
        self.change("voting/memory/memory.go", "voting.Vote", "struct{ Term, For int }")
        self.folder /= "voting"
        self.assertIn("disk := memory.New()", self.draft())

    def test_the_clock_of_a_library_is_rewritten(self):
        self.package("interfaces")
        library = self.folder.parent / "clocks"
        library.mkdir()
        (library / "go.mod").write_text("module a.test/go-clocks\n")
        (library / "clocks.go").write_text('package clocks\nimport "time"\nvar Tick = time.Tick\n')
        self.change("go.mod", "go 1.19", "go 1.19\nrequire a.test/go-clocks v0.0.0\n"
                    "replace a.test/go-clocks => ../clocks")
        self.change("interfaces.go", '"time"', '"time"; "a.test/go-clocks"')
        self.change("interfaces.go", "time.Tick(", "clocks.Tick(")
        self.elects()

    def test_work_that_needs_other_systems_is_replaced(self):
        self.project("busy")
        text = self.elects()
        for part in "Replace(moveAddress", "{ <-ctx.Done() })":
            self.assertIn(part, text)
        for part in "announce", "Tick:":
            self.assertNotIn(part, text)

    def test_a_short_wait_does_not_shorten_the_tick_of_a_long_lease(self):
        self.project("busy")
        self.change("busy.go", "e.announce(ok)", "e.announce(ok); time.Sleep(time.Second / 10)")
        self.assertRegex(self.draft(), r"Tick: 100 \* time.Millisecond}\)\n")
        (self.folder / "scrutineer.go").unlink()
        self.change("busy.go", "3*time.Second", "time.Minute")
        self.assertRegex(self.elects(), r"StoreOptions{}\) .* a proof needs a Tick of 100ms")

    def test_the_parts_of_a_node_are_not_the_node(self):
        self.project("roles")
        text = self.draft()
        for part in "NewNode(", '"term": node.now.viewID':
            self.assertIn(part, text)

    def test_a_program_without_a_node_has_gaps_in_its_view(self):
        self.project("nameless")
        text = self.draft()
        for part in "go main()", '"role": sim.Role(sim.FillIn', '"term": sim.FillIn':
            self.assertIn(part, text)

    def test_the_trial_quotes_what_a_node_logs_before_it_exits(self):
        self.project("globals")
        self.change("main.go", 'Cut(peer, "=")', 'Cut(peer, ">")')
        self.change("main.go", '"flag"', '"flag"; "log"; "os"')
        self.change("main.go", "flag.Parse()", 'flag.Parse(); log.Print("no licence"); os.Exit(0)')
        expect(run("init", "go", self.folder), 2, "ends in its first start", "logs: no licence")

    def test_a_program_without_a_struct_gets_its_flags(self):
        for name, parts in PROGRAMS.items():
            with self.subTest(name):
                self.project(name)
                text = self.draft()
                for part in parts:
                    self.assertIn(part, text)

    def test_a_service_gives_its_settings_and_its_signal(self):
        self.project("service")
        text = self.elects()
        expect(self.init, 0, "leader.Elector", "internal/leader/scrutineer.go")
        for part in ('"jobs",', "WithTTL(1500*time.Millisecond)", "Tick: 500 * time.Millisecond",
                     "node.IsLeader()", 'panic("the code calls Panicf")'):
            self.assertIn(part, text)
        for part in "FillIn", "this starts the node":
            self.assertNotIn(part, text)
        check = ["check", "--go", self.folder / "internal/leader", "--servers", 2, "--threads", 1]
        expect(run(*check, *sets(max_delay=0, memory="2s")), 0, "HOLDS")
        expect(run(*check, *sets(max_delay=0, memory="2s", max_signals=1)), 1,
               "VIOLATED: single_leader", "SIGTERM")

    def test_each_candidate_can_be_named(self):
        self.project("locks")
        expect(run("init", "go", self.folder, "--from", "Mutx"), 65, "accepted:", "locks.Writer")
        for name, parts in LOCKS.items():
            with self.subTest(name):
                text = (self.elects if RUNS_ALL or name == "Mutex" else self.draft)("--from", name)
                (self.folder / "scrutineer.go").unlink()
                for part in parts:
                    self.assertIn(part, text)
                self.assertNotIn("FillIn", text)

    def test_the_role_ends_when_the_lock_says_that_it_is_lost(self):
        self.project("locks")
        self.draft("--from", "Client")
        check = ["check", "--go", self.folder, "--servers", 2, "--threads", 1,
                 *sets(max_delay=0, max_failures=1)]
        expect(run(*check), 0, "HOLDS")
        self.change("locks.go", "g.isReleased = true", "")
        expect(run(*check), 1, "VIOLATED: single_leader")

    def test_a_draft_does_not_restart_an_election_that_the_service_lets_end(self):
        self.project("providers")
        self.elects("--from", "Provider")
        simulate = ["simulate", "--go", self.folder / "lease", "--property", "recovers",
                    "--servers", 2, "--seed", 1, "--walks", 100, "--threads", 1]
        expect(run(*simulate), 1, "VIOLATED: no recovery")
        self.change("lease/lease.go", "if hasLed &&", "if false && hasLed &&")
        expect(run(*simulate), 0, "no violation")

    def test_an_election_without_terms_is_simulated(self):
        self.project("bully")
        self.assertNotIn('"term"', self.elects())
        simulate = ["simulate", "--go", self.folder, "--seed", 1, "--walks", 20, "--threads", 1,
                    *sets(lasting_cuts="false")]
        expect(run(*simulate), 1, "VIOLATED: no recovery")
        self.change("bully.go", "if p.coordinator == p.id {", "if false {")
        expect(run(*simulate), 2, "no violation")

    def test_the_disk_keeps_only_what_the_code_saves(self):
        self.package("interfaces")
        self.draft()
        crash = [*sets(max_crashes=1), "--property", "election_safety"]
        expect(self.check(*crash), 0, "HOLDS")
        self.change("interfaces.go", "}, n.Storage.Save(n.term, n.vote)", "}, nil")
        expect(self.check(*crash), 1, "VIOLATED: election_safety", "crash")

    def test_log_commit_and_write_find_a_lost_entry(self):
        self.package("entries")
        text = self.draft()
        for part in "entries[1:] // guess (view):", "*disk = sim.Copy(state)":
            self.assertIn(part, text)
        expect(self.check("--property", "leader_completeness", terms=2), 1,
               "VIOLATED: leader_completeness")

    def test_a_store_is_not_the_node_and_a_gap_is_refused(self):
        self.package("shelf")
        self.change("shelf.go", "type Saved", "func newBallot(seed complex64) *ballot "
                    "{ return &ballot{} }\n\ntype Saved")
        text = self.draft()
        self.assertIn("node := newBallot(", text)
        self.assertNotIn("state", text)
        expect(self.check(), 65, "the adapter is a draft", "the argument seed")

    def test_http_is_served_by_main(self):
        self.package("served")
        self.assertIn('FillIn[func()]("what serves the node at', self.draft())
        (self.folder / "scrutineer.go").unlink()
        for name in "ballot.go", "served.go":
            self.change(name, "package election", "package main")
        text = self.draft()
        for part in ('"--id", fmt.Sprint(h.Me + 1)', '"--listen", sim.Address(h.Me)', "--colour",
                     '"APP_PEERS", strings.Join(h.PeerAddresses()', "go main()"):
            self.assertIn(part, text)

    def test_only_a_cluster_without_any_active_node_is_refused(self):
        self.package("interfaces")
        self.draft()
        start = "go theNode.Run(context.Background())"
        self.change("scrutineer.go", start, f"if h.Me == 2 {{ {start} }}")
        expect(self.check("--holds", 'a.role ~= "Leader"'), 1, "step 3, n3 in")
        expect(self.check("--servers", 2), 3)
        self.change("scrutineer.go", "h.Me == 2", "time.NewTimer(time.Second) == nil")
        expect(self.check(), 65, "the adapter does not work yet", "this starts the node")
        self.change("scrutineer.go", "// guess", "// checked")
        expect(self.check(), 65, STILL)
        expect(run("sweep", "--go", self.folder, "--threads", 1), 65, STILL)

    def test_a_node_that_gets_no_messages_is_not_green(self):
        self.package("interfaces")
        self.draft()
        self.change("scrutineer.go", 'sim.RegisterName("inbox", inbox)', "")
        expect(self.check(), 3, "has registered no service")

    def test_gopls_resolves_the_import_and_the_users_files_stay(self):
        for has_workspace in False, True:
            with self.subTest(has_workspace=has_workspace):
                self.package("interfaces")
                if has_workspace:
                    (self.folder.parent / "go.work").write_text("go 1.19\n\nuse ./election\n")
                before = self.files()
                text = self.draft()
                setting = re.search(r'"env": (\{.*?\})', self.init.stdout, re.S)[1]
                place = f"scrutineer.go:#{text.index('Main(')}"
                self.assertRegex(self.tool("gopls", "definition", place, **json.loads(setting)),
                                 r"sim/sim\.go:.*func sim\.Main")
                for words in ("build", "./..."), ("vet", "./..."), ("mod", "tidy"):
                    self.tool("go", *words)
                expect(run("init", "go", self.folder), 0, *setting.split())
                self.assertEqual(self.files(),
                                 {**before, self.folder / "scrutineer.go": text.encode()})


if __name__ == "__main__":
    unittest.main()
