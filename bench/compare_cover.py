#!/usr/bin/env python3
"""Times the covering search on etcd's raft, beside the plain check of another build.

    bench/compare_cover.py OLD NEW [--adapter PROGRAM] [--quick]

Both programs run in turn, each as a whole process. bench/README.md has the method. With --quick
the bounds are small: that tests this script, and its times mean nothing.
"""
import argparse
import json
import os
import subprocess
import sys
import time
from pathlib import Path

NODES = Path(__file__).resolve().parent.parent / "examples" / "nodes"
LIMIT = "120s"
CASES = {
    "3 terms with heartbeats": ["max_term=3"],
    "2 terms, a crash": ["max_term=2", "max_crashes=1"],
    "2 terms, pre-vote, no budgets": ["max_term=2", "pre_vote=true"],
    "4 terms, no heartbeats": ["max_term=4", "max_inputs.heartbeat=0"],
}
QUICK_CASES = {"2 servers": ["servers=2"]}


def measure(program: str, adapter: str, settings: list[str],
            *options: str) -> tuple[float, bool, str]:
    """Returns the seconds, whether the check holds, and its cells of the table."""
    command = [program, "check", "--node", adapter, "--threads", "2",
               "--time-limit", LIMIT, "--quiet", "--json", "-", *options]
    command += [word for setting in settings for word in ("--set", setting)]
    begin = time.monotonic()
    with subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL) as process:
        assert process.stdout is not None
        text = process.stdout.read()
        _, status, usage = os.wait4(process.pid, 0)
    seconds = time.monotonic() - begin
    if os.waitstatus_to_exitcode(status) not in (0, 2):
        sys.exit(f"{' '.join(command)} neither holds nor meets its limit")
    result = json.loads(text)
    holds = result["verdict"] == "holds"
    told = f"{seconds:.1f}" if holds else "incomplete"
    return seconds, holds, f"{result['code']['calls']:,} | {told} | {usage.ru_maxrss >> 10} MiB"


def main() -> None:
    parser = argparse.ArgumentParser()
    parser.add_argument("old")
    parser.add_argument("new")
    parser.add_argument("--adapter", help="another build of etcd's node program")
    parser.add_argument("--quick", action="store_true")
    arguments = parser.parse_args()
    adapter = arguments.adapter or str(NODES / "etcd" / "node")
    if not arguments.adapter:
        subprocess.run([NODES / "run", "--build", "etcd"], check=True)
    print("| etcd | check: calls | seconds | peak | cover: calls | seconds | peak | ratio |")
    print("|---" * 8 + "|")
    for name, settings in (QUICK_CASES if arguments.quick else CASES).items():
        old_seconds, has_ended, old = measure(arguments.old, adapter, settings)
        new_seconds, holds, new = measure(arguments.new, adapter, settings, "--search", "cover")
        ratio = f"{'' if has_ended else 'over '}{old_seconds / new_seconds:.1f}" if holds else ""
        print(f"| {name} | {old} | {new} | {ratio} |", flush=True)


if __name__ == "__main__":
    main()
