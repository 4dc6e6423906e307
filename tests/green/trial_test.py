"""Tests the trial of an adapter, and sweeps of code that only a simulation can run."""
import unittest

from running import HERE, expect, folder_of, only_with_all, python, run

ADAPTER = "scrutineer_adapter.py"
PEERS = (HERE / "simulation/heartbeat-gone.py").read_text().replace(
    "pass ", 'self.tell_all("Beat") ')
LEASE = (HERE / "simulation/two-leaders-for-ever.py").read_text()
GUESSES = "# guess (start): it runs\n# guess (view): it shows\n# guess (disk): it keeps\n"
NOT_RUN = ("run=node.run,", "run=lambda: print('no port') or __import__('queue').Queue().get(),")
NO_PEERS = ("Node(host)\n", "Node(host)\n    host.peers = None\n")
ALL_LEAD = ('"role": node.role', '"role": "leader"')
VOTES_TWICE = (" and self.vote in (None, src)", "")


class Case(unittest.TestCase):
    def setUp(self):
        self.folder = folder_of(self)

    def write(self, text, change=("", "")):
        self.assertIn(change[0], text)
        (self.folder / ADAPTER).write_text(text.replace(*change))

    def call(self, *words, calls="8k"):
        return run(*words, cwd=self.folder, calls=calls)


class Trial(Case):
    def test_init_tries_an_adapter_and_names_the_guess_that_fits(self):
        (self.folder / "election.py").write_text(PEERS[:PEERS.index("def start")])
        start, view = f"check first {ADAPTER}:1: it runs", f"check first {ADAPTER}:2: it shows"
        for text, change, *parts in [
            (PEERS, ("", ""), "leads after 0.", "only tries it"),
            (PEERS, ('"term": node.term', '"round": node.term'), "warning the view has no term"),
            (PEERS, NOT_RUN, "no node sends anything", "waits", "n1 logs: no port", start),
            (PEERS, NO_PEERS, "fails before any node has sent anything: TypeError", start),
            (PEERS, ALL_LEAD, "n1, n2 and n3 lead at the same time", view),
            (LEASE, ("lambda: worker.leads", "lambda: False"), "nobody leads within", "boss", view),
            (PEERS, ("def start", "def start start"), "is not valid Python"),
        ]:
            with self.subTest(change):
                self.write(GUESSES + text, change)
                works = parts[0].startswith(("leads after", "warning"))
                expect(self.call("init", "python", "election.py"), 0 if works else 2, *parts)
                self.assertEqual((self.folder / ADAPTER).read_text(),
                                 (GUESSES + text).replace(*change))

    def test_the_same_init_tries_an_adapter_for_a_named_election(self):
        (self.folder / "election.py").write_text(PEERS[:PEERS.index("def start")])
        self.write(PEERS)
        expect(self.call("init", "python", "election.py", "--from", "Node"), 0, "leads after 0.",
               "For a new draft, delete it first")

    def test_a_draft_whose_nodes_never_talk_is_refused_and_not_accused(self):
        for command, change in ("sweep", NOT_RUN), ("check", NO_PEERS):
            self.write(GUESSES + PEERS, change)
            expect(self.call(command, "--python", ADAPTER), 65, "the adapter does not work yet",
                   f"{ADAPTER}:1: it runs")

    def test_a_sweep_points_to_the_adapter_only_if_the_trial_fails(self):
        self.write(PEERS, ALL_LEAD)
        expect(self.call("sweep", "--python", ADAPTER), 1, "adapter even without faults, n1, n2")
        self.write(GUESSES + PEERS, VOTES_TWICE)
        done = self.call("sweep", "--python", ADAPTER)
        expect(done, 1, f"guessed {ADAPTER}:2: it shows {ADAPTER}:1: it runs")
        self.assertNotIn("even without faults", done.stdout)


class WithoutSearch(Case):
    def spoiled(self, how):
        option, command = python(HERE / "trial/spoil_state.py")
        return [option, f"{command} {how} {ADAPTER}"]

    def test_the_sweep_still_finds_the_bug(self):
        self.write(PEERS, VOTES_TWICE)
        for how, why in ("start", "no dump"), ("deliver", "no dump"), ("random", "in two ways"):
            with self.subTest(how):
                expect(self.call("sweep", *self.spoiled(how), "--prove"), 1, "vote_once", why,
                       "assumes the moon stays up")
        self.write(LEASE)
        expect(self.call("sweep", *self.spoiled("start"), calls="60k"), 1, "VIOLATED")

    def test_correct_code_passes_and_gets_a_sampled_gate(self):
        self.write(PEERS)
        sweep = "sweep", *self.spoiled("start")
        expect(self.call(*sweep, calls="200k"), 0, "PASSED (sampled)")
        expect(self.call(*sweep, "--prove", "--write-suite", "gate.toml"), 2,
               "INCOMPLETE: nothing is proved, because no search can run: no dump")
        self.write(PEERS, VOTES_TWICE)
        expect(self.call("suite", "gate.toml"), 3, "vote_once")

    def test_only_the_full_report_has_the_json_of_an_obstacle(self):
        self.write(PEERS)
        sweep = "sweep", *self.spoiled("quoting"), "--prove"
        done = self.call(*sweep)
        expect(done, 2, "no search can run: no dump... (--full has the rest)")
        self.assertNotIn('{"', done.stdout)
        expect(self.call(*sweep, "--full"), 2, 'no search no dump. It has {"a":1}. Hide that')

    @only_with_all
    def test_a_trace_does_not_wait_for_a_slow_search_of_a_simpler_one(self):
        self.write(PEERS, VOTES_TWICE)
        done = self.call("sweep", *self.spoiled("slow"), "--time-limit", "20s")
        early, news, _ = done.stdout.partition("going on     to look for a simpler run")
        self.assertTrue(news, done.stdout)
        self.assertIn("voted twice", early)

    def test_a_panic_before_any_election_is_a_finding(self):
        self.write(LEASE, ("self.leads = bool(", "self.leads = int(self.name) or bool("))
        expect(self.call("sweep", *self.spoiled("start")), 1, "VIOLATED: no_panic", "ValueError")

    def test_more_time_is_no_advice_if_nothing_can_run(self):
        self.write(PEERS, NOT_RUN)
        done = self.call("sweep", *self.spoiled("start"))
        expect(done, 2, "INCOMPLETE: no search can run, and", "elect nobody even without faults",
               "The search has stopped because no dump")
        self.assertNotIn("--time-limit", done.stdout)

    def test_a_search_is_refused_with_each_obstacle_on_a_line(self):
        self.write(PEERS)
        for command in "check", "hunt":
            expect(self.call(command, *self.spoiled("start")), 65, "'sweep' still simulates")
        done = self.call("sweep", *self.spoiled("unmarked"))
        expect(done, 65)
        self.assertEqual(done.stdout, "scrutineer: no dump\n  also: no socket\n")


if __name__ == "__main__":
    unittest.main()
