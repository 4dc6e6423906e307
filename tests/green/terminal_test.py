"""Something always moves on a terminal, and Ctrl-C prints the verdict that a sweep has earned."""
import contextlib
import os
import pty
import re
import shutil
import signal
import subprocess
import sys
import termios
import unittest

from projects import INCIDENT, NODES, ProjectCase


class Terminal(ProjectCase):
    def start(self, *words, **variables):
        self.screen, (self.terminal, other) = b"", pty.openpty()
        termios.tcsetwinsize(other, (24, 100))
        self.process = subprocess.Popen(
            [os.environ["SCRUTINEER"], *words], cwd=self.root, stdout=other, stderr=other,
            env={**os.environ, "NO_COLOR": "1", "PYTHON": sys.executable, **variables})
        os.close(other)
        self.addCleanup(os.close, self.terminal)
        self.addCleanup(self.process.wait)
        self.addCleanup(self.process.kill)

    def read_until(self, pattern):
        with contextlib.suppress(OSError):  # the program has ended
            while not re.search(pattern, self.screen):
                self.screen += os.read(self.terminal, 4096)
        self.assertRegex(self.screen, pattern)

    def lines(self):
        """Returns what stays on the terminal."""
        return [one.split("\r\x1b[K")[-1] for one in self.screen.decode().split("\r\n")][:-1]

    def test_a_build_moves_and_an_earned_verdict_fits_one_screen(self):
        slow = self.scratch / "go"
        slow.write_text(f"#!/bin/sh\nuntil [ -e '{slow}.on' ]; do sleep 0.1; done\n"
                        f"exec '{shutil.which('go')}' \"$@\"\n")
        slow.chmod(0o755)
        self.start("sweep", *self.take(INCIDENT / "correct"), "--time-limit", "60s", GO=str(slow))
        self.read_until(rb"(\d+) s  building.*K(?!\1 )\d+ s  building")
        (self.scratch / "go.on").touch()
        self.read_until(rb"so far .*Ctrl-C")
        self.process.send_signal(signal.SIGINT)
        self.read_until(rb"\nnext .*\n")
        self.assertEqual(self.process.wait(), 130)
        report = "\n".join(self.lines())
        self.assertLessEqual(len(self.lines()), 24, report)
        self.assertRegex(report, r"(?s)^incident.*\nnot tried .*\nHOLDS.*proved with servers 3")
        self.assertNotIn("building", report)

    def test_first_walks_and_spot_checks_count(self):
        program = self.take(NODES / "peers")
        self.start("check", *program, "--set", "spot_checks=100", "--time-limit", "60s")
        self.read_until(rb"spot checks of the state: [\d,]+ done")
        self.process.kill()
        self.edit("election.py", "self.term += 1", "self.term += min(range(1, 5_000_000))")
        self.start("check", *program, "--node-timeout", "60s", "--time-limit", "60s")
        self.read_until(rb"first walks through the code: [\d,]+ calls")


if __name__ == "__main__":
    unittest.main()
