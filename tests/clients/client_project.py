"""A module with the dependencies that the example of one client pins."""
import os
import pathlib
import re
import shutil
import subprocess

from running import ROOT, RUNS_ALL, expect, result_of, run

CACHE = pathlib.Path(os.environ["XDG_CACHE_HOME"]).resolve()


class Project:
    """All tests of a client use one folder, so equal sources are built only once."""

    def __init__(self, name, example=None, has_own_pins=RUNS_ALL):
        """The cases' pins may need a further Go, so by default only `test --all` takes them."""
        self.has_own_pins = has_own_pins
        self.folder, self.cases = CACHE / name, ROOT / "tests/clients" / name
        self.example = ROOT / "examples/go" / (example or name)

    def take(self, sources):
        folders = (self.cases, self.example) if self.has_own_pins else (self.example, self.cases)
        pinned = next(one for one in folders if (one / "go.mod").exists())
        shutil.rmtree(self.folder, ignore_errors=True)
        shutil.copytree(sources, self.folder)
        for name in "go.mod", "go.sum":
            shutil.copy(pinned / name, self.folder)

    def go(self, *words, given=None):
        return subprocess.run(["go", *words], cwd=self.folder, stdout=subprocess.PIPE, text=True,
                              env={**os.environ, "CGO_ENABLED": "0"}, input=given,
                              check=True).stdout

    def program(self, *words):
        """Builds the cases, whose adapter names its program among its assumptions."""
        report = str(result_of("check", "--go", self.folder, *words))
        found = re.search("the program is <(.*?)>", report)
        assert found, report
        return found[1]

    def expect_suite(self, counts: dict[str, int]) -> None:
        """Runs so many rows for each pattern; with `test --all`, every row."""
        suite = self.folder / "suite.toml"
        if RUNS_ALL:
            return expect(run("suite", suite), 0)
        for pattern, count in counts.items():
            expect(run("suite", suite, "--only", pattern), 0, f"{count} passed")

    def draft(self, *words):
        (self.folder / "scrutineer.go").unlink()
        return run("init", "go", self.folder, *words)

    def check_with_adapter(self, old, new):
        adapter = self.folder / "scrutineer.go"
        adapter.write_text(adapter.read_text().replace(old, new))
        return run("check", "--go", self.folder)
