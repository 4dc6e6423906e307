#!/usr/bin/env python3
"""Shows that run.py fails whenever it should. Usage: runner_test.py PROGRAM"""
import os
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

HERE = Path(__file__).resolve().parent


class RunnerTest(unittest.TestCase):
    def setUp(self) -> None:
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.script, self.skipped = Path(folder.name, "a.txt"), Path(folder.name, "skipped")

    def expect(self, status: int, script: str, *options: str, **variables: str) -> str:
        self.script.write_text(script)
        environment = dict(os.environ, CI="", SCRUTINEER_TEST_ALL="",
                           SCRUTINEER_SKIPPED_LIST=str(self.skipped)) | variables
        result = subprocess.run([HERE / "run.py", sys.argv[1], self.script, *options],
                                env=environment, capture_output=True, text=True)
        self.assertEqual(result.returncode, status, script + result.stdout + result.stderr)
        self.assertNotIn("Traceback", result.stderr)
        return result.stdout

    def test_the_example_of_the_readme_passes(self) -> None:
        self.expect(0, (HERE / "README.md").read_text().split("```text")[1].split("```")[0])

    def test_each_wrong_expectation_fails_with_its_place_command_and_output(self) -> None:
        command = "$ echo [1,2] | tee full; echo oops >&2; touch blank"
        pairs = [("status 0", "status 1 2"),
                 ("stdout has 1,2", "stdout has oops"),
                 ("stderr lacks 1", "stderr lacks oops"),
                 (r"output has $']\noops'", "output lacks oops"),
                 ("stdout is [1,2]", "stdout is [1"),
                 ("stdout starts [1", "stdout starts 1"),
                 ("stdout ends 2]", "stdout ends 2"),
                 ("stderr matches ^o+ps$", "stderr matches ^ops"),
                 ("stdout json .[0] == 1", "stdout json .[0] == 2"),
                 ("stdout json all(. > 0)", "stdout json .[] == 2"),
                 ("./full json true", "./blank json true"),
                 ("./blank empty", "./full empty"),
                 ("./blank lacks x", "./absent lacks x")]
        self.expect(0, "\n".join(["=== a", command, *(right for right, _ in pairs)]))
        for _, wrong in pairs:
            report = self.expect(1, f"=== a\n{command}\n{wrong}\n")
            self.assertIn("a.txt:2: " if wrong.startswith("status") else "a.txt:3: ", report)
            self.assertIn(f"{command}\n--- stdout\n[1,2]\n\n--- stderr\noops\n", report)

    def test_an_unexpected_status_fails_wherever_it_happens(self) -> None:
        for script in ("=== a\n$ false | cat", "=== a\n$ false; true", "$ false\n=== a\n$ true",
                       "=== a\nfor x in 0 1 0\n$ exit {{x}}\nend", "=== a\n$ false\nonly all"):
            self.assertIn("expected status 0, got 1", self.expect(1, script))

    def test_a_malformed_script_fails(self) -> None:
        self.assertIn("no case to run", self.expect(1, ""))
        for lines in ("stdot has x", "stdout contains x", "stdout has", "stdout lacks {{typo}}",
                      "keep nothing", "end", "for x in 1", "for x\nend", "for x | y\n| 1\nend",
                      "=== no command", "stdout lacks x\n| y"):
            self.assertIn("a.txt:3: ", self.expect(1, f"=== a\n$ true\n{lines}\n"))

    def test_cases_share_only_the_setup_and_can_run_alone(self) -> None:
        case = "$ rm {{name}}\nlet name = other\n"
        script = f"let name = x\nfile x text\n=== good 1\n{case}=== good 2\n{case}=== bad\n$ false"
        self.assertEqual(self.expect(0, script, "good"), "passed: good 1\npassed: good 2\n")
        self.expect(1, script)
        self.expect(1, script, "no such title")

    def test_a_missing_tool_is_listed_and_fails_in_ci(self) -> None:
        script = "=== a\nneeds no-such-tool\n$ true"
        self.expect(77, script)
        self.assertIn("a: no-such-tool is missing", self.skipped.read_text())
        self.expect(1, script, CI="true")

    def test_the_size_and_the_sanitizer_choose_what_runs(self) -> None:
        for status, lines in (0, "$ true\n[all] $ false"), (77, "only all\n$ false"):
            self.expect(status, f"=== a\n{lines}")
            self.expect(1, f"=== a\n{lines}", SCRUTINEER_TEST_ALL="1")
        self.expect(77, "=== a\nonly unsanitized\n$ false", "--sanitized")
        self.expect(1, "=== a\nonly unsanitized\n$ false")


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
