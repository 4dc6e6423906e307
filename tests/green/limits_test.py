"""Limits hold while Go builds: a time limit that the user gives, and Ctrl-C."""
import os
import pathlib
import shutil
import signal
import subprocess
import time
import unittest

from running import ROOT, expect, folder_of, run

PACKAGE = ROOT / "examples/go/incident/correct"
# A build that never ends. It has a child, as the real one has its compilers.
ENDLESS_GO = """#!/bin/sh
[ "$1" = env ] && [ "$2" = GOROOT ] && exec echo /nowhere
[ "$1" = build ] || exec '{go}' "$@"
sleep 1000 &
echo $! >'{folder}/pid.new' && mv '{folder}/pid.new' '{folder}/pid'
wait
"""


def wait_until(is_so):
    for _ in range(6000):
        if is_so():
            return
        time.sleep(0.01)
    raise AssertionError("it did not happen within a minute")


def runs(pid):
    try:
        return pathlib.Path(f"/proc/{pid}/stat").read_text().rsplit(")", 1)[1].split()[0] != "Z"
    except (FileNotFoundError, ProcessLookupError):
        return False


class Builds(unittest.TestCase):
    def setUp(self):
        self.folder = folder_of(self)
        go = self.folder / "go"
        go.write_text(ENDLESS_GO.format(go=shutil.which("go"), folder=self.folder))
        go.chmod(0o755)
        self.variables = {"GO": str(go), "XDG_CACHE_HOME": str(self.folder / "cache")}
        self.pid = self.folder / "pid"

    def expect_no_compiler(self):
        if self.pid.exists():
            wait_until(lambda: not runs(int(self.pid.read_text())))
            self.pid.unlink()

    def test_a_time_limit_ends_the_build(self):
        suite = self.folder / "suite.toml"
        suite.write_text(f'[[run]]\nname = "one"\ngo = "{PACKAGE}"\n')
        commands = [[name, "--go", PACKAGE, "--time-limit", "300ms"]
                    for name in ("check", "sweep", "hunt", "simulate", "grow")]
        job = shutil.copytree(ROOT / "tests/released/0840cc01/job-go", self.folder / "job")
        commands.append(["resume", job, "--go", PACKAGE, "--time-limit", "300ms"])
        for command in commands + [["suite", suite, "--deadline", "300ms"]]:
            with self.subTest(command[0]):
                expect(run(*command, **self.variables), 2, "INCOMPLETE")
                self.expect_no_compiler()

    def test_ctrl_c_ends_the_build(self):
        for name in ("check", "sweep"):
            with self.subTest(name), subprocess.Popen(
                    [os.environ["SCRUTINEER"], name, "--go", PACKAGE], stderr=subprocess.DEVNULL,
                    env={**os.environ, **self.variables}, start_new_session=True,
                    preexec_fn=lambda: signal.signal(signal.SIGINT, signal.SIG_DFL)) as process:
                wait_until(self.pid.exists)
                os.killpg(process.pid, signal.SIGINT)
                self.assertIn(process.wait(60), (130, -signal.SIGINT))
                self.expect_no_compiler()


if __name__ == "__main__":
    unittest.main()
