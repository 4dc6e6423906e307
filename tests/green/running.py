"""Runs the program on small elections in Go and Python. SCRUTINEER names the program."""
import json
import os
import pathlib
import shlex
import subprocess
import sys
import tempfile
import unittest

HERE = pathlib.Path(__file__).resolve().parent
ROOT = HERE.parent.parent
RUNS_ALL = bool(os.environ.get("SCRUTINEER_TEST_ALL"))
only_with_all = unittest.skipUnless(RUNS_ALL, "needs test --all")


def sample(step, cases):
    """Returns the first case and then one in `step`; with `test --all`, every case."""
    return cases if RUNS_ALL else cases[::step]


def folder_of(case):
    """Returns an empty folder that lasts as long as the test case."""
    folder = tempfile.TemporaryDirectory()
    case.addCleanup(folder.cleanup)
    return pathlib.Path(folder.name)


def environment(words, calls="3M" if RUNS_ALL else "200k", **variables):
    """Gives a sweep a budget in calls, unless the test is about its time limit."""
    budget = "" if "--time-limit" in words else calls
    return {**os.environ, "SCRUTINEER_SWEEP_CALLS": budget, **variables}


def run(*words, cwd=ROOT, **variables):
    """Returns the finished process, with both of its streams in `stdout`."""
    return subprocess.run([os.environ["SCRUTINEER"], *map(str, words)], cwd=cwd, text=True,
                          env=environment(words, **variables), stdout=subprocess.PIPE,
                          stderr=subprocess.STDOUT, check=False)


def last_screen(done):
    """Returns the finished process with only the last 40 lines of its output."""
    done.stdout = "\n".join(done.stdout.splitlines()[-40:])
    return done


def result_of(*words, cwd=ROOT, **variables):
    """Returns what `--json` writes."""
    done = subprocess.run([os.environ["SCRUTINEER"], *map(str, words), "--json", "-"], cwd=cwd,
                          text=True, env=environment(words, **variables), capture_output=True,
                          check=False)
    assert done.stdout, done.stderr
    return json.loads(done.stdout)


def python(path):
    """Returns the options that name a program in Python."""
    return ["--node", f"'{sys.executable}' '{path}'"]


def quirky(quirks):
    """Returns the options that name quirks/election.py with these quirks."""
    option, command = python(HERE / "quirks/election.py")
    return [option, f"{command} {quirks}"]


def quirky_suite(folder, quirks, lines):
    """Writes a suite with one run of that program, and returns its path."""
    command = json.dumps(shlex.split(quirky(quirks)[1]))
    (folder / "suite.toml").write_text(f"[[run]]\nnode = {command}\n{lines}\n")
    return folder / "suite.toml"


def sets(**settings):
    return [word for key, value in settings.items() for word in ("--set", f"{key}={value}")]


def expect(done, status, *parts):
    assert done.returncode == status, f"exit {done.returncode}, not {status}:\n{done.stdout}"
    text = " ".join(done.stdout.split())
    for part in parts:
        assert part in text, f"no '{part}' in:\n{done.stdout}"
