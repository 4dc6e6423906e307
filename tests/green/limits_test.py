"""A time limit and a signal end each phase, from the build of Go to the replay of a finding."""
import os
import pathlib
import shutil
import signal
import subprocess
import time
import unittest
from concurrent.futures import ThreadPoolExecutor

from running import ROOT, expect, folder_of, quirky, quirky_suite, run, sample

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
                self.assertEqual(process.wait(60), 130)
                self.expect_no_compiler()


class SlowPrograms(unittest.TestCase):
    """The program stalls for an hour at some request, so only the limit can end the command."""

    def start(self, command, quirks, answers):
        count = folder_of(self) / "count"
        count.touch()
        program = [] if command[0] == "suite" else quirky("stalls " + quirks)
        process = subprocess.Popen(
            [os.environ["SCRUTINEER"], *map(str, command), *program, "--node-timeout", "2h"],
            stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
            env={**os.environ, "COUNT": str(count), "ANSWERS": str(answers)})
        self.addCleanup(process.kill)
        return process, lambda: count.stat().st_size

    def cases(self):
        """Returns commands, each with places all over its requests."""
        small = ["--servers", 2, "--max-term", 1, "--threads", 1]
        cases = []
        for command, quirks in ((["check"], ""), (["check"], "votes_twice"), (["check"], "hides"),
                                (["check", "--search", "cover"], "votes_twice"),
                                (["check", "--property", "recovers"], ""),
                                (["hunt"], "votes_twice"), (["possible"], ""),
                                (["simulate", "--seed", 1], "votes_twice"),
                                (["sweep", "--no-recovery"], "votes_twice")):
            process, requests = self.start(command + small, quirks, 10**9)
            process.communicate()
            cases += [(command + small, quirks, (requests() - 1) * percent // 100)
                      for percent in (10, 30, 50, 70, 90, 100)]
        return sample(5, cases)

    def end_by_limit(self, command, quirks, answers):
        process, _ = self.start([*command, "--time-limit", "2s"], quirks, answers)
        report = process.communicate(timeout=120)[0]
        # A sweep of two servers can never hold, and says so with 3.
        others = {"": [], "votes_twice": [1, 3], "hides": [65]}[quirks]
        self.assertIn(process.returncode, [2, *others], report)

    def end_by_signal(self, command, quirks, answers):
        process, requests = self.start(command, quirks, answers)
        wait_until(lambda: requests() > answers)
        process.terminate()
        report = process.communicate(timeout=120)[0]
        self.assertIn(process.returncode, [143] + [65] * (quirks == "hides"), report)
        self.assertNotIn("HOLDS", report)

    def test_a_limit_and_a_signal_end_any_request(self):
        with ThreadPoolExecutor(8) as pool:
            ends = [(case, pool.submit(end, *case)) for case in self.cases()
                    for end in (self.end_by_limit, self.end_by_signal)]
        for case, end in ends:
            with self.subTest(case):
                end.result()

    def test_the_budget_of_a_run_ends_its_spot_checks(self):
        suite = quirky_suite(folder_of(self), "stalls",
                             'servers = 2\nmax_term = 1\nbudget = { time = "2s" }')
        process, _ = self.start(["suite", suite], "", 1000)
        report = process.communicate(timeout=120)[0]
        self.assertEqual(process.returncode, 2, report)

    def test_a_growing_list_takes_few_requests_before_the_search(self):
        process, requests = self.start(["hunt", "--max-term", 1], "grows votes_twice", 10**9)
        self.assertIn("VIOLATED: election_safety in 6 steps", process.communicate()[0])
        self.assertLess(requests(), 2000)

    def test_a_signal_while_the_program_starts_leaves_a_report(self):
        for command in "sweep", "check", "simulate":
            process, requests = self.start([command], "", 0)
            wait_until(lambda: requests() > 0)
            process.terminate()
            report = process.communicate(timeout=120)[0]
            self.assertEqual(process.returncode, 143, report)
            self.assertIn("INCOMPLETE", report)

    def test_a_slow_answer_is_no_hang(self):
        expect(run("check", "--servers", 2, "--max-term", 1, "--threads", 1, *quirky("slow_vote"),
                   "--node-timeout", "1s", SLOW="1.5"), 0, "HOLDS")

    def test_a_hang_leaves_a_short_sweep_the_time_to_report_it(self):
        expect(run("sweep", *quirky("slow_vote"), "--node-timeout", "1s", "--time-limit", "20s",
                   SLOW="3600"), 1, "VIOLATED: no_panic", "did not answer")

    def test_the_first_step_of_a_process_may_be_slow(self):
        words = ["check", "--servers", 2, "--max-term", 1, "--threads", 1]
        expect(run(*words, *quirky("cold"), COLD="2.2"), 0)
        expect(run(*words, *quirky("cold"), "--node-timeout", "20ms", COLD="3600"), 1,
               "did not answer within 0.3 s (--node-timeout allows more)")


if __name__ == "__main__":
    unittest.main()
