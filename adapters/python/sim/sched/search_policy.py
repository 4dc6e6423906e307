"""Preempts threads in a search, where each possible preemption is a numbered choice of its step.

A preemption also holds all threads that are ready, so it ends the step.
"""
from typing import Any

from wire import WireStep

from .. import choice
from ..choice import Kind
from .scheduler import Policy, Scheduler, Strand, hold, may_hold, races, take_ready


def hold_ready() -> None:
    while Scheduler.ready:
        hold(*Scheduler.ready.popleft())


class SearchPolicy(Policy):
    limits_delays = True

    def is_idle(self) -> bool:
        return WireStep.is_replay and not WireStep.choice and not choice.Step.is_start

    def is_preempted(self, kind: Kind, place: str) -> bool:
        if not may_hold(kind):
            return False
        if choice.Step.is_start and (Scheduler.preempts_start or not Scheduler.ready):
            return bool(Scheduler.ready)
        # Scrutineer enumerates a node's states regardless of max_preemptions, so we limit the
        # nesting.
        if Scheduler.overtakers >= Scheduler.host.settings["preempt_depth"]:
            kind, place = Kind.LONG_DELAY, Scheduler.ready[0][0].line() if Scheduler.ready else ""
        return choice.choose(kind, 2, place) == 1

    def note_preemption(self, strand: Strand) -> None:
        hold_ready()

    def take_next(self) -> tuple[Strand, Any] | None:
        is_named = choice.Step.is_start and not WireStep.is_replay
        place = Scheduler.ready[-1][0].line() if is_named else ""
        # The first strand of a step needs no delay, since its event may come later.
        if Scheduler.ran and races() and not all(one.must_be_held for one, _ in Scheduler.ready):
            if self.is_preempted(Kind.LATE_THREAD, place):
                hold_ready()
                return None
        return take_ready(place)


SEARCH_POLICY = Scheduler.policy = SearchPolicy()  # An import may run an event loop already.
