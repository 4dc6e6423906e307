"""The notes of a trace: who ran, where it waits now, and where the node's role changed."""
import contextlib
import sys
from types import FrameType
from typing import Any

from wire import WireStep

from .parties import NodeParty
from .places import owner_of, place_in, place_of
from .scheduler import Scheduler, Strand


def whereabouts(runner: Any) -> str:
    if isinstance(runner, Strand):
        who, has_ended = f"thread {runner.label}", runner.green.dead
        place = place_of(runner.green.gr_frame)
    else:
        who, has_ended = f"task {runner.get_name()}", runner.done()
        if runner.get_name() == "acall":  # asyncio.wait_for has made it
            return ""
        stack, waiter = [], runner.get_coro()
        while frame := getattr(waiter, "cr_frame", None):
            stack.append((frame, frame.f_lineno))
            waiter = waiter.cr_await
        place = place_in(reversed(stack))
    return f"{who} ends" if has_ended else place and f"{who} waits at {place}"


class Narrator:
    """Reads the view after each line of the user's code. That is slow, so only traces do it."""

    def __init__(self, party: NodeParty) -> None:
        self.party = party
        self.is_leader = False
        self.place = ""

    def begin_step(self) -> None:
        self.place = ""
        sys.settrace(self.trace)

    def trace(self, frame: FrameType, event: str, _: object) -> Any:
        if Scheduler.is_viewing or owner_of(frame.f_code.co_filename) == "runtime":
            return None
        self.look()
        # After a return, the rest of the caller's line runs.
        self.place = place_of(frame.f_back if event == "return" else frame) or self.place
        return self.trace

    def look(self) -> None:
        with contextlib.suppress(Exception):  # between two lines, the view may not be readable
            if self.party.is_leader() != self.is_leader:
                self.is_leader = not self.is_leader
                change = "becomes leader" if self.is_leader else "ceases to lead"
                cause = f"at {self.place}" if self.place else "as its clock advances"
                WireStep.notes.append(f"{self.party.host.name} {change} {cause}")

    def end_step(self) -> None:
        sys.settrace(None)
        self.look()
        runners = {id(one): one for one in Scheduler.ran}.values()
        WireStep.notes[:0] = filter(None, map(whereabouts, runners))
