"""`replay --debug` with the real Delve and pdb, on one small election in both languages."""
import os
import pathlib
import pty
import select
import shutil
import signal
import sys
import tempfile
import time
import unittest

from running import HERE, ROOT, expect, python, run

# Delve refuses a Go that is newer than itself. Debian's two belong together.
if "DLV" not in os.environ:
    os.environ.update(DLV="/usr/bin/dlv", GO="/usr/bin/go")
os.environ.update(PYTHON=sys.executable, TERM="dumb")
PATIENCE_S = 600


class Terminal:
    def __init__(self, words, folder):
        self.pid, self.line = pty.fork()
        if self.pid == 0:
            os.chdir(folder)
            os.execve(os.environ["SCRUTINEER"], ["scrutineer", *words],
                      {**os.environ, "XDG_CONFIG_HOME": str(folder)})

    def type(self, keys=""):
        """Returns what appears until the next prompt, or until the end."""
        os.write(self.line, keys.encode())
        text = b""
        while not text.endswith((b"(dlv) ", b"(Pdb) ")):
            assert select.select([self.line], [], [], PATIENCE_S)[0], text
            try:
                text += os.read(self.line, 4096)
            except OSError:
                break
        return text.decode()

    def status(self):
        return os.waitstatus_to_exitcode(os.waitpid(self.pid, 0)[1])


class Cases:
    """n2 votes in step 2, crashes in step 3, stands in step 5, and wins in step 8."""

    @classmethod
    def setUpClass(cls):
        cls.folder = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory(" mine")))
        shutil.copytree(HERE / "debug", cls.folder, dirs_exist_ok=True)
        cls.source = (cls.folder / cls.file).read_text()
        expect(run("check", *cls.code, "--set", "max_crashes=1", "--property", "single_leader",
                   "--threads", 1, "--trace", "found.json", cwd=cls.folder), 1, "in 8 steps")

    def open(self, *words, trace="found.json"):
        terminal = Terminal(["replay", trace, "--debug", *words], self.folder)
        self.addCleanup(os.close, terminal.line)
        return terminal

    def expect_stop(self, text, comment):
        self.assertRegex(text, f"(?m)^[-=]>.* {comment}\r$")

    def leave(self, terminal):
        terminal.type("exit\n")
        self.assertEqual(terminal.status(), 0)

    def refusal(self, *words, **variables):
        return run("replay", "found.json", "--debug", *words, cwd=self.folder, **variables)

    def change_to(self, source):
        self.addCleanup((self.folder / self.file).write_text, self.source)
        (self.folder / self.file).write_text(source)

    def test_another_step_stops_on_its_own_line(self):
        terminal = self.open(*self.code, "--step", "5")
        self.expect_stop(terminal.type(), "stands")
        self.leave(terminal)

    def test_the_blamed_step_begins_in_the_middle_of_a_line_and_the_user_may_think(self):
        terminal = self.open(*self.code)
        self.expect_stop(terminal.type(), "wins")
        time.sleep(2.5)  # longer than a step may take
        self.assertIn("pick me", terminal.type("p motto\n"))
        self.assertIn("false", terminal.type(f"p {self.receiver}.leads\n").lower())
        end = terminal.type("continue\n")
        self.assertIn("The step is over.", end)
        if end.endswith("(dlv) "):
            terminal.type("exit\n")
        self.assertEqual(terminal.status(), 0)

    def test_a_simulated_run_stops_on_the_blamed_line(self):
        expect(run("simulate", *self.code, "--property", "single_leader", "--seed", 1,
                   "--trace", "simulated.json", cwd=self.folder), 1)
        terminal = self.open(*self.code, trace="simulated.json")
        self.expect_stop(terminal.type(), "wins")
        self.leave(terminal)

    def test_changed_code_stops_at_the_first_line(self):
        self.change_to("\n" * 50 + self.source)
        terminal = self.open(*self.code, "--step", "5")
        text = terminal.type()
        self.assertIn("no longer reaches", text)
        self.assertRegex(text, "(?m)^[-=]>.*(first|if !v.hasVoted)")
        self.leave(terminal)

    def test_steps_without_code_are_refused(self):
        expect(self.refusal(*self.code, "--step", 3), 64, "Crash(n2), runs none of your code")
        expect(self.refusal(*self.code, "--step", 9), 64, "0 to 8")
        old, new, step = self.idleness
        self.change_to(self.source.replace(old, new))
        terminal = self.open(*self.code, "--step", step)
        self.assertRegex(terminal.type(), "(?s)leaves the trace.*runs none of your code")
        self.assertEqual(terminal.status(), 64)


class Delve(Cases, unittest.TestCase):
    code, file, receiver = ["--go", "."], "voter.go", "v"
    idleness = "v.ask()", "false", "8"  # a change after which this step runs nothing

    def test_a_missing_or_failing_delve_is_named(self):
        expect(self.refusal(*self.code, DLV="./absent"), 65, "needs Delve", "go install")
        expect(self.refusal(*self.code, DLV="false"), 65, "Delve did not reach the step")


class Pdb(Cases, unittest.TestCase):
    code, file, receiver = ["--python", "adapter.py"], "voter.py", "self"
    idleness = "time.sleep(1)", "return", "5"

    def test_a_node_program_with_our_runtime_and_signals(self):
        terminal = self.open(*python("adapter.py"), "--step", "2")
        self.assertIn("receive()", terminal.type())
        self.assertIn("'n1'", terminal.type("p src\n"))
        os.kill(terminal.pid, signal.SIGINT)
        self.assertIn("receive()", terminal.type("next\n"))
        os.kill(terminal.pid, signal.SIGTERM)
        terminal.type()
        self.assertEqual(terminal.status(), 143)

    def test_other_programs_and_models_are_refused(self):
        starter = python(ROOT / "examples/nodes/starter/election.py")
        for code, text in (starter, "has no debugger"), ([], "is of a model"):
            trace = self.folder / "other.json"
            run("check", *code, "--max-term", 1, "--property", "leader_elected", "--trace", trace)
            expect(run("replay", trace, *code, "--debug"), 64, text)
        expect(run("replay", trace, "--step", 1), 64, "--step goes with --debug")


if __name__ == "__main__":
    unittest.main()
