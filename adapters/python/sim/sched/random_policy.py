"""Preempts threads in a simulation, at places that the request picks by their keys.

These are the places at which a search may preempt, so both show the same views. But only one thread
stops, and any number of events may pass it.
"""
import asyncio
import sys
from typing import Any

from wire import Json

from .. import choice
from ..base.code_keys import key_of, name_of
from ..base.places import outward, stack_of_coroutine
from ..base.stream import Stream
from ..choice import Kind
from .scheduler import Policy, Scheduler, Strand, hold, may_hold, races, take_ready


def key_of_round() -> int:
    """The place of an event loop is that of the task or callback that would run next."""
    callback = getattr(asyncio.get_running_loop(), "_ready")[0]._callback
    if coroutine := getattr(getattr(callback, "__self__", None), "_coro", None):
        return key_of(name_of(coroutine), stack_of_coroutine(coroutine))
    return key_of(name_of(callback), ())


class RandomPolicy(Policy):
    limits_delays = False

    def __init__(self, stream: Stream) -> None:
        self.stream = stream
        self.request: Json = {}
        self.preempted: dict[int, Strand] = {}  # The keys are the numbers that the wire uses.
        self.count = 0
        self.newest = 0  # This step has preempted the thread of this number, unless it is 0.

    def begin_step(self, request: Json) -> None:
        self.request, self.newest = request, 0
        choice.Step.may_preempt = (
            "preempt" in request and Scheduler.host.settings["preempt_depth"] > 0)

    def is_idle(self) -> bool:
        return not choice.Step.may_preempt

    def stops_at(self, key: int) -> bool:
        places = Stream(str(key))
        places.reseed(self.request["preempt"])
        if self.request.get("others_first"):
            if not Scheduler.woken:
                return False
        # One thread in four passes, so that the second one to come here may stop instead.
        elif places.below(self.request.get("one_in", 1)) or not self.stream.below(4):
            return False
        # A thread in the middle of changing the view only gives way. That too must be the step's
        # last preemption, since another one could show the unfinished change.
        choice.Step.may_preempt = False
        return True

    def is_preempted(self, kind: Kind, place: str) -> bool:
        if not choice.Step.may_preempt or choice.Step.is_start or not may_hold(kind):
            return False
        return self.stops_at(key_of_round() if kind is Kind.BUSY_LOOP else
                             key_of("", outward(sys._getframe())))

    def is_late(self, strand: Strand) -> bool:
        # If a thread were held beyond the start, the view might not reflect the disk yet.
        if choice.Step.is_start and not (Scheduler.preempts_start and strand.work):
            return False
        if not Scheduler.ran or strand.must_be_held or strand is Scheduler.interrupted:
            return False
        if "others_first" in self.request:
            return False
        return races() and may_hold(Kind.LATE_THREAD) and self.stops_at(
            key_of(strand.function_name(), outward(strand.green.gr_frame)))

    def take_next(self) -> tuple[Strand, Any] | None:
        strand, value = take_ready("")
        if choice.Step.may_preempt and self.is_late(strand):
            hold(strand, value)
            self.note_preemption(strand)
            return None
        return strand, value

    def note_preemption(self, strand: Strand) -> None:
        self.newest = self.count = self.count + 1
        self.preempted[self.count] = strand
