#!/usr/bin/env python3
"""Sweeps each planted bug of tests/nodes/log_raft.py, and the correct program, without options.

    bench/sweep_bugs.py SCRUTINEER [BUG...]

The bugs of snapshots get the setting that switches snapshots on.
"""
import json
import subprocess
import sys
import time
from pathlib import Path

PROGRAM = Path(__file__).resolve().parent.parent / "tests" / "nodes" / "log_raft.py"
OF_SNAPSHOTS = {"compacts-uncommitted", "stale-snapshot"}


def planted_bugs() -> list[str]:
    hello = '{"type":"hello","version":1,"nodes":["n1"],"settings":{}}\n'
    answer = subprocess.run([sys.executable, PROGRAM], input=hello, text=True, check=True,
                            stdout=subprocess.PIPE).stdout
    return list(json.loads(answer)["settings"]["bug"]["choices"])


def row_of(scrutineer: str, bug: str) -> str:
    command = [scrutineer, "sweep", "--node", f"python3 '{PROGRAM}'", "--set", f"bug={bug}",
               "--quiet", "--json", "-", *["--set", "compacts=true"] * (bug in OF_SNAPSHOTS)]
    begin = time.monotonic()
    run = subprocess.run(command, capture_output=True, check=False)
    seconds = time.monotonic() - begin
    result = json.loads(run.stdout)
    found = [f"{one['property']} in {one['length']} steps" for one in result["findings"]]
    return f"| {bug} | {run.returncode} | {', '.join(found)} | {seconds:.0f} |"


def main() -> None:
    if len(sys.argv) < 2:
        sys.exit(f"usage: {sys.argv[0]} SCRUTINEER [BUG...]")
    print("| bug | exit status | finding | seconds |")
    print("|---" * 4 + "|")
    for bug in sys.argv[2:] or planted_bugs():
        print(row_of(sys.argv[1], bug), flush=True)


if __name__ == "__main__":
    main()
