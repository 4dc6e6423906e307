"""A lease's finding is a timeline on one screen, and blames the code that has to change."""
import json
import shutil
import unittest

from projects import NODES, ProjectCase
from running import HERE, expect, last_screen, only_with_all, run, sets

SCRIPT = "10 | if redis.call('exists', KEYS[1]) == 1 then"


class Renewal(ProjectCase):
    def setUp(self):
        super().setUp()
        shutil.copy(NODES / "renewal" / "election.py", self.root)
        expect(self.scrutineer("init", "python", "election.py"), 0)
        self.program = "--python", "scrutineer_adapter.py"

    def test_the_last_screen_has_the_events_and_the_script(self):
        done = self.scrutineer("sweep", *self.program, "--trace", "t.json", calls="60k")
        self.assertEqual(done.stdout.count("Two nodes lead at once"), 1)
        self.assertLess(done.stdout.index(SCRIPT), done.stdout.index("to look for other causes"))
        expect(last_screen(done), 1, "Two nodes lead at once for at least", " pauses for ",
               "renews the lease of n", "election.py:40", SCRIPT, "found in simulated run")
        self.assertNotRegex(done.stdout, r"step \d")
        shown = self.scrutineer("show", "t.json").stdout
        self.assertIn(shown.split("\n\n", 1)[1], done.stdout)
        expect(self.scrutineer("show", "t.json", "--full"), 0, "both led from",
               "the timer of election.py:34 (1s) fires")
        expect(self.scrutineer("replay", "t.json", *self.program), 0, "is violated at step")

    def test_a_search_has_a_timeline_too(self):
        expect(self.scrutineer("check", *self.program, "--servers", 2,
                               *sets(max_pause="4s", max_delay=0)),
               1, "Two nodes lead at once", "4 s the lease of n1 runs out",
               "n1 begins to lead without the lease", SCRIPT)

    def change(self, old, new):
        file = self.root / "election.py"
        self.assertIn(old, file.read_text())
        file.write_text(file.read_text().replace(old, new))

    def test_a_key_that_is_overwritten_has_not_run_out(self):
        for old, new in ("nx=True, ex=LEASE_SECONDS", "px=900"), (", px=900", ""):
            self.change(old, new)
            done = self.scrutineer("simulate", *self.program, "--seed", 1, "--walks", 100,
                                   "--property", "single_leader")
            expect(done, 1, "takes away the lease of", "37 > return bool(self.client.set(")

    def test_a_second_key_is_not_taken_for_a_theft(self):
        adapter = self.root / "scrutineer_adapter.py"
        adapter.write_text(adapter.read_text().replace('lease="leader"', ""))
        self.change("TRUST_SECONDS = 3", "TRUST_SECONDS = 7")
        self.change("self.until = until", "self.until = until; self.client.set('seen', 1, ex=60)")
        done = self.scrutineer("simulate", *self.program, "--seed", 1, "--walks", 100,
                               "--property", "single_leader")
        expect(done, 1, "Two nodes lead at once")
        self.assertNotRegex(done.stdout, "takes away|frees the lease")

    def test_a_search_does_not_blame_the_sleep_between_polls(self):
        self.change("TRUST_SECONDS = 3", "TRUST_SECONDS = 7")
        expect(self.scrutineer("check", *self.program, "--servers", 2, *sets(max_delay=0)), 1,
               "31 > self.until = until")

    @only_with_all
    def test_a_campaign_that_fails_for_ever_is_blamed_and_not_a_poll(self):
        self.change(", ex=LEASE_SECONDS", "")
        self.change("redis.call('expire', KEYS[1], ARGV[2])", "1")
        self.change("time.sleep(1)", "self.poll()")
        self.change("    def acquire(", """    def poll(self):
        for _ in range(9):
            time.sleep(0.11)
            try:
                self.client.get("settings")
            except redis.RedisError:
                pass

    def acquire(""")
        done = self.scrutineer("simulate", *self.program, "--seed", 1, "--walks", 30,
                               "--servers", 3, "--property", "recovers")
        expect(done, 1, "keeps sending SET leader", "> return bool(self.client.set(")
        self.assertRegex(done.stdout, r"n\d and n\d end as follower")

    def test_a_gate_prints_one_cause_once(self):
        (self.root / "gate.toml").write_text("".join(
            f'[[run]]\nname = "{name}"\npython = "scrutineer_adapter.py"\n{lines}\n'
            for name, lines in (("search", 'servers = 2\nmax_pause = "4s"\nmax_delay = 0'),
                                ("one", 'search = "simulate"\nallow_limits = true\nseed = 1'),
                                ("two", 'search = "simulate"\nallow_limits = true\nseed = 2'))))
        done = self.scrutineer("suite", "gate.toml", "--quiet")
        self.assertEqual(done.stdout.count(SCRIPT), 1)
        expect(last_screen(done), 3, "Two nodes lead at once for at least", SCRIPT,
               "3 runs blame this code", "FAILED")

    def test_a_second_init_passes_only_if_the_adapter_works(self):
        expect(self.scrutineer("init", "python", "election.py"), 0, "only tries it", "leads after")
        adapter = self.root / "scrutineer_adapter.py"
        adapter.write_text(adapter.read_text().replace("node.is_leader()", "False"))
        expect(self.scrutineer("init", "python", "election.py"), 2, "nobody leads",
               "cannot check this election yet")
        self.assertIn("lambda: False", adapter.read_text())


class Blame(ProjectCase):
    def blamed(self, file, mistake):
        """Returns the screen of a sweep's finding, and the source of the line that it blames."""
        file = HERE / "verdicts" / file
        done = run("sweep", "--python", file, *sets(mistake=mistake), "--no-recovery", "--json",
                   self.root / "j", calls="40k")
        place = json.loads((self.root / "j").read_text())["findings"][0]["place"]
        return last_screen(done), file.read_text().splitlines()[int(place.split(":")[1]) - 1]

    def test_a_late_release_is_blamed_although_a_pause_explains_the_overlap(self):
        screen, line = self.blamed("job.py", "frees_any")
        expect(screen, 1, "takes away the lease of n", "with DEL lock")
        self.assertIn('self.store.delete("lock")', line)

    def test_a_long_job_is_blamed_where_it_waits(self):
        screen, line = self.blamed("job.py", "works_long")
        expect(screen, 1, "for 20 s after", "leads for 26 s")
        self.assertIn("time.sleep(26", line)

    def test_a_call_that_hangs_is_blamed_before_the_timer_of_another_thread(self):
        self.assertIn('self.store.get("invoices")', self.blamed("job.py", "hangs")[1])

    def test_a_leader_that_asks_its_clock_is_blamed_where_it_sets_the_end(self):
        screen, line = self.blamed("service.py", "outlasts")
        expect(screen, 1, "8 s n2 stops leading The store", "for 6 s after", "leads for 8 s")
        self.assertIn("self.until = begin +", line)


if __name__ == "__main__":
    unittest.main()
