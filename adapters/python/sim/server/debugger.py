"""Implements `replay --debug`: repeats a node's requests, and opens pdb inside one step.

pdb needs the terminal, so SCRUTINEER_DEBUG names a folder that has the requests and the place. A
first run shows which lines the step reaches, and the second one stops.
"""
import contextlib
import functools
import json
import logging
import os
import pdb
import sys
from pathlib import Path
from types import FrameType
from typing import Any, NoReturn

from wire import Json

from ..base.places import owner_of
from ..instrument.coverage import Coverage
from ..sched.scheduler import Scheduler
from ..standin import shutdown
from .server import Adapter, Server

Line = tuple[str, int]
TERMINAL: Any = sys.__stdout__


@functools.cache
def real_path(file: str) -> str:
    return os.path.realpath(file)


def is_ours(frame: FrameType) -> bool:
    return owner_of(frame.f_code.co_filename) == "runtime"


def leave(text: str = "") -> NoReturn:
    TERMINAL.write(text)
    TERMINAL.flush()
    shutdown.real_exit(0)


class Pdb(pdb.Pdb):
    def stop_here(self, frame: FrameType) -> bool:
        return not is_ours(frame) and super().stop_here(frame)

    def get_stack(self, f: Any, t: Any) -> tuple[list[tuple[FrameType, int]], int]:
        stack = [one for one in super().get_stack(f, None)[0] if one[0] is f or not is_ours(one[0])]
        return stack, len(stack) - 1

    def set_continue(self) -> None:
        # The real method would stop our tracing.
        getattr(self, "_set_stopinfo")(self.botframe, None, -1)

    def set_quit(self) -> None:
        leave()  # The node might catch pdb's own exception.


class Debugger(Server):
    def __init__(self, hello: Json, adapter: Adapter, folder: str) -> None:
        super().__init__(hello, adapter)
        if folder == "?":  # Scrutineer asks whether this program has a debugger.
            leave('"pdb"\n')
        self.folder = Path(folder)
        self.outcome_file = (self.folder / "outcome").open("w")  # Later, opening a file is refused.
        with contextlib.redirect_stdout(TERMINAL):
            self.pdb = Pdb(nosigint=True)
        self.pdb.reset()
        self.reached: dict[Line, None] = {}  # The lines are in the order of execution.
        self.target: Line | None = None
        self.is_in_step = self.has_stopped = False

    def set_logging(self, is_on: bool) -> None:
        is_shown = self.is_in_step and self.target is not None and self.party is not None
        sys.stdout = TERMINAL if is_shown else self.silence
        logging.disable(logging.NOTSET if is_shown else logging.CRITICAL)

    def run_step(self, request: Json, is_replay: bool, is_trial: bool = False) -> None:
        self.is_in_step = "debug" in request and not (is_replay or is_trial)
        # Trace every step, since Python traces only frames that begin later.
        sys.settrace(self.trace)
        try:
            super().run_step(request, is_replay, is_trial)
        finally:
            sys.settrace(None)
            self.is_in_step = False

    def trace(self, frame: FrameType, event: str, value: Any) -> Any:
        frame.f_trace_lines = not is_ours(frame)
        if not self.is_in_step or Scheduler.is_viewing or Scheduler.is_dropping:
            return self.trace
        if self.has_stopped:
            self.pdb.trace_dispatch(frame, event, value)
        elif event in ("line", "exception"):
            self.reach(frame)
        elif event == "return" and frame.f_back:  # A wait ends in the middle of a line.
            self.reach(frame.f_back)
        return self.trace

    def reach(self, frame: FrameType) -> None:
        if is_ours(frame):
            return
        line = real_path(frame.f_code.co_filename), frame.f_lineno
        self.reached[line] = None
        if line == self.target:
            self.has_stopped, self.pdb.botframe = True, sys._getframe()
            self.pdb.interaction(frame, None)

    def run_requests(self) -> Json:
        answer: Json = {}
        for text in (self.folder / "requests").read_bytes().splitlines():
            request = json.loads(text)
            answer = self.answer({**request, "replay": "debug" not in request})
        return answer

    def run(self) -> NoReturn:
        file, line = json.loads((self.folder / "place").read_bytes())
        self.run_requests()
        own = [one for one in self.reached if owner_of(one[0]) == "user"]
        lines = [one for one in own if one[0] != real_path(Coverage.adapter)] or own
        if (file, line) in self.reached:
            lines = [(file, line)]
        elif file and lines:
            TERMINAL.write(f"The step no longer reaches line {line}, so this is its first line.\n")
        with self.outcome_file:
            self.outcome_file.write("1" if lines else "0")
        if not lines:
            leave()
        self.target = lines[0]
        answer = self.run_requests()
        ends = [answer[name] for name in ("panic", "exit", "unsupported") if name in answer]
        leave(" ".join(["The step is over.", *ends]) + "\n")
