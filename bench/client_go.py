#!/usr/bin/env python3
"""Times the builds and the check of examples/go/kubernetes, beside `go build` of the same code.

    bench/client_go.py SCRUTINEER

It begins with empty caches, and needs Go 1.26. The status is 1 if a target is missed.
"""
import os
import shutil
import subprocess
import sys
import tempfile
import time
from pathlib import Path

EXAMPLE = Path(__file__).resolve().parent.parent / "examples" / "go" / "kubernetes"


def seconds_of(command: list[str], status: int = 0) -> float:
    begin = time.monotonic()
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    if done.returncode != status:
        sys.exit(f"{' '.join(command)} ended with status {done.returncode}:\n{done.stderr}")
    return time.monotonic() - begin


def measure(program: str) -> bool:
    """Prints the table, and returns whether it meets the targets."""
    check = [program, "check", "--go", ".", "--threads", "2", "--set", "max_delay=0"]
    build = [*check, "--set", "release=perhaps"]  # only the built program can reject that
    seconds_of(["go", "mod", "download"])
    plain = seconds_of(["go", "build", "-o", os.devnull, "."])
    rows = [("the first build", seconds_of(build, 65), 60)]
    source = Path("main.go")
    source.write_text(source.read_text().replace('"controller"', '"manager"'))
    rows.append(("the build after an edit", seconds_of(build, 65), 10))
    rows.append(("15/10/2 holds", seconds_of(check), 60))
    print(f"| step | seconds | to `go build` ({plain:.0f} s) | target |\n|---|---|---|---|")
    for step, seconds, target in rows:
        print(f"| {step} | {seconds:.1f} | {seconds / plain:.2f} | "
              f"{target} s: {'met' if seconds < target else 'missed'} |")
    return all(seconds < target for _, seconds, target in rows)


def main() -> None:
    if len(sys.argv) != 2:
        sys.exit(f"usage: {sys.argv[0]} SCRUTINEER")
    program = os.path.abspath(sys.argv[1])
    with tempfile.TemporaryDirectory() as folder:
        os.environ.update(XDG_CACHE_HOME=folder, GOCACHE=f"{folder}/go")
        os.chdir(shutil.copytree(EXAMPLE, f"{folder}/example"))
        sys.exit(0 if measure(program) else 1)


if __name__ == "__main__":
    main()
