#!/usr/bin/env python3
"""Times the sweeps of examples/java/incident beside those of its twin in Go.

    bench/java.py SCRUTINEER

The status is 1 if a target is missed.
"""
import os
import subprocess
import sys
import time
from pathlib import Path

EXAMPLES = Path(__file__).resolve().parent.parent / "examples"
JAVA = ["--java", str(EXAMPLES / "java/incident")]
PAIRS = {
    "with the bug": (["--go", str(EXAMPLES / "go/incident/split-brain")], JAVA, 1),
    "mended": (["--go", str(EXAMPLES / "go/incident/correct")], [*JAVA, "--set", "fixed=true"], 0)}
# Without a bug, both sweeps would use their whole time limit. This budget gives them equal work.
CALLS_IF_MENDED = "200k"
RATIO_TARGET = 3
MEMORY_TARGET_MIB = 2048


def resident_mib(root: int) -> float:
    """Returns the memory of a process and of all below it."""
    rows = subprocess.check_output(["ps", "-e", "-o", "pid=,ppid=,rss="], text=True).splitlines()
    table = [tuple(map(int, row.split())) for row in rows]

    def kib(pid: int) -> int:
        return sum(size if one == pid else kib(one) if parent == pid else 0
                   for one, parent, size in table)
    return kib(root) / 1024


def sweep(program: str, target: list[str], status: int) -> tuple[float, float]:
    """Returns the seconds and the peak of memory, without the first build."""
    subprocess.run([program, "list", "settings", *target[:2]], stdout=subprocess.DEVNULL,
                   check=True)
    calls = CALLS_IF_MENDED if status == 0 else ""
    begin, peak = time.monotonic(), 0.0
    with subprocess.Popen([program, "sweep", *target, "--threads", "2"],
                          env={**os.environ, "SCRUTINEER_SWEEP_CALLS": calls},
                          stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as process:
        while process.poll() is None:
            peak = max(peak, resident_mib(process.pid))
            time.sleep(0.25)
    if process.returncode != status:
        sys.exit(f"the sweep of {target[1]} has ended with {process.returncode}, not {status}")
    return time.monotonic() - begin, peak


def main() -> None:
    if len(sys.argv) != 2:
        sys.exit(f"usage: {sys.argv[0]} SCRUTINEER")
    print("| the election | Go | Java | ratio | Java's peak |")
    print("|---" * 5 + "|")
    is_met = True
    for name, (go, java, status) in PAIRS.items():
        go_seconds, _ = sweep(sys.argv[1], go, status)
        seconds, peak = sweep(sys.argv[1], java, status)
        ratio = seconds / go_seconds
        print(f"| {name} | {go_seconds:.1f} s | {seconds:.1f} s | {ratio:.1f} | {peak:.0f} MiB |",
              flush=True)
        is_met = is_met and ratio <= RATIO_TARGET and peak <= MEMORY_TARGET_MIB
    sys.exit(0 if is_met else 1)


if __name__ == "__main__":
    main()
