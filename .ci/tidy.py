#!/usr/bin/env python3
"""Runs clang-tidy on all units of a build folder, except those that have passed unchanged before.

    tidy.py CLANG_TIDY BUILD_FOLDER

Run it in the root of the repository. A unit that passes leaves an empty file in the user's cache.
The file's name is a digest of the tool's version and settings, the compiler's flags, and every file
that the unit includes. The checkout's path is left out, so a fresh clone finds these files too.
"""
import functools
import hashlib
import json
import os
import shlex
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

# A unit is an entry of compile_commands.json.
Unit = dict[str, str]

PASSED = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache", "scrutineer-tidy")


def digest(text: bytes) -> str:
    return hashlib.sha256(text.replace(os.getcwdb(), b"")).hexdigest()


@functools.cache
def digest_of_file(path: Path) -> str:
    return digest(bytes(path) + path.read_bytes())


def files_of(unit: Unit) -> list[Path]:
    """Returns the unit's source and all that it includes, by asking the compiler."""
    words = shlex.split(unit["command"])
    words[words.index("-o") + 1] = "-"
    rule = subprocess.check_output([*words, "-M"], cwd=unit["directory"], text=True)
    return [Path(unit["directory"], name) for name in shlex.split(rule.replace("\\\n", ""))[1:]]


def passes(tidy: list[str], unit: Unit) -> bool:
    tool = [subprocess.check_output([*tidy, option, unit["file"]], text=True)
            for option in ("--version", "--dump-config")]
    inputs = [*tool, unit["command"], *map(digest_of_file, files_of(unit))]
    record = PASSED / digest("\n".join(inputs).encode())
    if not record.exists() and subprocess.call([*tidy, "--quiet", unit["file"]]) != 0:
        return False
    record.touch()
    return True


def main(tidy: str, folder: str) -> int:
    commands = Path(folder, "compile_commands.json")
    units = {unit["file"]: unit for unit in json.loads(commands.read_text())}
    if not units:
        sys.exit(f"{commands} names no file")
    PASSED.mkdir(parents=True, exist_ok=True)
    with ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
        results = list(pool.map(functools.partial(passes, [tidy, "-p", folder]), units.values()))
    print(f"clang-tidy accepts {sum(results)} of {len(results)} units")
    return 0 if all(results) else 1


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]) if len(sys.argv) == 3 else __doc__)
