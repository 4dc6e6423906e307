#!/usr/bin/env python3
"""Compares the simulation of examples/go/hashicorp with the sweep of an older build.

    bench/simulation.py SCRUTINEER OLDER_SCRUTINEER [RUNS]

It also compares two threads with one, and the memory of RUNS runs with a tenth of them.
bench/README.md has the method.
"""
import json
import subprocess
import sys
import tempfile
import time
from pathlib import Path
from typing import NamedTuple

from compare_calls import built_node

SWEEP_SECONDS = 40
USUAL_RUNS = 2000


class Measurement(NamedTuple):
    amount: int
    seconds: float
    mebibytes: float = 0

    @property
    def rate(self) -> float:
        return self.amount / self.seconds


def sweep(program: str, node: Path, folder: Path) -> Measurement:
    """Counts the requests that get an answer with a view. A replayed step gets none."""
    recorder = f"sh -c 'tee {folder}/requests.$$ | \"$0\"' '{node}'"
    begin = time.monotonic()
    run = subprocess.run([program, "sweep", "--node", recorder, "--threads", "2", "--time-limit",
                          f"{SWEEP_SECONDS}s"], text=True, capture_output=True, check=False)
    seconds = time.monotonic() - begin
    if run.returncode not in (0, 2):
        sys.exit(f"the sweep ended with status {run.returncode}\n{run.stdout}{run.stderr}")
    lines = (line for file in folder.glob("requests.*") for line in file.read_text().splitlines())
    return Measurement(sum('"replay":true' not in line for line in lines), seconds)


def resident_kibibytes(process: int) -> int:
    """Includes the process's children. One that has just ended counts as 0."""
    try:
        children = [int(child) for file in Path(f"/proc/{process}/task").glob("*/children")
                    for child in file.read_text().split()]
        lines = Path(f"/proc/{process}/status").read_text().splitlines()
    except OSError:
        return 0
    own = sum(int(line.split()[1]) for line in lines if line.startswith("VmRSS:"))
    return own + sum(map(resident_kibibytes, children))


def simulate(program: str, node: Path, folder: Path, runs: int, threads: int) -> Measurement:
    suite, result = folder / "suite.toml", folder / "result.json"
    suite.write_text(f'[[run]]\nnode = ["{node}"]\nsearch = "simulate"\nruns = {runs}\n')
    command = [program, "suite", str(suite), "--jobs", str(threads), "--json", str(result)]
    peak = 0
    with subprocess.Popen([*command, "--quiet"], stdout=subprocess.DEVNULL) as process:
        while process.poll() is None:
            peak = max(peak, resident_kibibytes(process.pid))
            time.sleep(0.5)
    if process.returncode != 0:
        sys.exit(f"the simulation ended with status {process.returncode}")
    run = json.loads(result.read_text())["runs"][0]
    return Measurement(run["result"]["simulation"]["events"], run["seconds"], peak / 1024)


def main() -> None:
    if len(sys.argv) not in (3, 4):
        sys.exit(__doc__)
    program, older = sys.argv[1:3]
    runs = int(sys.argv[3]) if sys.argv[3:] else USUAL_RUNS
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        node = built_node(program, folder / "new")
        old = sweep(older, built_node(older, folder / "old"), folder)
        one, two, short = (simulate(program, node, folder, *size)
                           for size in ((runs, 1), (runs, 2), (runs // 10, 2)))
    print("| work | threads | answers or events | a second | peak |\n" + "|---" * 5 + "|")
    print(f"| the older sweep | 2 | {old.amount:,} | {old.rate:,.0f} | |")
    for count, threads, row in ((runs, 1, one), (runs, 2, two), (runs // 10, 2, short)):
        print(f"| {count:,} runs | {threads} | {row.amount:,} | {row.rate:,.0f} | "
              f"{row.mebibytes:.0f} MiB |")
    print(f"\nevents to answers: {two.rate / old.rate:.1f}; two threads to one: "
          f"{two.rate / one.rate:.2f}; memory of ten times the runs: "
          f"{two.mebibytes / short.mebibytes:.2f}")


if __name__ == "__main__":
    main()
