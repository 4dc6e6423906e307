"""Starts one of our stores on a real port, or a real server that behaves like it."""
import abc
import contextlib
import json
import subprocess
import tempfile
import time
from collections.abc import Iterator
from typing import Any

from driver import STORE_PROGRAM

SECOND = 1_000_000


class RealServer(abc.ABC):
    """Runs while it is entered, and keeps its data in a folder of its own."""
    process: subprocess.Popen[bytes]

    def __enter__(self) -> Any:
        self.scratch = tempfile.TemporaryDirectory()
        self.start(self.scratch.name)
        return self

    def __exit__(self, *failure: object) -> None:
        self.stop()
        self.scratch.cleanup()

    @abc.abstractmethod
    def start(self, folder: str) -> None:
        """Returns once the server answers."""

    def stop(self) -> None:
        self.process.kill()
        self.process.wait()

    def restart(self) -> None:
        self.stop()
        self.start(self.scratch.name)

    def sleep(self, seconds: float) -> None:
        time.sleep(seconds)


class OurServer:
    def __init__(self, process: Any) -> None:
        self.process, self.port = process, int(process.stdout.readline())

    def command(self, line: str) -> Any:
        print(line, file=self.process.stdin, flush=True)
        return json.loads(self.process.stdout.readline())

    def restart(self) -> None:
        self.command("restart")

    def sleep(self, seconds: float) -> None:
        self.command(f"advance {round(seconds * SECOND)}")


@contextlib.contextmanager
def our_store(name: str, log: Any = subprocess.DEVNULL, **options: Any) -> Iterator[OurServer]:
    with subprocess.Popen([STORE_PROGRAM, json.dumps({name: options})], text=True,
                          stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=log) as process:
        yield OurServer(process)
