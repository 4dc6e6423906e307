#!/usr/bin/env python3
"""Times the checks of two unchanged lease clients in Python, and compares them with their targets.

    bench/leases.py SCRUTINEER [kubernetes|redis-lock]...

The memory is the peak of the largest single process. The status is 1 if a target is missed.
"""
import json
import os
import subprocess
import sys
import time
from pathlib import Path

NODES = Path(__file__).resolve().parent.parent / "examples" / "nodes"
THREADS = 2
MEMORY_TARGET_MB = 1000
# The settings, and the target in seconds.
CHECKS = {
    "kubernetes": (["servers=2", "lease=15", "deadline=10", "retry=2", "max_delay=0"], 20),
    "redis-lock": (["servers=3", "client=flag", "max_delay=1"], 3),
}


def measure(program: str, example: str) -> bool:
    """Prints a row, and returns whether it meets the targets."""
    settings, target_s = CHECKS[example]
    subprocess.run([NODES / "run", "--build", example], check=True)
    command = [program, "check", "--node", str(NODES / example / "node"), "--threads", str(THREADS),
               "--quiet", "--json", "-", *(word for one in settings for word in ("--set", one))]
    begin = time.monotonic()
    with subprocess.Popen(command, stdout=subprocess.PIPE) as run:
        assert run.stdout
        output = run.stdout.read()
        _, status, usage = os.wait4(run.pid, 0)
    seconds, memory_mb = time.monotonic() - begin, usage.ru_maxrss * 1024 / 1e6
    if status:
        sys.exit(f"the check of {example} ended with status {os.waitstatus_to_exitcode(status)}")
    result = json.loads(output)
    is_met = seconds < target_s and memory_mb < MEMORY_TARGET_MB
    print(f"| {example}, `{' '.join(settings)}` | {result['distinct']:,} | "
          f"{result['code']['calls']:,} | {seconds:.1f} | {memory_mb:.0f} | "
          f"{target_s} s: {'met' if is_met else 'missed'} |", flush=True)
    return is_met


def main() -> None:
    examples = sys.argv[2:] or list(CHECKS)
    if len(sys.argv) < 2 or not set(examples) <= set(CHECKS):
        sys.exit(f"usage: {sys.argv[0]} SCRUTINEER [{'|'.join(CHECKS)}]...")
    print("| client | states | calls | seconds | MB | target |")
    print("|---" * 6 + "|")
    sys.exit(0 if all([measure(sys.argv[1], example) for example in examples]) else 1)


if __name__ == "__main__":
    main()
