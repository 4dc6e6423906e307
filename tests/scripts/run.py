#!/usr/bin/env python3
"""Runs command-line tests that are written as text. README.md describes the format."""
import argparse
import json
import os
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Callable
from dataclasses import dataclass, field, replace
from pathlib import Path

HERE = Path(__file__).resolve().parent
RUNS_ALL = bool(os.environ.get("SCRUTINEER_TEST_ALL"))
DIRECTIVE = re.compile(r"\$ .+|status .+|(let|env) \w+ =( .*)?|keep \w+|file \S+( .+)?|needs .+|"
                       r"only (all|unsanitized)|for \w+( in .+|( \| \w+)*)|end|=== .+")
EXPECTATION = re.compile(r"(stdout|stderr|output|\./\S+) (\w+)(?: (.+))?")


class Failure(Exception):
    """The script is malformed, or its case cannot go on."""


class Skip(Exception):
    """The rest of the case does not run. The argument, if any, names a missing tool."""


@dataclass
class Step:
    place: str  # FILE:LINE
    line: str
    block: list[str] = field(default_factory=list)
    body: list["Step"] = field(default_factory=list)  # A case or a loop has steps of its own.
    status: str = "0"


def has(text: str, part: str) -> bool:
    """Also finds a sentence that a report has wrapped onto an indented line."""
    return part in text or part in re.sub(r"\n {4,}(?=\S)", " ", text)


def satisfies(text: str, condition: str) -> bool:
    json.loads(text.encode())  # jq alone would accept invalid UTF-8, and several values.
    program = 'def property($name): .properties[] | select(.name == $name); ' + condition
    result = subprocess.run(["jq", program], input=os.fsencode(text), stdout=subprocess.PIPE)
    return result.returncode == 0 and result.stdout == b"true\n"


VERBS: dict[str, Callable[[str, str], bool]] = {
    "has": has,
    "lacks": lambda text, part: not has(text, part),
    "is": lambda text, lines: text == lines + "\n",
    "starts": str.startswith,
    "ends": lambda text, lines: text.endswith(lines + "\n"),
    "matches": lambda text, pattern: re.search(pattern, text, re.MULTILINE) is not None,
    "json": satisfies,
    "empty": lambda text, _: not text,
}


def has_command(step: Step) -> bool:
    return step.line.startswith("$ ") or any(map(has_command, step.body))


def parse(path: Path) -> list[Step]:
    """Returns the file's setup, followed by its cases."""
    cases = [Step(f"{path}:1", "setup")]
    nesting, last = cases[:], cases[0]
    lines = enumerate(path.read_text(encoding="utf-8").split("\n"), 1)
    for number, line in lines:
        while line.endswith(" \\"):
            line = line[:-1] + next(lines, (0, ""))[1].strip()
        line = line.strip().removeprefix("[all] " if RUNS_ALL else "")
        if not line or line.startswith(("#", "[all] ")):
            continue
        step, expectation = Step(f"{path}:{number}", line), EXPECTATION.fullmatch(line)
        if line == "|" or line.startswith("| "):
            last.block.append(line[2:])
            continue
        if not (expectation[2] in VERBS if expectation else DIRECTIVE.fullmatch(line)):
            raise Failure(f"{step.place}: unknown directive: {line}")
        if line.startswith("status ") and last.line.startswith("$ "):
            last.status = line.removeprefix("status ")
        elif line == "end" and len(nesting) > 1:
            nesting.pop()
        elif line.startswith("=== ") and len(nesting) == 1:
            step.line = line.removeprefix("=== ")
            cases.append(step)
            nesting = [step]
        elif line.split()[0] in ("status", "end", "==="):
            raise Failure(f"{step.place}: a status follows its command, and each for has one end")
        else:
            nesting[-1].body.append(step)
            if line.startswith("for "):
                nesting.append(step)
        last = step
    if len(nesting) > 1:
        raise Failure(f"{nesting[-1].place}: this loop has no end")
    for case in cases[1:]:
        if not has_command(case):
            raise Failure(f"{case.place}: this case has no command")
    return cases


@dataclass
class Run:
    """Holds the state of one case while its steps run."""
    folder: Path
    values: dict[str, str]
    environment: dict[str, str]
    is_sanitized: bool
    command: str = ""
    streams: dict[str, str] = field(default_factory=dict)
    has_failed: bool = False

    def expand(self, text: str) -> str:
        return re.sub(r"\{\{(\w+)\}\}", lambda name: self.values[name[1]], text)

    def text(self, step: Step, argument: str) -> str:
        """Returns the text of a directive, which is the rest of its line or else its block."""
        if argument and step.block:
            raise Failure("give a text or a block, not both")
        text = self.expand(argument or "\n".join(step.block))
        if text.startswith("$'") and text.endswith("'"):
            return os.fsdecode(os.fsencode(text[2:-1]).decode("unicode_escape").encode("latin-1"))
        return text

    def fail(self, step: Step, reason: str) -> None:
        self.has_failed = True
        shown = [f"--- {name}\n{text}" for name, text in self.streams.items() if text]
        report = "\n".join([f"{step.place}: {reason}", f"$ {self.command}", *shown])
        print(report.encode(errors="backslashreplace").decode(), flush=True)

    def execute(self, step: Step, command: str) -> None:
        self.command = self.expand(command)
        # With pipes instead of files, a process that outlives the command would block the test.
        with tempfile.TemporaryFile() as out, tempfile.TemporaryFile() as err:
            status = subprocess.run(
                ["bash", "-eo", "pipefail", "-c", self.command], cwd=self.folder,
                input=os.fsencode(self.text(step, "") + "\n" if step.block else ""),
                env=self.environment, stdout=out, stderr=err).returncode
            for name, stream in ("stdout", out), ("stderr", err):
                stream.seek(0)
                self.streams[name] = os.fsdecode(stream.read())
        if str(status) not in self.expand(step.status).split():
            raise Failure(f"expected status {self.expand(step.status)}, got {status}")

    def expect(self, step: Step, source: str, verb: str, argument: str) -> None:
        if source.startswith("./"):
            actual = os.fsdecode((self.folder / self.expand(source)).read_bytes())
        elif source == "output":
            actual = self.streams["stdout"] + self.streams["stderr"]
        else:
            actual = self.streams[source]
        expected = self.text(step, argument)
        if (verb == "empty") == bool(expected):
            raise Failure("empty takes no text, and every other expectation needs one")
        if not VERBS[verb](actual, expected):
            shown = f"\n--- {source}\n{actual}" if source.startswith("./") else ""
            self.fail(step, f"expected: {source} {verb} {expected}{shown}")

    def loop(self, step: Step, header: str) -> None:
        names, _, words = header.partition(" in ")
        rows = [[word] for word in shlex.split(self.expand(words))]
        rows += [[self.expand(cell.strip()) for cell in re.split(r"(?<!\S)\|(?!\S)", row)]
                 for row in step.block]
        if not rows or any(len(row) != len(names.split(" | ")) for row in rows):
            raise Failure("a loop needs rows, each with one cell for each name")
        for row in rows:
            self.values.update(zip(names.split(" | "), row))
            self.perform_all(step.body)

    def perform(self, step: Step) -> None:
        word, _, rest = step.line.partition(" ")
        name, _, argument = rest.partition(" ")
        if word == "$":
            self.execute(step, rest)
        elif word == "for":
            self.loop(step, rest)
        elif word in ("let", "env"):
            table = self.values if word == "let" else self.environment
            table[name] = self.text(step, argument[2:])
        elif word == "keep":
            if not self.streams["stdout"].strip():
                raise Failure("the command printed nothing to keep")
            self.values[name] = self.streams["stdout"].removesuffix("\n")
        elif word == "file":
            path = self.folder / self.expand(name)
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_bytes(os.fsencode(self.text(step, argument) + "\n"))
        elif word == "needs":
            for tool in self.expand(rest).split():
                if not (os.path.exists(tool) if "/" in tool else shutil.which(tool)):
                    raise Skip(tool)
        elif word == "only":
            if not (RUNS_ALL if name == "all" else not self.is_sanitized):
                raise Skip()
        else:
            self.expect(step, word, name, argument)

    def perform_all(self, steps: list[Step]) -> None:
        for step in steps:
            try:
                self.perform(step)
            except (Failure, KeyError, OSError, ValueError, re.error) as error:
                is_name = isinstance(error, KeyError)
                self.fail(step, f"{error} has no value yet" if is_name else str(error))
                raise Skip() from error

    def outcome(self, case: Step) -> str:
        """Runs the case. A missing tool is reported as in tests/skipping.h."""
        try:
            self.perform_all([Step(case.place, "needs jq"), *case.body])
        except Skip as skip:
            if skip.args and os.environ.get("CI"):
                self.fail(case, f"{skip} is missing, and CI is set; ./bootstrap has to install it")
            elif skip.args:
                line = f"SKIPPED: {case.place}: {case.line}: {skip} is missing"
                print(line)
                with open(os.environ.get("SCRUTINEER_SKIPPED_LIST", os.devnull), "a") as listed:
                    print(line, file=listed)
            return "FAILED" if self.has_failed else "skipped"
        return "FAILED" if self.has_failed else "passed"


def run_file(options: argparse.Namespace, work: Path) -> list[str]:
    """Returns the outcome of each chosen case, or only the setup's if the setup did not pass."""
    setup, *cases = parse(options.file)
    cases = [case for case in cases if options.title in case.line]
    if not cases:
        raise Failure(f"{setup.place}: there is no case to run")
    program = options.program.resolve(strict=True)
    for name in "bin", "setup":
        (work / name).mkdir()
    (work / "bin/scrutineer").symlink_to(program)
    environment = dict(os.environ, PATH=f"{work}/bin:{HERE}/bin:{os.environ['PATH']}",
                       XDG_CACHE_HOME=f"{work}/cache", SCRUTINEER_SWEEP_CALLS="300k")
    # By default a sanitizer exits with 1, which a case could take for an expected violation.
    for name in "ASAN_OPTIONS", "UBSAN_OPTIONS":
        environment[name] = environment.get(name, "") + ":exitcode=66"
    values = {"root": str(HERE.parent.parent), "nodes": str(HERE.parent / "nodes"),
              "go_cache": str(program.parent / "tests/artefacts/go-cache")}
    first = Run(work / "setup", values, environment, options.sanitized)
    if (outcome := first.outcome(setup)) != "passed":
        return [outcome]
    outcomes = []
    for number, case in enumerate(cases):
        folder = shutil.copytree(first.folder, work / str(number), symlinks=True)
        run = replace(first, folder=folder, values=dict(values, here=str(folder)),
                      environment=dict(environment), streams={})
        outcomes.append(run.outcome(case))
        print(f"{outcomes[-1]}: {case.line}", flush=True)
    return outcomes


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", type=Path, help="the build of scrutineer to test")
    parser.add_argument("file", type=Path, help="a file of cases")
    parser.add_argument("title", nargs="?", default="", help="run the cases with this in the title")
    parser.add_argument("--sanitized", action="store_true", help="the program has a sanitizer")
    try:
        with tempfile.TemporaryDirectory(prefix="scrutineer-test-") as work:
            outcomes = run_file(parser.parse_args(), Path(work).resolve())
    except (Failure, OSError) as error:
        print(error)
        return 1
    return 1 if "FAILED" in outcomes else 0 if "passed" in outcomes else 77


if __name__ == "__main__":
    sys.exit(main())
