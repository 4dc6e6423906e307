"""Settings that count ticks are given and suggested as times. The tick is 2 s, unless said."""
import json
import pathlib
import re
import shlex
import subprocess
import unittest

from running import HERE, expect, folder_of, python, result_of, run, sets

LEASE = python(HERE / "times/lease.py")
NODE = f"node = {json.dumps(shlex.split(LEASE[1]))}\n"
CHECK = ["check", "--threads", "1", "--max-states", "1"]
SWEEP = ["sweep", "--no-recovery"]
BETWEEN = "3s, which is not a whole number of ticks of 2s; accepted: 2s or 4s, or a finer tick"


def check(tick_s: float = 2, **settings: object) -> subprocess.CompletedProcess[str]:
    return run(*CHECK, *LEASE, *sets(**settings), TICK_S=str(tick_s))


class Typed(unittest.TestCase):
    def test_a_time_becomes_ticks(self) -> None:
        times = sets(max_delay="1.5s", max_pause="500ms", max_drift="1m", memory="2s", max_ticks=7)
        found = result_of(*CHECK, *LEASE, *times, TICK_S="0.5")["settings"]
        for key, ticks in dict(max_delay=3, max_pause=1, max_drift=120, memory=4,
                               max_ticks=7).items():
            self.assertEqual(found[key], ticks, key)

    def test_a_report_spells_the_time(self) -> None:
        expect(check(max_drift="4s"), 2, "max_drift=4s", "max_drift 4s")

    def test_a_bare_number_needs_a_tick_of_a_second(self) -> None:
        expect(check(1, max_drift=4), 2, "max_drift 4s")
        expect(check(max_drift=0, max_pause="any"), 2)
        for command in "check", "hunt", "simulate", "sweep", "grow", "explore":
            expect(run(command, *LEASE, *sets(max_drift=4)), 65,
                   "max_drift=4 is ambiguous, since a tick is 2s; accepted: 4s, or 8s for 4 ticks")

    def test_only_what_works_is_offered(self) -> None:
        expect(check(memory=3), 65, "3s with a finer tick in the adapter, or 6s for 3 ticks")
        expect(run(*SWEEP, *LEASE, *sets(max_pause=3)), 65, "accepted: 3s, or 6s for 3 ticks")
        self.assertNotIn("for 300", check(max_pause=300).stdout)
        expect(check(max_pause=600), 65, "accepted: a time from 0 to 510s in ticks of 2s, or any")

    def test_a_time_between_ticks_is_refused(self) -> None:
        expect(check(max_delay="3s"), 65, "max_delay is " + BETWEEN)
        expect(run(*SWEEP, *LEASE, *sets(memory="3s")), 65, "memory is " + BETWEEN)

    def test_other_texts_are_refused(self) -> None:
        for text in "-2s", "s", "2.0.0s", "1.5", "2sec", "512s", "9" * 400 + "s":
            expect(check(max_delay=text), 65, "accepted: a time from 0 to 510s")


class Files(unittest.TestCase):
    def file(self, text: str) -> pathlib.Path:
        path = folder_of(self) / "file.toml"
        path.write_text(text)
        return path

    def test_a_number_counts_ticks(self) -> None:
        path = self.file(NODE + 'max_delay = 2\nmax_pause = "2s"\nmemory = "10s"\n')
        expect(run(*CHECK, path), 2, "max_delay 4s", "max_pause 2s", "memory 10s")

    def test_a_search_needs_whole_ticks(self) -> None:
        path = self.file(NODE + 'max_delay = "3s"\n')
        expect(run(*CHECK, path), 65, "file.toml: max_delay is " + BETWEEN)
        expect(run(*CHECK, path, *sets(max_delay="2s")), 2)

    def test_only_a_simulated_run_of_a_suite_takes_a_time_between_ticks(self) -> None:
        text = f'[[run]]\n{NODE}max_delay = "3s"\nproperties = ["single_leader"]\n'
        expect(run("suite", "--list", self.file(text)), 65, "file.toml:3: max_delay is " + BETWEEN)
        expect(run("suite", "--list", self.file(text + 'search = "simulate"\n')), 0)

    def test_a_gate_has_the_exact_time_in_its_simulation(self) -> None:
        gate = folder_of(self) / "gate.toml"
        expect(run(*SWEEP, *LEASE, *sets(max_delay=0, max_pause="3s", max_drift=0),
                   "--write-suite", gate, calls="100k"), 0)
        for entry in gate.read_text().split("[[run]]")[1:]:
            self.assertIn(f'max_pause = "{3 if "simulate" in entry else 2}s"', entry)
        self.assertIn('"3s"', gate.read_text())
        expect(run("suite", gate), 0)


class Suggestions(unittest.TestCase):
    def test_each_command_of_a_sweep_works(self) -> None:
        result = result_of(*SWEEP, *LEASE, *sets(max_delay="7s", max_pause="1s"), calls="30k")
        commands = set(re.findall(r'"command": ("(?:[^"\\]|\\.)*")', json.dumps(result)))
        self.assertTrue(commands)
        for command in map(json.loads, commands):
            self.assertNotRegex(command, r"max_(delay|pause|drift)=[1-9]\d*( |$)")
            expect(run(*shlex.split(command)[1:]), 1, "single_leader")

    def test_the_line_passes_with_passes(self) -> None:
        done = run(*SWEEP, *LEASE, "--prove", *sets(max_delay="8s"), calls="300k")
        options = re.findall(r"--set \S+", " ".join(done.stdout.split("passes with")[1]
                                                    .split("\n\n")[0].split()))
        self.assertRegex(" ".join(options), r"=[1-9]\d*s")
        expect(run(*SWEEP, *LEASE, *" ".join(options).split(), calls="100k"), 0)


if __name__ == "__main__":
    unittest.main()
