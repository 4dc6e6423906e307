#!/usr/bin/env python3
"""Times the default sweep of each service in tests/java/services, from its unedited draft.

    bench/java_stores.py SCRUTINEER [SERVICE...]

The status is 1 if a sweep does not pass.
"""
import json
import subprocess
import sys
import tempfile
import time
from pathlib import Path

TESTS = Path(__file__).resolve().parent.parent / "tests"
sys.path[:0] = [str(TESTS / "java"), str(TESTS / "green")]
from service_projects import LIBRARIES, lay_out  # type: ignore  # noqa: E402


def has_passed(program: str, name: str, folder: Path) -> bool:
    subprocess.run([program, "init", "java", lay_out(folder, name)], stdout=subprocess.DEVNULL,
                   check=True)
    begin = time.monotonic()
    done = subprocess.run([program, "sweep", "--java", folder, "--json", "-"], capture_output=True,
                          check=False)
    seconds, result = time.monotonic() - begin, json.loads(done.stdout)
    runs = result["simulations"][0]["runs"]
    print(f"| {name} | {result['verdict']} | {seconds:.0f} s | {runs} | {runs / seconds:.1f} |",
          flush=True)
    return done.returncode == 0


def main() -> None:
    if len(sys.argv) < 2:
        sys.exit(f"usage: {sys.argv[0]} SCRUTINEER [SERVICE...]")
    print("| service | verdict | sweep | runs | runs a second |")
    print("|---" * 5 + "|")
    with tempfile.TemporaryDirectory() as scratch:
        passes = [has_passed(sys.argv[1], name, Path(scratch, name))
                  for name in sys.argv[2:] or LIBRARIES]
    sys.exit(0 if all(passes) else 1)


if __name__ == "__main__":
    main()
