#!/usr/bin/env python3
"""Times the proof of examples/go/postgres, and says how much of it the server takes.

    bench/postgres.py SCRUTINEER

The status is 1 if a target is missed.
"""
import os
import re
import subprocess
import sys
import time
from pathlib import Path

EXAMPLE = Path(__file__).resolve().parent.parent / "examples" / "go" / "postgres"
START_TARGET_S = 3
SHARE_TARGET = 0.5


def prove(program: str, *words: str) -> str:
    return subprocess.run(
        [program, "check", "--go", EXAMPLE, "--set", "fixed=true", "--threads", "2", *words],
        env={**os.environ, "SCRUTINEER_POSTGRES_COSTS": "1"}, stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT, text=True, check=True).stdout


def main() -> None:
    if len(sys.argv) != 2:
        sys.exit(f"usage: {sys.argv[0]} SCRUTINEER")
    subprocess.run(["go", "mod", "download"], cwd=EXAMPLE, check=True)
    prove(sys.argv[1], "--set", "max_failures=0")  # This builds the example.
    begin = time.monotonic()
    report = prove(sys.argv[1])
    seconds = time.monotonic() - begin
    found = re.search(r"(?s)states +(\S+) .*postgres: start (\S+) s, work (\S+) s, (\d+)", report)
    assert found, report
    start, work = float(found[2]), float(found[3])
    share = (start + work) / seconds
    print("| states | questions | the proof | the server's start | its work | share |")
    print("|---" * 6 + "|")
    print(f"| {found[1]} | {found[4]} | {seconds:.1f} s | {start:.1f} s | "
          f"{work:.1f} s | {share:.2f} |")
    sys.exit(0 if start <= START_TARGET_S and share < SHARE_TARGET else 1)


if __name__ == "__main__":
    main()
