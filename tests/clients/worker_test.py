"""The last screen of a worker on client-go names the line or the option that has to change."""
import pathlib
import unittest

from client_project import Project
from running import expect, last_screen, run

PROJECT = Project("worker", has_own_pins=True)
NO_BATCH = ("working.Lock() // let", "// let"), ("time.Sleep(8", "// (8")


class Worker(unittest.TestCase):
    def screen_with(self, *changes):
        PROJECT.take(pathlib.Path(__file__).with_name("worker"))
        main = PROJECT.folder / "main.go"
        for old, new in changes:
            self.assertIn(old, main.read_text())
            main.write_text(main.read_text().replace(old, new))
        return last_screen(run("sweep", "--go", ".", cwd=PROJECT.folder))

    def test_a_batch_that_outlasts_the_lease(self):
        screen = self.screen_with()
        expect(screen, 1, "Two nodes lead at once for 3.", "time.Sleep(8 * time.Second)",
               "> working.Lock() // let the batch finish", "client-go cancels the context")
        self.assertRegex(run("show", "--full", cwd=PROJECT.folder).stdout,
                         r"(?m)^ +\d+ +the timer of main.go:\d+ \(\w+\) fires")
        self.assertNotIn("lastEvent", run("show", "--from", 1, cwd=PROJECT.folder).stdout)

    def test_a_gate_shows_that_batch_once(self):
        PROJECT.take(pathlib.Path(__file__).with_name("worker"))
        (PROJECT.folder / "gate.toml").write_text(
            '[defaults]\ngo = "."\nservers = 2\nmax_delay = 0\n'
            '[[run]]\nname = "hunt"\nsearch = "hunt"\ndirected_runs = 500\n'
            '[[run]]\nname = "runs"\nsearch = "simulate"\nruns = 30\n')
        done = run("suite", "gate.toml", "--quiet", cwd=PROJECT.folder)
        self.assertEqual(done.stdout.count("Two nodes lead at once"), 1)
        expect(last_screen(done), 3, "time.Sleep(8 * time.Second)", "2 runs blame this code")

    def test_a_release_before_the_work_has_stopped(self):
        expect(self.screen_with(("ReleaseOnCancel: false", "ReleaseOnCancel: true"), *NO_BATCH),
               1, "Two nodes lead at once for 3.", "ReleaseOnCancel is true", "Set it to false")

    def test_replicas_that_share_an_identity(self):
        expect(self.screen_with(("{Identity: id}", "{Identity: id[:0] + namespace}")), 1,
               "Two nodes lead at once", 'both have the identity "default"')

    def test_work_that_ignores_its_context(self):
        screen = self.screen_with(("WithCancel(ctx)", "WithCancel(election)"),
                                  ("os.Exit(1)", "select {}"), *NO_BATCH)
        expect(screen, 1, "Two nodes lead at once", "client-go cancels the context",
               "> OnStartedLeading: func(")

    def test_a_renew_deadline_that_is_too_long(self):
        expect(self.screen_with(("RenewDeadline:   10", "RenewDeadline:   14"), *NO_BATCH),
               1, "for 15 s after", "leads for 16 s", "Lower RenewDeadline")


if __name__ == "__main__":
    unittest.main()
