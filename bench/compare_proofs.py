#!/usr/bin/env python3
"""Times the cover of a small election in ordinary Go with two builds, and its sweep with the new.

    bench/compare_proofs.py OLD NEW [--pairs N] [--quick]

Both programs run in turn, each as a whole process, after one run that fills Go's cache. With
--quick the bounds are small: that tests this script, and its times mean nothing.
"""
import argparse
import json
import statistics
import subprocess
import sys
import time
from pathlib import Path
from typing import Any

ELECTION = Path(__file__).resolve().parent / "slow_proof"
COVER = ["check", "--search", "cover"]
SWEEP = ["sweep", "--set", "max_crashes=0", "--time-limit", "15s"]


def run(program: str, words: list[str]) -> tuple[float, Any]:
    """Returns the seconds and the result."""
    command = [program, *words, "--go", str(ELECTION), "--threads", "2", "--quiet", "--json", "-"]
    begin = time.monotonic()
    ended = subprocess.run(command, capture_output=True, text=True, check=False)
    if not ended.stdout:
        sys.exit(f"{' '.join(command)} has no result: {ended.stderr}")
    return time.monotonic() - begin, json.loads(ended.stdout)


def main() -> None:
    parser = argparse.ArgumentParser()
    parser.add_argument("old")
    parser.add_argument("new")
    parser.add_argument("--pairs", type=int, default=3)
    parser.add_argument("--quick", action="store_true")
    arguments = parser.parse_args()
    programs = arguments.old, arguments.new
    cover = COVER + ["--servers", "2", "--max-term", "1"] * arguments.quick
    for program in programs:
        run(program, [*cover, "--max-states", "1"])
    pairs = [[run(program, cover) for program in programs] for _ in range(arguments.pairs)]
    print("| build | verdict | states | calls | spot checks | seconds |")
    print("|---" * 6 + "|")
    for name, runs in zip(("old", "new"), zip(*pairs)):
        result = runs[0][1]
        print(f"| {name} | {result['verdict']} | {result['distinct']:,} | "
              f"{result['code']['calls']:,} | {result['code']['state_tests']:,} | "
              f"{statistics.median(seconds for seconds, _ in runs):.1f} |")
    ratios = sorted(old[0] / new[0] for old, new in pairs)
    print(f"ratio: {statistics.median(ratios):.1f} ({ratios[0]:.1f} to {ratios[-1]:.1f})")
    if not arguments.quick:
        print(f"{' '.join(SWEEP)}: {run(arguments.new, SWEEP)[1]['verdict']}")


if __name__ == "__main__":
    main()
