"""`init go` drafts adapters that run as they are, and a draft that cannot run is not green."""
import json
import os
import re
import subprocess
import unittest

from running import HERE, expect, folder_of, run, sets

SOURCES = HERE / "drafts" / "testdata"
VOTES_TWICE = ("ballot.go", "if term > b.term {", "if term >= b.term {")
STILL = "no node ever sends or waits for a timer"

# Each election, with parts of its draft, and texts that must not be there.
SHAPES = {
    "interfaces": (["go theNode.Run(context.Background()) // guess:", "made.(*node)",
                    "sim.CallContext(ctx,", "h.Load(disk)", "int(theNode.vote) - 1"], []),
    "mailboxes": (["sim.SendWhole[message]() // guess:", "sim.Send("], ["node.handle"]),
    "requests": (["request.Reply <- reply", "has this node too"], ["node.loop"]),
    "envelopes": (["Envelope{Body: request, Back: answer}", "go node.Start()"], ["node.Run"]),
    "clients": (["node.Tick()", "OnRequestVote(uint64(request.From+1)"], []),
}


class Drafts(unittest.TestCase):
    def package(self, shape):
        self.folder = folder_of(self) / "election"
        self.folder.mkdir()
        (self.folder / "go.mod").write_text("module example.test/election\n\ngo 1.19\n")
        for name in "ballot.go", f"{shape}.go":
            (self.folder / name).write_text((SOURCES / name).read_text())

    def draft(self):
        self.init = run("init", "go", self.folder)
        expect(self.init, 0, "then check it")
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
        for shape, (parts, absent) in SHAPES.items():
            with self.subTest(shape):
                self.package(shape)
                text = self.draft()
                for part in parts:
                    self.assertIn(part, text)
                for part in "FillIn", *absent:
                    self.assertNotIn(part, text)
                expect(self.check(), 0, "HOLDS")
                self.change(*VOTES_TWICE)
                expect(self.check("--property", "election_safety"), 1, "VIOLATED: election_safety")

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
        for part in "entries[1:] // guess:", "*disk = sim.Copy(state)":
            self.assertIn(part, text)
        expect(self.check("--property", "leader_completeness", terms=2), 1,
               "VIOLATED: leader_completeness")

    def test_a_store_is_not_the_node_and_a_gap_is_refused(self):
        self.package("shelf")
        self.change("shelf.go", "type Saved", "func newBallot(seed complex64) *ballot "
                    "{ return &ballot{} }\n\ntype Saved")
        text = self.draft()
        self.assertIn("the node is a ballot", text)
        self.assertNotIn("state", text)
        expect(self.check(), 65, "the adapter is a draft", "the argument seed")

    def test_http_is_served_by_the_draft_or_by_main(self):
        self.package("served")
        self.assertIn("go http.ListenAndServe(sim.Address(h.Me), node)", self.draft())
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
        expect(self.check(), 65, STILL)
        expect(run("sweep", "--go", self.folder, "--threads", 1), 65, STILL)

    def test_a_node_that_gets_no_messages_is_not_green(self):
        self.package("mailboxes")
        self.draft()
        self.change("scrutineer.go", 'sim.RegisterName("inbox", inbox)', "")
        expect(self.check(), 3, "has registered no service")

    def test_gopls_resolves_the_import_and_the_users_files_stay(self):
        for has_workspace in False, True:
            with self.subTest(has_workspace=has_workspace):
                self.package("clients")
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
                expect(run("init", "go", self.folder), 74, *setting.split())
                self.assertEqual(self.files(),
                                 {**before, self.folder / "scrutineer.go": text.encode()})


if __name__ == "__main__":
    unittest.main()
