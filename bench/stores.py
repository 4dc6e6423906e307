#!/usr/bin/env python3
"""Compares the simulated runs a second of two builds, for each language and store.

    bench/stores.py SCRUTINEER OLDER_SCRUTINEER [RUNS] [NAME]...

Both builds take the same number of runs of the same lease, on one thread. A first, short simulation
builds the code, and its time is subtracted, so that only the runs count.
"""
import subprocess
import sys
import time
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
USUAL_RUNS, FIRST_RUNS = 100, 16
# Each lease lasts 15 s, unless its program has a fixed time.
LEASES = {
    "go-redis": "--go examples/go/redis --set ttl=15",
    "go-kubernetes": "--go examples/go/kubernetes",
    "go-etcd": "--go examples/go/etcd --set ttl=15",
    "go-postgres": "--go examples/go/postgres --set fixed=true",
    "python-redis": "--python examples/nodes/redis-lock/adapter.py --set lease=15",
    "python-kubernetes": "--python examples/nodes/kubernetes/adapter.py",
    "python-postgres": "--python bench/postgres_lease/adapter.py",
}


def seconds_of(program: str, lease: str, runs: int) -> float:
    command = [program, "simulate", *lease.split(), "--property", "recovers", "--walks", str(runs),
               "--seed", "1", "--threads", "1", "--continue", "--quiet"]
    begin = time.monotonic()
    done = subprocess.run(command, cwd=ROOT, text=True, capture_output=True, check=False)
    if f": {runs:,} run" not in done.stdout:
        output = done.stdout + done.stderr
        sys.exit(f"{' '.join(command)} ended with status {done.returncode}\n{output}")
    return time.monotonic() - begin


def runs_a_second(program: str, lease: str, runs: int) -> float:
    seconds_of(program, lease, 1)
    first = seconds_of(program, lease, FIRST_RUNS)
    return runs / (seconds_of(program, lease, FIRST_RUNS + runs) - first)


def main() -> None:
    names = sys.argv[4:] or list(LEASES)
    if len(sys.argv) < 3 or not set(names) <= set(LEASES):
        sys.exit(f"{__doc__}\nThe names are {', '.join(LEASES)}.")
    runs = int(sys.argv[3]) if sys.argv[3:] else USUAL_RUNS
    print("| lease | runs a second | in the older build | ratio |\n" + "|---" * 4 + "|")
    for name in names:
        new, old = (runs_a_second(str(Path(program).resolve()), LEASES[name], runs)
                    for program in sys.argv[1:3])
        print(f"| {name} | {new:.0f} | {old:.0f} | {new / old:.2f} |", flush=True)


if __name__ == "__main__":
    main()
