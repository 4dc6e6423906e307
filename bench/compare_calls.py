#!/usr/bin/env python3
"""Counts the calls and the transitions in checks of real libraries, and times a call.

    bench/compare_calls.py SCRUTINEER [LIBRARY...]

bench/README.md has the method. hashicorp needs a newer Go, so it runs only if it is named.
"""
import json
import subprocess
import sys
import tempfile
import time
from pathlib import Path

NODES = Path(__file__).resolve().parent.parent / "examples" / "nodes"
THREADS = 2
PLAIN_LIMIT = "25s"
TIMED_CALLS = 10_000  # enough to drown the noise of a start
SETTINGS = {
    "incident": ["election=correct", "max_term=3"],
    "etcd": ["max_term=2"],
    "c-raft": ["max_term=3"],
    "pysyncobj": ["max_term=1", "max_entries=1"],
    "hashicorp": ["max_term=2", "network=fifo"],
}


def check(program: str, library: str, *options: str) -> tuple[int, int, float, bool]:
    """Returns the calls, the transitions, the seconds, and whether the search came to its end."""
    begin = time.monotonic()
    run = subprocess.run(
        [program, "check", "--node", str(NODES / library / "node"), "--threads", str(THREADS),
         "--quiet", "--json", "-", "--allow", "leader_completeness",  # some have one election
         *settings_of(library), *options],
        stdout=subprocess.PIPE, check=False)
    seconds = time.monotonic() - begin
    if run.returncode not in (0, 2):
        sys.exit(f"the check of {library} ended with status {run.returncode}")
    result = json.loads(run.stdout)
    return (result["code"]["calls"], result["generated"], seconds,
            result["stop"] == "exhausted")


def settings_of(library: str) -> list[str]:
    return [word for setting in SETTINGS[library] for word in ("--set", setting)]


def sample_requests(program: str, library: str) -> list[dict[str, object]]:
    """Returns what a short hunt asks the code. A hunt asks only for pairs that a run reaches."""
    with tempfile.TemporaryDirectory() as folder:
        recorder = f"sh -c 'tee {folder}/$$ | \"$0\"' '{NODES / library / 'node'}'"
        subprocess.run([program, "hunt", "--node", recorder, "--threads", "1", "--max-states",
                        "2000", *settings_of(library)], capture_output=True, check=False)
        longest = max(Path(folder).iterdir(), key=lambda file: file.stat().st_size)
        return [json.loads(line) for line in longest.read_text().splitlines()]


def seconds_of_call(library: str, requests: list[dict[str, object]]) -> float:
    """Times the code alone: the requests come ahead, and each call has one full answer."""
    for request, following in zip(requests, requests[1:]):
        if request["type"] != "hello" and following["type"] in ("input", "deliver"):
            request["replay"] = True
    calls = sum(request["type"] == "start" for request in requests)

    def seconds_of(some: list[dict[str, object]]) -> float:
        text = "".join(json.dumps(request) + "\n" for request in some).encode()
        begin = time.monotonic()
        subprocess.run([NODES / library / "node"], input=text, stdout=subprocess.DEVNULL,
                       stderr=subprocess.DEVNULL, check=True)
        return time.monotonic() - begin

    rounds = TIMED_CALLS // calls + 1
    return (seconds_of(requests * rounds) - seconds_of(requests[:1])) / (rounds * calls)


def row_of(program: str, library: str) -> str:
    subprocess.run([NODES / "run", "--build", library], check=True)
    calls, transitions, seconds, _ = check(program, library)
    _, plain, _, is_whole = check(program, library, "--no-reduction", "--time-limit", PLAIN_LIMIT)
    cost = seconds_of_call(library, sample_requests(program, library))
    more = "" if is_whole else "over "
    return (f"| {library}, `{' '.join(SETTINGS[library])}` | {calls:,} | {transitions:,} | "
            f"{seconds:.1f} | {more}{plain:,} | {cost * 1e6:,.0f} |")


def main() -> None:
    libraries = sys.argv[2:] or [name for name in SETTINGS if name != "hashicorp"]
    if len(sys.argv) < 2 or not set(libraries) <= set(SETTINGS):
        sys.exit(f"usage: {sys.argv[0]} SCRUTINEER [{'|'.join(SETTINGS)}]...")
    print("| library | calls | transitions | seconds | plain transitions | µs a call |")
    print("|---" * 6 + "|")
    for library in libraries:
        print(row_of(sys.argv[1], library), flush=True)


if __name__ == "__main__":
    main()
