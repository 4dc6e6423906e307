"""Races, failures, signals and exits in ordinary Go, on the small nodes of events/."""
import socket
import unittest

from running import HERE, expect, run, sets

NEVER_BAD = ["--property", "no_panic", "--holds", 'a.seen ~= "bad"']


def check(case, *words, servers=1, **variables):
    return run("check", "--go", HERE / "events", "--threads", 1, "--servers", servers, *NEVER_BAD,
               *words, CASE=case, **variables)


def line_of(file, text):
    lines = (HERE / "events" / file).read_text().splitlines()
    return f"{file}:{next(k for k, line in enumerate(lines, 1) if text in line)}"


class Events(unittest.TestCase):
    def is_found(self, case, settings, *parts, servers=1):
        with self.subTest(case):
            expect(check(case, *settings, servers=servers), 1, *parts)
            expect(check(case, *settings, servers=servers, FIXED="1"), 0)

    def test_a_read_before_the_first_lock_is_a_race(self):
        for place in ("an atomic", "a sync.Map", "a variable", "a map", "a global", "a file"):
            with self.subTest(place):
                expect(check("reads " + place, *sets(max_preemptions=1), servers=2), 1,
                       "the handler of Early is preempted before the lock")
        self.is_found("reads a field", sets(max_preemptions=1), "is preempted before the lock",
                      servers=2)
        expect(check("reads after a reply", *sets(max_preemptions=1), servers=2), 1,
               "before the lock")

    def test_a_handler_that_reads_nothing_has_no_choice(self):
        done = check("reads nothing", "--full", *sets(max_preemptions=1), servers=2, FIXED="1")
        expect(done, 0, "ReceivePlain")
        self.assertNotIn("DelayInReceive", done.stdout)

    def test_others_pass_an_outer_lock(self):
        delay = "the handler of Nested is preempted before the lock"
        self.is_found("under a shared lock", sets(max_preemptions=1), delay, servers=2)
        expect(check("under a peer's lock", *sets(max_preemptions=1), servers=2), 1, delay)

    def test_a_delay_under_a_lock_shows_no_change_half_done(self):
        expect(check("half done", *sets(max_preemptions=1), "--reaches", 'a.seen == "done"'), 0)

    def test_a_timer_fires_before_it_is_stopped(self):
        self.is_found("stops too late", sets(max_preemptions=1), "too late to stop it")

    def test_a_write_fails(self):
        failing = sets(max_write_failures=1)
        self.is_found("write", failing, "fails to write data/new at " +
                      line_of("faults.go", 'WriteFile("data/new"'))
        expect(check("write at the start", *failing), 1, "the start fails to write data/new")
        expect(check("sync", *failing), 1, "fails to sync .")
        expect(check("setup", *failing, "--allow", "max_write_failures"), 0)

    def test_a_dial_fails(self):
        for way in ("net", "rpc", "http"):
            with self.subTest(way):
                expect(check("dial by " + way, *sets(max_dial_failures=1), servers=2), 1,
                       "fails to dial n2:7000 at " + line_of("faults.go", f'"{way}": '))

    def test_a_signal_comes(self):
        self.is_found("signal to a channel", sets(max_signals=1), "SIGHUP")
        expect(check("signal to a context", *sets(max_signals=1)), 1, "SIGTERM")
        expect(check("fatal after a signal", *sets(max_signals=1)), 0)

    def test_a_process_that_ends_is_down_and_starts_again(self):
        for case in ("main returns", "status 0"):
            expect(check(case, "--reaches", 'a.seen == "back"'), 0)
        expect(check("main leaves"), 1, "bad")
        expect(check("ends at once"), 65, "the process ends in its first start")
        expect(check("works until the end", *sets(max_preemptions=1)), 1, "before the process ends")

    def test_an_exit_after_a_failure_is_meant_but_a_bug_is_not(self):
        for way, status in ("fatal", 0), ("panic", 0), ("quote", 0), ("assertion", 1), ("nil", 1):
            with self.subTest(way):
                expect(check(way + " after a failure", *sets(max_write_failures=1)), status)

    def test_the_adapter_says_that_an_exit_is_meant(self):
        place = line_of("main.go", "os.Exit(1)")
        expect(check("status 1"), 1, f'sim.MayExit("{place}")')
        expect(check("status 1", "--full", MAY_EXIT=place), 0, "an exit is meant if it has", place)
        expect(check("fatal", MAY_EXIT="lease"), 0)
        expect(check("fatal", MAY_EXIT=place), 1, "lost the lease")
        expect(check("panic", "--full", MAY_EXIT=""), 0, "each exit is meant")

    def test_a_sweep_of_code_that_writes_files_says_that_it_left_out_a_power_loss(self):
        for case, is_on, is_named in (("fatal after a failure", "false", True),
                                      ("fatal after a failure", "true", False),
                                      ("signal to a context", "false", False)):
            done = run("sweep", "--go", HERE / "events", "--servers", 1, "--quiet",
                       "--property", "no_panic", *sets(power_loss=is_on), CASE=case)
            self.assertIn("proved with", done.stdout)
            self.assertEqual("a power loss" in done.stdout, is_named, done.stdout)

    def test_a_codec_runs(self):
        expect(check("codec", servers=2), 1)
        expect(check("codec", "--reaches", 'a.seen == "done"', servers=2, FIXED="1"), 0)

    def test_no_code_catches_a_gap(self):
        for case, text in (("time of a file", "a file has no time"),
                           ("owner of a file", "a file has no owner"),
                           ("system file", "lacks the system's /etc/machine-id"),
                           ("ConnContext", "cannot call ConnContext"),
                           ("TCPConn", "only the methods of its interface"),
                           ("own bytes", "the bytes of a connection are not simulated")):
            with self.subTest(case):
                expect(check(case), 65, "main.go:", text)

    def test_the_dial_of_a_dependency_is_refused(self):
        with socket.create_server(("127.0.0.1", 0)) as own:
            done = check("dependency", ADDRESS=f"127.0.0.1:{own.getsockname()[1]}")
        expect(done, 65, "library runs as it is, and dials")


if __name__ == "__main__":
    unittest.main()
