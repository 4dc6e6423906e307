#!/usr/bin/env python3
"""Counts the calls and the transitions in checks of real libraries, and times a call.

    bench/compare_calls.py SCRUTINEER [LIBRARY...]
    bench/compare_calls.py SCRUTINEER --hunt OLDER_SCRUTINEER [OPTION OF THE HUNT...]

The second form compares the calls a second of two builds, in a hunt on examples/go/hashicorp.
bench/README.md has the method. hashicorp needs a newer Go, so it runs only if it is named.
"""
import json
import os
import resource
import subprocess
import sys
import tempfile
import time
from pathlib import Path

NODES = Path(__file__).resolve().parent.parent / "examples" / "nodes"
HASHICORP = NODES.parent / "go" / "hashicorp"
HUNT = ["--max-term", "3", "--max-states", "10000", "--threads", "1"]
HUNT_ROUNDS = 3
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


def hunt(program: str, cache: Path, *options: str) -> tuple[float, float]:
    """Returns the seconds on the clock, and those of the processor with all node programs."""
    def worked() -> float:
        usage = resource.getrusage(resource.RUSAGE_CHILDREN)
        return usage.ru_utime + usage.ru_stime

    go_cache = subprocess.check_output(["go", "env", "GOCACHE"], text=True).strip()
    begin, before = time.monotonic(), worked()
    run = subprocess.run([program, "hunt", "--quiet", *options], text=True, capture_output=True,
                         env={**os.environ, "XDG_CACHE_HOME": str(cache), "GOCACHE": go_cache},
                         check=False)
    if run.returncode != 2:
        sys.exit(f"the hunt of {program} ended with status {run.returncode}\n{run.stderr}")
    return time.monotonic() - begin, worked() - before


def calls_in(folder: Path) -> int:
    """Counts the different pairs of a local state and a request in the recorded processes."""
    states: dict[str, int] = {}  # by digest
    rows: dict[tuple[object, str], object] = {}
    # A replay may lead through rows that only a later file has.
    waiting: list[list[tuple[str, object, bool]]] = []
    for requests in folder.glob("requests.*"):
        answers = requests.with_stem("answers").read_text().splitlines()
        for line, text in zip(requests.read_text().splitlines(), answers):
            request, answer = json.loads(line), json.loads(text)
            if request["type"] == "hello" and request.get("explain"):
                break  # this process only confirms a trace
            if request["type"] == "start":
                waiting.append([])
            if request["type"] not in ("start", "input", "deliver"):
                continue
            state = hash(json.dumps(answer.get("state")))
            if "digest" in answer:
                state = states.setdefault(answer["digest"], state)
            is_replay, stays, _ = (request.pop(key, False) for key in ("replay", "stay", "digest"))
            local = None if is_replay else (state, hash(json.dumps(answer.get("disk"))))
            waiting[-1].append((json.dumps(request), local, stays))

    def is_followed(life: list[tuple[str, object, bool]]) -> bool:
        node, here = life[0][0], None
        for request, local, stays in life:
            if local is not None:
                rows[here, request] = (json.loads(node)["node"], local)
            if (here, request) not in rows:
                return False
            here = here if stays else rows[here, request]
        return True

    while waiting:
        later = [life for life in waiting if not is_followed(life)]
        if len(later) == len(waiting):
            sys.exit("a replay has a request that was never answered")
        waiting = later
    return len(rows)


def built_node(program: str, cache: Path) -> Path:
    """Returns the node program that this build makes. To make it is no part of the hunt."""
    hunt(program, cache, "--go", str(HASHICORP), "--max-states", "1")
    return next(cache.glob("scrutineer/go/*/packages/*/programs/*"))


def calls_of_hunt(program: str, cache: Path, node: Path, options: list[str]) -> int:
    """Hunts once through a recorder."""
    with tempfile.TemporaryDirectory() as folder:
        recorder = f"sh -c 'tee {folder}/requests.$$ | \"$0\" | tee {folder}/answers.$$' '{node}'"
        hunt(program, cache, "--node", recorder, *options)
        return calls_in(Path(folder))


def compare_hunts(programs: list[str], options: list[str]) -> None:
    """Both builds hunt as far. They take turns, and the quickest round of each counts."""
    with tempfile.TemporaryDirectory() as folder:
        caches = [Path(folder) / str(k) for k in range(len(programs))]
        builds = list(zip(programs, caches, map(built_node, programs, caches)))
        calls = [calls_of_hunt(*build, options) for build in builds]
        rounds = [[hunt(program, cache, "--node", f"'{node}'", *options)
                   for program, cache, node in builds] for _ in range(HUNT_ROUNDS)]
    print(f"`hunt --go examples/go/hashicorp {' '.join(options)}`\n")
    print("| build | calls | seconds | calls a second | calls a second of the processor |")
    print("|---" * 5 + "|")
    rates = []
    for program, count, own in zip(programs, calls, zip(*rounds)):
        seconds, worked = min(one[0] for one in own), min(one[1] for one in own)
        rates.append((count / seconds, count / worked))
        print(f"| {program} | {count:,} | {seconds:.1f} | {rates[-1][0]:,.0f} | "
              f"{rates[-1][1]:,.0f} |")
    print(f"| ratio | | | {rates[1][0] / rates[0][0]:.2f} | {rates[1][1] / rates[0][1]:.2f} |")


def main() -> None:
    if sys.argv[2:3] == ["--hunt"] and len(sys.argv) > 3:
        compare_hunts([sys.argv[3], sys.argv[1]], sys.argv[4:] or HUNT)
        return
    libraries = sys.argv[2:] or [name for name in SETTINGS if name != "hashicorp"]
    if len(sys.argv) < 2 or not set(libraries) <= set(SETTINGS):
        sys.exit(f"usage: {sys.argv[0]} SCRUTINEER [{'|'.join(SETTINGS)}]...\n"
                 f"       {sys.argv[0]} SCRUTINEER --hunt OLDER_SCRUTINEER [OPTION...]")
    print("| library | calls | transitions | seconds | plain transitions | µs a call |")
    print("|---" * 6 + "|")
    for library in libraries:
        print(row_of(sys.argv[1], library), flush=True)


if __name__ == "__main__":
    main()
