"""Simulates the programs of simulation/, as they are and mended: findings, warnings and gates."""
import json
import re
import shutil
import unittest

from running import (HERE, ROOT, RUNS_ALL, expect, folder_of, only_with_all, quirky, result_of, run,
                     sample, sets)

CUT_OFF, DEAF = "cut-off-leader-stays", "deaf-node-holds-back-the-rest"
BEATLESS, LEASE = "heartbeat-gone.py", "two-leaders-for-ever.py"
FIXES = {
    CUT_OFF: ("< n.size/2 {", "<= n.size/2 {"),
    DEAF: ("n.wait() // the bug", "// the bug"),
    BEATLESS: ("pass ", 'self.tell_all("Beat") '),
    LEASE: ('self.client.expire("boss", 3)',
            'self.leads = self.client.get("boss") == self.name and self.client.expire("boss", 3)'),
    "no-term": ("go n.changed(", "n.changed("),
}
IGNORED_BEAT = ('n.wait()\n\t\tanswer("ack")', 'answer("ack")')
SEEDS = range(1, 6 if RUNS_ALL else 2)


class Case(unittest.TestCase):
    def setUp(self):
        self.folder = folder_of(self)

    def program(self, name, *changes):
        """Copies a program over any earlier copy, and returns the options that name it."""
        is_python = name.endswith(".py")
        if is_python:
            shutil.copy(HERE / "simulation" / name, self.folder)
        else:
            shutil.copytree(HERE / "simulation" / name, self.folder / name, dirs_exist_ok=True)
        for old, new in changes:
            file = self.folder / (name if is_python else f"{name}/node.go")
            self.assertIn(old, file.read_text())
            file.write_text(file.read_text().replace(old, new))
        return ["--python" if is_python else "--go", name]

    def mended(self, name, *changes):
        return self.program(name, FIXES[name], *changes)

    def call(self, *words, **variables):
        return run(*words, cwd=self.folder, **variables)

    def simulate(self, target, *words, runs=60, seed=1):
        return self.call("simulate", *target, "--walks", runs, "--seed", seed, *words)

    def causes(self, target, *words, **variables):
        """Returns the harm, the property and the source line of each finding of a sweep."""
        result = result_of("sweep", *target, *words, cwd=self.folder, **variables)
        found = []
        for one in result["findings"] + result["also_violated"]:
            path, line = one["place"].split(":")
            source = (self.folder / path).read_text().splitlines()[int(line) - 1]
            found.append((one["harm"], one["property"], source.split("// ")[-1].split("# ")[-1]))
        return found

    def gate(self, target, lines):
        text = f'[[run]]\n{target[0][2:]} = "{target[1]}"\nsearch = "simulate"\n{lines}\n'
        (self.folder / "gate.toml").write_text(text)
        return self.call("suite", "gate.toml", "--strict")

    def runs_of_gate(self):
        self.call("suite", "gate.toml", "--json", "result.json")
        return json.loads((self.folder / "result.json").read_text())["runs"]


class Findings(Case):
    def test_a_key_from_hash_gives_each_node_its_own_lease(self):
        check = ["--threads", 1, *sets(max_delay=0, max_crashes=1, max_failures=0, memory=3)]
        expect(self.call("check", *self.program("hashed-key.py"), *check), 1,
               "VIOLATED: single_leader", "hash() at hashed-key.py:6")
        expect(self.simulate(self.program("hashed-key.py"), "--property", "single_leader"), 1)
        expect(self.call("check", *self.program("hashed-key.py", ("hash(", "len(")), *check), 0)

    def test_a_bug_shows_although_used_processes_take_other_steps_than_new_ones(self):
        simulate = ["--property", "single_leader", "--threads", 1, *sets(max_delay=0, max_pause=0)]
        expect(self.simulate(self.program("warm-process.py"), *simulate), 1,
               "VIOLATED: single_leader")
        mended = self.program("warm-process.py", ("pass  # the bug", "self.leads = False"))
        expect(self.simulate(mended, *simulate, runs=10), 2, "met no violation")

    def test_two_lines_that_break_one_property_are_two_causes(self):
        found = self.causes(self.program("second-cause-is-hidden"))
        self.assertCountEqual(found[:2], [
            ("two leaders", "election_safety", "another bug"),
            ("two leaders", "election_safety", "a bug: it erases the vote that it has just given")])
        self.assertEqual({one[0] for one in found[2:]}, {"broken rule"})

    @only_with_all
    def test_two_leaders_come_before_a_hang(self):
        found = self.causes(self.program("mild-finding-hides-two-leaders"))
        self.assertEqual([one[0] for one in found[:2]], ["two leaders", "no leader"])

    @only_with_all
    def test_two_holders_of_a_lease_for_ever_are_gone_after_their_fix(self):
        bug = "the bug: it never asks whose key this is"
        self.assertEqual(self.causes(self.program(LEASE), "--continue", calls="40k"),
                         [("two leaders", "single_leader", bug), ("two leaders", "recovers", bug)])
        # Its calls still have no timeout.
        mended = self.causes(self.mended(LEASE), calls="40k")
        self.assertEqual([one[1] for one in mended], ["single_leader"])

    def test_shrinking_makes_no_pause_of_a_late_start(self):
        for seed in range(1, 9 if RUNS_ALL else 3):
            expect(self.simulate(self.mended(LEASE), "--property", "single_leader", "--trace", "t",
                                 *sets(max_pause=0), seed=seed), 1)
            script = json.loads((self.folder / "t").read_text())["node"]["simulation"]["script"]
            self.assertTrue({one.get("trouble") for one in script["steps"]} - {None, "waits"}, seed)

    @only_with_all
    def test_the_first_runs_of_a_lease_have_faults_that_outlast_it(self):
        long = ("ex=3", "ex=8"), ('"boss", 3)', '"boss", 8)')
        gives_up = "self.leads = False", "self.leads = False; threading.Event().wait()"
        threads = "import time", "import threading, time"
        for changes, symptom in sample(2, [((FIXES[LEASE], *long, threads, gives_up),
                                            "no leader comes"),
                                           (long, "two nodes lead for ever")]):
            expect(self.simulate(self.program(LEASE, *changes), "--property", "recovers",
                                 *sets(max_pause=16), runs=4), 1, symptom)

    @only_with_all
    def test_two_leaders_after_a_failed_call_do_not_hide_two_without_one(self):
        stays = "                self.leads = False", "                pass"
        frees = "    return sim.Node(", (
            "    import signal\n"
            "    signal.signal(signal.SIGTERM, lambda *_: worker.client.delete('boss'))\n"
            "    return sim.Node(")
        for changes in [stays], [stays, frees]:
            result = result_of("sweep", *self.mended(LEASE, *changes), "--no-recovery",
                               cwd=self.folder, calls="30k")
            symptoms = [one["symptom"] for one in result["findings"] + result["also_violated"]]
            self.assertIn("a leader outlasts its lease, after a failed call", symptoms)
            self.assertEqual("a node takes away the live lease of another" in symptoms,
                             frees in changes)

    def test_a_holder_that_waits_for_its_renewal_is_named(self):
        target = self.mended(LEASE, ("try:", "try:\n                soon = time.monotonic() + 1"),
                             ("ex=3))", "ex=3)) and time.monotonic() < soon"))
        expect(self.call("check", *target, *sets(max_delay=3)), 1,
               "n1 sends GET args=[boss], which gets no answer")

    @only_with_all
    def test_one_line_that_panics_for_two_callers_is_two_causes(self):
        # Both calls are equal, so a shorter run always has the first one fail.
        target = self.program(LEASE, ("    def run(self):\n        while True:\n", """\
    def look(self):
        self.client.get("boss")
    def run(self):
        self.look()
        while True:
            self.look()
"""))
        expect(self.simulate(target, "--continue", "--property", "no_panic", seed=2), 1,
               f"no_panic at {LEASE}:12, called from {LEASE}:14",
               f"no_panic at {LEASE}:12, called from {LEASE}:16")

    @only_with_all
    def test_equal_messages_are_not_shown_as_duplicates(self):
        target = self.mended(BEATLESS, ('{"role"', '{"beats": min(node.beats, 3), "role"'),
                             ("class Node:", "class Node:\n    beats = 0"),
                             ('== "Beat":', '== "Beat":\n            self.beats += 1'))
        done = self.simulate(target, "--holds", "a.beats < 3", *sets(network="at-most-once"))
        expect(done, 1)
        self.assertEqual(len(set(re.findall(r"gets Beat t\d+ from n. \(step (\d+)\)(?! again)",
                                            done.stdout))), 3, done.stdout)

    @only_with_all
    def test_a_later_message_of_a_voter_is_not_called_its_vote(self):
        target = self.mended(BEATLESS, ("self.votes.add(src)", "self.votes.add(len(self.votes))"),
                             ('== "Yes" and', 'in ("Yes", "Alive") and'),
                             ("            time.sleep(0.1)\n", """\
            time.sleep(0.1)
            if self.vote not in (None, self.host.name):
                self.host.send(self.vote, {"type": "Alive", "term": self.term})
"""))
        done = self.simulate(target, "--servers", 5, "--property", "leader_has_quorum",
                             *sets(network="at-most-once"))
        expect(done, 1, "gets Alive", "with 2 valid votes")
        self.assertNotIn("voted once", done.stdout)

    @only_with_all
    def test_a_fixed_list_of_three_nodes_is_not_blamed_on_the_code(self):
        listed = self.program(DEAF, ("p < n.size", "p < 3"))
        self.assertIn("never turn to n4", self.call("sweep", *listed, "--full").stdout)

    def test_an_adapter_that_forgets_to_load_its_disk_is_named(self):
        target, adapter = self.mended(DEAF), self.folder / DEAF / "scrutineer.go"
        adapter.write_text(adapter.read_text().replace("h.Load(", "print("))
        expect(self.call("sweep", *target, calls="30k"), 1, "never calls h.Load")

    def test_check_wants_exactly_one_leader(self):
        done = self.call("check", *self.program("two-leaders-for-ever"), "--property", "recovers",
                         *sets(max_crashes=1))
        expect(done, 1, "two nodes lead for ever")

    def test_an_election_without_terms_is_swept_but_never_holds(self):
        self.assertEqual(
            self.causes(self.program("no-term")),
            [("two leaders", "recovers", "the bug: two of these can overtake each other")])
        expect(self.call("sweep", *self.mended("no-term"), "--write-suite", "gate.toml",
                         calls="80k"), 0, "PASSED (sampled)", "no_panic is proved",
               "next add term to the view")
        expect(self.call("suite", "gate.toml", "--strict"), 0, "sampled",
               "nothing looks for two leaders in one term")
        self.program("no-term")
        expect(self.call("suite", "gate.toml"), 3, "recovers")

    @only_with_all
    def test_a_lasting_cut_is_named_replayed_and_kept(self):
        target = self.program(DEAF)
        expect(self.call("sweep", *target, "--trace", "t.json", "--add-to-suite", "gate.toml"), 1,
               "a lasting cut", "can send but hears nothing", "a poll is no sign of a leader")
        expect(self.call("replay", "t.json", *target), 0)
        expect(self.call("show", "t.json", *target, "--output", "t.html"), 0)
        self.assertIn("hears nothing", (self.folder / "t.html").read_text())
        expect(self.call("show", "t.json", "--format", "mermaid"), 0, "stays cut")
        kept = self.runs_of_gate()[0]
        self.assertEqual((kept["status"], kept["followed_trace"]), ("failed", True))
        expect(self.simulate(target, *sets(lasting_cuts="false")), 2)
        expect(self.call("replay", "t.json", *self.mended(DEAF)), 1, "the cluster recovers")
        gate = self.folder / "gate.toml"
        gate.write_text(gate.read_text().replace("runs = 500", "runs = 40"))
        expect(self.call("suite", gate, "--strict"), 0, "sampled")

    def test_a_slow_clock_is_named_with_its_rate(self):
        # A refused request restarts the timer, and nobody votes for a node with a lower number.
        target = self.mended(CUT_OFF, ('case m.Kind == "ask" &&', """\
            case m.Kind == "ask" && m.From < n.me:
                n.wait()
            case m.Kind == "ask" &&"""))
        expect(self.simulate(target, *sets(lasting_cuts="false"), runs=300), 1,
               "times slower", "--set max_slowdown=1")
        expect(self.simulate(target, *sets(lasting_cuts="false", max_slowdown=1)), 2)

    def test_heartbeats_that_keep_no_leader_in_office_are_a_finding(self):
        target = self.mended(CUT_OFF, IGNORED_BEAT)
        expect(self.simulate(target, "--trace", "t.json"), 1, "in spite of its heartbeats")
        expect(self.call("replay", "t.json", *target), 0)
        expect(self.call("replay", "t.json", *self.mended(CUT_OFF)), 1)

    def test_an_own_property_is_checked_within_the_given_bounds(self):
        target = [*self.mended(CUT_OFF), "--holds", "a.term < 9"]
        expect(self.simulate(target, "--trace", "t.json"), 1, "a.term < 9")
        expect(self.call("replay", "t.json", *target[:2]), 0)
        expect(self.simulate(target, "--max-term", 4), 2)

    def test_threads_change_nothing(self):
        def answer(threads):
            done = self.simulate(self.program("second-cause-is-hidden"), "--continue", "--threads",
                                 threads, "--trace", "t.json", runs=100)
            expect(done, 1, "1. two leaders", "broken rule")
            report = done.stdout[done.stdout.index("election_safety is violated"):]
            return report, (self.folder / "t.json").read_text()

        self.assertEqual(answer(1), answer(3))

    def test_overdue_timers_are_no_pause_that_two_leaders_of_a_term_need(self):
        done = self.simulate(["--go", ROOT / "examples/go/incident/split-brain"])
        expect(done, 1, "A simulation has found this run")
        self.assertNotIn("a pause", done.stdout)

    def test_a_long_trace_has_only_its_last_state_and_opens(self):
        target, file = self.program("numbers-run-out.py"), self.folder / "t.json"
        expect(self.simulate(target, "--servers", 2, "--property", "no_panic", "--depth", 2000,
                             "--trace", file), 1, "no_panic in 240 steps")
        trace = json.loads(file.read_text())
        self.assertEqual(["state" in one for one in trace["steps"]], [False] * 239 + [True])
        expect(self.call("replay", file, *target), 0, "replays: 240 steps")
        del trace["steps"][100]
        file.write_text(json.dumps(trace))
        expect(self.call("replay", file, *target), 1, "step 239")

    def test_a_damaged_script_is_refused_with_its_place(self):
        target = self.program("second-cause-is-hidden")
        expect(self.simulate(target, "--trace", "t.json"), 1)
        trace = json.loads((self.folder / "t.json").read_text())
        trace["node"]["simulation"]["script"]["steps"][3]["node"] = 9
        (self.folder / "t.json").write_text(json.dumps(trace))
        expect(self.call("replay", "t.json", *target), 65, "/node/simulation/script/steps/3/node")


class Warnings(Case):
    def test_a_leader_that_is_cut_off(self):
        expect(self.simulate(self.program(CUT_OFF), runs=8), 2, "cut off does not resign")
        done = self.simulate(self.mended(CUT_OFF))
        expect(done, 2, "cut off resigns after", "a lost leader is replaced after")
        self.assertNotIn("warning", done.stdout)

    @only_with_all
    def test_a_finding_does_not_hide_a_holder_that_is_cut_off(self):
        target = self.mended(LEASE, ("                self.leads = False", "                pass"))
        expect(self.call("sweep", *target, "--full", calls="10k"), 1, "cut off does not resign")

    def test_the_times_lie_within_the_timeouts(self):
        self.gate(self.mended(CUT_OFF), "runs = 20")
        times = self.runs_of_gate()[0]["result"]["simulation"]
        # A timeout takes 0.3 to 0.6 s, and the code looks at it every 0.05 s.
        self.assertTrue(0.25 <= times["failover"]["median"] <= 0.66, times)
        self.assertTrue(0.3 <= times["resignation"]["worst"] <= 1.3, times)

    @only_with_all
    def test_nodes_that_wait_for_each_other(self):
        expect(self.call("sweep", *self.program("wait-for-each-other"), calls="60k"), 0,
               "wait for each other until a deadline", "waits for the lock")

    def test_two_leaders_for_ever_that_never_send_anything(self):
        expect(self.simulate(self.program("wait-for-each-other"), runs=400), 2,
               "two nodes can lead for ever, since leaders never send anything")

    def test_a_timeout_in_the_wrong_unit(self):
        target = self.mended(CUT_OFF, (IGNORED_BEAT[0],
                                       'n.due = time.Now().Add(30 * time.Minute); answer("ack")'))
        expect(self.simulate(target, "--property", "election_safety", runs=1), 2,
               "a leader that crashes is not replaced within")

    def test_leaders_without_heartbeats(self):
        done = self.call("check", *self.program(BEATLESS), "--property", "recovers",
                         "--situations", 10)
        expect(done, 0, "each leader is deposed after about 0.")

    @only_with_all
    def test_a_node_with_the_role_exited_is_restarted(self):
        def with_role(role):
            # A leader that resigns takes no further part.
            return self.mended(CUT_OFF, ('n.role = "follower"\n', f'n.role = "{role}"\n'),
                               ("} else if time", f'}} else if n.role != "{role}" && time'),
                               ("if m.Term >", f'if n.role == "{role}" {{ return }}; if m.Term >'))

        expect(self.simulate(with_role("idle"), runs=30), 1, "recovers is violated")
        expect(self.simulate(with_role("exited"), runs=30), 2, "30 runs met no violation")

    def test_correct_programs_get_no_finding(self):
        targets = [self.mended(name) for name in (DEAF, BEATLESS)]
        targets += [["--go", ROOT / "examples/go" / name]
                    for name in ("incident/correct", "service/http")]
        for target in targets:
            for seed in SEEDS:
                with self.subTest(target=target, seed=seed):
                    done = self.simulate(target, runs=500 if RUNS_ALL else 15, seed=seed)
                    expect(done, 2, "runs met no violation")


class Gates(Case):
    def test_a_gate_fails_without_the_heartbeat(self):
        done = self.call("sweep", *self.mended(BEATLESS), "--write-suite", "gate.toml", calls="40k")
        expect(done, 0, "keeps steady_leader", "so few runs miss most bugs")
        simulated = ["suite", "gate.toml", "--strict", "--only", "*/simulated"]
        expect(self.call(*simulated), 0, "sampled")
        self.program(BEATLESS)
        expect(self.call(*simulated), 3, "no longer stay in office")

    @only_with_all
    def test_a_gate_fails_if_a_leader_no_longer_resigns_even_after_a_new_sweep(self):
        lines = 'name = "sweep/servers=3/simulated"\nruns = 10\nkeeps = ["cut_off_leader_resigns"]'
        expect(self.gate(self.mended(CUT_OFF), lines), 0, "sampled", "10 simulated runs")
        done = self.call("sweep", *self.program(CUT_OFF), "--write-suite", "gate.toml", calls="60k")
        expect(done, 0, "stay as they are")
        expect(self.call("suite", "gate.toml", "--only", "*/simulated"), 3, "no longer resigns")

    def test_a_known_bug_without_steps_does_not_hide_another(self):
        self.gate(self.mended(CUT_OFF, IGNORED_BEAT), "")
        with_baseline = ["suite", "gate.toml", "--baseline", "known.txt"]
        self.call(*with_baseline, "--update-baseline")
        expect(self.call(*with_baseline), 0, "KNOWN")
        self.mended(CUT_OFF, ("if 1+len(n.yes)", "if len(n.yes)"))
        expect(self.call(*with_baseline), 3, "NEW", "is elected, and resigns at")

    @only_with_all
    def test_a_sweep_without_a_proof_says_what_it_tried_and_drops_no_proof(self):
        proof = f'[[run]]\nname = "proof"  # by hand\ngo = "{CUT_OFF}"\nallow = ["max_term"]\n'
        gate = self.folder / "gate.toml"
        gate.write_text(proof)
        for news in ("keeps its other runs", "stay as they are"):
            done = self.call("sweep", *self.program(CUT_OFF), "--servers", 5, "--max-term", 7,
                             "--write-suite", gate, calls="60k")
            expect(done, 2, "elections", "of simulated time", "blocks of", news)
        self.assertTrue(gate.read_text().startswith(proof))
        runs = self.runs_of_gate()
        self.assertEqual([(one["status"], one["result"]["verdict"]) for one in runs],
                         [("passed", "holds"), ("passed", "sampled")])

    def test_weak_runs_are_not_green(self):
        target = self.mended(CUT_OFF)
        expect(self.gate(target, 'runs = 10\nexpect.verdict = "holds"'), 3, "sampled")
        expect(self.gate(target, 'runs = 100000000\nbudget.time = "1s"'), 2)
        only_one_stands = self.mended(CUT_OFF, ("} else if time", "} else if n.me == 0 && time"))
        expect(self.gate(only_one_stands, 'runs = 10\nproperties = ["election_safety"]'), 3,
               "no change of leader")
        nobody_wins = self.mended(CUT_OFF, ("2*len(n.yes) >", "len(n.yes) >"))
        expect(self.gate(nobody_wins, "runs = 10"), 3, "elect nobody")

    def test_mistakes_in_a_suite_are_named(self):
        target = self.program(CUT_OFF)
        expect(self.gate(target, 'keeps = ["steady"]'), 65, "gate.toml:4", "steady_leader")
        expect(self.gate(target, "runs = 0"), 65, "gate.toml:4", "at least 1")
        expect(self.gate(["--variant", "raft"], ""), 65, "real timers")

    def test_a_program_without_real_timers_takes_walks(self):
        expect(self.simulate(quirky("")), 2, "60 random walks")


if __name__ == "__main__":
    unittest.main()
