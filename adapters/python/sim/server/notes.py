"""Writes a trace's notes: who ran, where it waits now, and which lines changed the node."""
import collections
import contextlib
import os
import sys
import traceback
from types import FrameType
from typing import Any

import greenlet

from wire import Json, WireStep

from ..base.failures import Failure
from ..base.patching import RUNS_WHOLE_CLIENTS
from ..base.places import is_service, outward, owner_of, place_in, place_of, stack_of_coroutine
from ..clock.interface import Alarm
from ..network.calls import Network
from ..sched.exits import Writes
from ..sched.scheduler import Scheduler, Strand
from ..standin.preemptions import TimeSlice
from ..state.registry import ClientFrames
from ..stores import calls
from . import waits
from .node_party import NodeParty
from .serving_lines import ServingLines
from .source_events import Snapshot, event_at, part_of, users_events, users_lines

# A step follows this many lines of the user closely, and as many of libraries. With all lines of
# a parser it would outlast its timeout, and the trace would then differ from its run.
CLOSE_LINES_MAX = 1000


def effects() -> tuple[object, ...]:
    return (TimeSlice.read_view(), len(WireStep.sent), Network.store_writes, Writes.count,
            len(WireStep.crash_points))


def status_of(runner: Any) -> str:
    if isinstance(runner, Strand):
        who, has_ended = f"thread {runner.label}", runner.green.dead
        if runner.preempted:
            place = runner.place()
            return f"{who} is preempted at {place}" if place else f"{who} is preempted"
        place = place_of(runner.green.gr_frame)
    else:
        who, has_ended = f"task {runner.get_name()}", runner.done()
        # asyncio has created these tasks, not the user.
        if getattr(runner.get_coro(), "cr_code", None) is calls.acall.__code__ or (
                "EventLoop._" in runner.function_name()):
            return ""
        place = place_in((one, one.f_lineno) for one in stack_of_coroutine(runner.get_coro()))
    return f"{who} ends" if has_ended else place and f"{who} waits at {place}"


def explain_preemption(strand: Strand) -> None:
    is_noted = strand in Scheduler.ran
    WireStep.places.append({"text": status_of(strand), "why": True, "quiet": is_noted})


def note_timer(strand: Strand, alarm: Alarm) -> None:
    place = waits.place_of_handle(alarm.handle) if alarm.handle else waits.place_of_strand(strand)
    WireStep.notes.append(f"{waits.timer_text(place, alarm)} fires")


class Narrator:
    """Reads the view after each line of the user's code. That is slow, so only traces do it."""

    def __init__(self, party: NodeParty) -> None:
        self.party = party
        self.is_leader = False
        self.view: dict[str, str] = {}
        self.lines: list[Json] = []  # This is the call stack of the running line.
        self.events: list[Json] = []
        self.before: Snapshot | None = None  # This was taken before the running line.
        self.counts: collections.Counter[str] = collections.Counter()
        # Beyond the limit, we keep only the running line, and the effects before the first of them.
        self.passed: tuple[FrameType, int] | None = None
        self.effects: tuple[object, ...] = ()

    def begin_step(self) -> None:
        self.lines, self.events = [], []
        self.counts.clear()
        Scheduler.on_timer = note_timer
        sys.settrace(self.trace)
        greenlet.settrace(self.switch)

    def trace(self, frame: FrameType, event: str, _: object) -> Any:
        if Scheduler.is_viewing or (owner := owner_of(frame.f_code.co_filename)) == "runtime":
            return None
        if self.is_beneath_large_project(frame):
            return None
        module = frame.f_globals.get("__name__", "")
        if module.startswith(ClientFrames.modules) or module in ClientFrames.variables or (
                RUNS_WHOLE_CLIENTS and is_service(frame)):
            return None  # A store's client runs thousands of lines, and none changes the view.
        if event == "line" and ServingLines.waiting:
            ServingLines.follow(frame)
        # After a return, the rest of the caller's line runs.
        running = frame.f_back if event == "return" else frame
        self.counts[owner] += 1
        if self.counts[owner] <= CLOSE_LINES_MAX:
            self.come_to(running)
        elif running:
            self.pass_by(running)
        return self.trace

    def pass_by(self, frame: FrameType) -> None:
        """Misses changes of attributes, but not those of the view, the disk or the messages."""
        now = effects()
        if not self.passed or now != self.effects:
            self.come_to(frame)
        self.passed, self.effects = (frame, frame.f_lineno), now

    def is_beneath_large_project(self, frame: FrameType) -> bool:
        """What a framework does is noted at the user's line anyway, and it runs many lines."""
        return (self.party.imports.is_large and owner_of(frame.f_code.co_filename) == "library"
                and bool(self.lines) and part_of(self.lines[0]["file"]) == "user")

    def switch(self, *_: object) -> None:
        """Notes that a thread resumes in the middle of a line, which sys.settrace misses."""
        if not Scheduler.is_viewing:
            self.come_to(sys._getframe())

    def come_to(self, frame: FrameType | None) -> None:
        stack = list(traceback.walk_stack(frame)) if frame else []
        if lines := users_lines(stack):
            own = next(one for one, _ in stack if one.f_code.co_filename == lines[0]["file"])
            self.look(own.f_locals.get("self"))
            self.lines = lines

    def look(self, owner: object = None) -> None:
        """Notes what the last line has done. `owner` is the `self` of the next one."""
        if self.passed:
            callers = ((one, one.f_lineno) for one in outward(self.passed[0].f_back))
            self.lines, self.passed = users_lines([self.passed, *callers]) or self.lines, None
        with contextlib.suppress(Exception):  # Between two lines, the view may raise an error.
            self.view = {name: str(one) for name, one in self.party.view().items()}
            if self.party.is_leader() != self.is_leader:
                self.note_role()
        before, self.before = self.before, Snapshot(self.party.host, self.view, owner)
        if not (before and self.lines):
            return
        for text, changes in before.events_until(self.before):
            self.events.append(event_at(self.lines, text, changes))
        for point in WireStep.crash_points[before.crash_points:]:
            point["note"] = event_at(self.lines, "the crash comes before this line is done")

    def note_role(self) -> None:
        self.is_leader = not self.is_leader
        change = "becomes leader" if self.is_leader else "ceases to lead"
        cause = "as its clock advances"
        if self.lines:
            cause = f"at {os.path.basename(self.lines[0]['file'])}:{self.lines[0]['line']}"
        WireStep.notes.append(f"{self.party.host.name} {change} {cause}")

    def end_step(self) -> None:
        sys.settrace(None)
        greenlet.settrace(None)
        Scheduler.on_timer = None
        self.look()
        if self.lines and not self.events:
            self.events.append(event_at(self.lines, "runs up to here"))
        WireStep.places += users_events(self.events)
        for strand in Scheduler.strands.values():
            if strand.preempted and WireStep.choice:
                explain_preemption(strand)
        runners = {id(one): one for one in Scheduler.ran}.values()
        WireStep.notes[:0] = filter(None, map(status_of, runners))


def with_place(failure: Json) -> Json:
    """Adds the line of a panic to its answer."""
    lines = users_lines(Failure.stack) if "panic" in failure else []
    return {**failure, "note": event_at(lines, Failure.event)} if lines else failure
