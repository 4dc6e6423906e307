"""A finding stays: as the last one for `show` and `replay`, and as a run of a gate."""
import json
import os
import re
import shutil
import subprocess
import sys
import unittest

from projects import INCIDENT, NODES, ProjectCase
from running import HERE, ROOT, expect, run, sets

QUICK = ["--no-recovery", *sets(max_crashes=0)]
AT_ONCE = "the steps of its trace"


class Keeping(ProjectCase):
    def gate(self, status, *parts):
        done = self.scrutineer("suite", "gate.toml", "--strict")
        expect(done, status, *parts)
        return done.stdout

    def keep_trace(self, *words, more='go = "election"'):
        expect(self.scrutineer("check", *words, "--trace", "bug.json"), 1)
        (self.root / "gate.toml").write_text(f'[[run]]\ntrace = "bug.json"\n{more}\n')

    def use_election_of(self, example):
        shutil.copy(INCIDENT / example / "election.go", self.root / "election")

    def statuses_of_the_manuals_tests(self):
        page = (ROOT / "docs" / "ci.md").read_text()
        path = f"{os.path.dirname(os.environ['SCRUTINEER'])}:{os.environ['PATH']}"
        statuses = []
        for language, name, command in [("go", "gate_test.go", ["go", "test", "-count=1", "."]),
                                        ("python", "test_gate.py", [sys.executable, "-mpytest"])]:
            (self.root / name).write_text(re.search(f"(?s)```{language}\n(.*?)```", page)[1])
            done = subprocess.run(command, cwd=self.root, env={**os.environ, "PATH": path},
                                  capture_output=True, text=True, check=False)
            self.assertEqual("node.go:142" in done.stdout, done.returncode != 0, done)
            statuses.append(done.returncode)
        return statuses

    def test_the_whole_way_from_a_draft_to_a_gate(self):
        program = self.take(INCIDENT / "split-brain")
        (self.root / "election" / "scrutineer.go").unlink()
        expect(self.scrutineer("init", "go", "election"), 0)
        expect(self.scrutineer("sweep", *program, "--add-to-suite", "gate.toml"), 1,
               "gate.election_safety.json", "next scrutineer suite gate.toml")
        self.gate(3, AT_ONCE, "election/node.go:142")
        expect(self.scrutineer("replay"), 0, "the last finding replays")

        self.use_election_of("correct")
        self.gate(0, "holds")
        self.assertEqual(self.statuses_of_the_manuals_tests(), [0, 0])
        expect(self.scrutineer("replay"), 1, "now does otherwise")

        self.use_election_of("split-brain")
        self.gate(3, AT_ONCE)
        self.assertEqual(self.statuses_of_the_manuals_tests(), [1, 1])

    def test_only_a_fix_earns_green(self):
        program = self.take(NODES / "peers")
        test = " and self.voted_for in (None, src):"
        self.edit("election.py", test, ":  # any")
        self.keep_trace(*program, "--max-term", 1, "--property", "election_safety",
                        more='python = "election/adapter.py"')
        self.gate(3, AT_ONCE)
        self.edit("election.py", "RequestVote", "Canvass")
        self.assertNotIn(AT_ONCE, self.gate(3, "violated: election_safety"))
        self.edit("election.py", ":  # any", " and False:")
        self.gate(3, "expectation not met")
        self.edit("election.py", " and False:", " and 1 / 0:")
        self.gate(3, "violated: no_panic")
        self.edit("election.py", " and 1 / 0:", test)
        self.gate(0)

    def test_a_new_default_of_the_program_may_be_the_fix(self):
        program = self.take(NODES / "peers")
        self.edit("adapter.py", '"saves": True', '"saves": False')
        self.keep_trace(*program, "--max-term", 1, *sets(max_crashes=1), "--property",
                        "election_safety",
                        more='python = "election/adapter.py"')
        with open(self.root / "gate.toml", "a") as gate:  # these must not weaken the run
            gate.write('[defaults]\nmax_crashes = 0\nproperties = ["no_panic"]\n')
        self.gate(3, AT_ONCE)
        self.edit("adapter.py", '"saves": False', '"saves": True')
        self.gate(0)

    def test_a_cluster_that_does_not_recover_fails_at_once(self):
        program = self.take(INCIDENT / "correct")
        subprocess.run(["sed", "-i", "-f", HERE / "recovery" / "vote-not-cleared.sed",
                        self.root / "election" / "node.go"], check=True)
        self.keep_trace(*program, "--property", "recovers", more='go = "election"\nsituations = 20')
        self.gate(3, AT_ONCE, "violated: no recovery")
        self.take(INCIDENT / "correct")
        self.gate(0, "sampled")

    def test_a_gate_has_a_finding_once_and_keeps_it_beside_new_proofs(self):
        settings, gate = self.root / "mine.toml", self.root / "gate.toml"
        settings.write_text("servers = 3\nmax_term = 2\n[guards]\nwait_for_quorum = false\n")
        gate.write_text("# our incident")
        sweep = ["sweep", "mine.toml", *QUICK]
        expect(self.scrutineer(*sweep, "--add-to-suite", gate), 1, "now tests for this bug")
        kept = gate.read_text()
        expect(self.scrutineer(*sweep, "--add-to-suite", gate), 1, "already tests for this bug")
        self.assertEqual(gate.read_text(), kept)
        self.gate(3, AT_ONCE)
        settings.write_text(settings.read_text().replace("false", "true"))
        expect(self.scrutineer(*sweep, "--add-to-suite", gate), 0, "nothing was added")
        for _ in range(2):
            expect(self.scrutineer(*sweep, "--write-suite", gate), 0)
            self.assertEqual(gate.read_text().count(kept), 1)
        self.gate(0, "2 runs: 2 passed")

    def test_slips_name_their_place_and_lose_nothing(self):
        self.keep_trace("split-brain", more="")
        self.gate(3, AT_ONCE)
        trace = json.loads((self.root / "bug.json").read_text())
        for content, more, cause in [
                ({**trace, "model": "node program"}, "", "a trace never starts a program"),
                ({**trace, "steps": 1}, "", "/steps is 1"),
                ({**trace, "property": "leader_elected"}, "", "that the trace violates"),
                ({**trace, "settings": {"sevrers": 3}}, "", "do not fit any more"),
                ([], "", "trace is 'bug.json'"),
                (trace, "properties = []", "asks the property of that trace")]:
            (self.root / "bug.json").write_text(json.dumps(content))
            (self.root / "gate.toml").write_text(f'[[run]]\ntrace = "bug.json"\n{more}\n')
            self.gate(65, "gate.toml:", cause)
        for text in ["[project]\nname = 'mine'\n", "run = []\n", "[[run\n"]:
            (self.root / "other.toml").write_text(text)
            expect(self.scrutineer("sweep", "split-brain", "--add-to-suite", "other.toml"), 65,
                   "other.toml:1")
            self.assertEqual((self.root / "other.toml").read_text(), text)

    def test_each_folder_has_its_last_finding_outside_the_tree(self):
        cache = {"XDG_CACHE_HOME": str(self.scratch / "cache")}
        expect(self.scrutineer("show", **cache), 64, "no sweep has saved a finding")
        program = self.take(NODES / "peers")
        self.edit("election.py", '"candidate", self.name', '"leader", self.name')
        before = set(self.root.rglob("*"))
        expect(self.scrutineer("sweep", *program, *QUICK, "--max-term", 1, calls="20k", **cache), 1,
               "next scrutineer show --output trace.html")
        self.assertEqual(set(self.root.rglob("*")), before)
        expect(run("show", cwd=self.scratch, **cache), 0, f"a sweep in {self.root}",
               " project/election/election.py:31: step")
        expect(run("sweep", "vote-twice", *QUICK, "--max-term", 1, cwd=self.scratch, **cache), 1)
        expect(run("show", cwd=self.scratch, **cache), 0, "vote-twice")
        expect(self.scrutineer("show", **cache), 0, " election/election.py:31: step")
        expect(self.scrutineer("sweep", "split-brain", *QUICK, "--max-term", 1,
                               XDG_CACHE_HOME="/dev/null"), 1, "was not saved", "--trace")


if __name__ == "__main__":
    unittest.main()
