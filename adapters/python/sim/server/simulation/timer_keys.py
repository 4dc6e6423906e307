"""Gives each timer a key, which stays the same if a replay leaves out earlier steps.

A key combines the place that has set the timer with the ordinal of its owner, which is a thread or
a task. The timer of a user's `call_later` is its own owner. An ordinal counts the owners that one
step has created for one function. So a leader's replicators differ from each other, but have the
same keys in each term.
"""
import asyncio
import sys
from typing import Any

from ...base.code_keys import key_of, name_of
from ...base.places import outward
from ...clock.interface import Alarm
from ...sched.scheduler import Scheduler, Strand

KEYS = 2**31 - 1


def key_of_timer(alarm: Alarm) -> int:
    return (alarm.place + (alarm.owner or alarm).ordinal) % KEYS + 1


def function_of(owner: Any) -> str:
    return name_of(owner.handle._callback) if type(owner) is Alarm else str(owner.function_name())


def is_live_owner(one: Any) -> bool:
    if type(one) is Alarm:
        return not (one.owner or one.handle.cancelled())
    return not (one.green.dead if type(one) is Strand else one.done())


class TimerKeys:
    def __init__(self) -> None:
        self.fired: Alarm | None = None  # This timer has begun the step.

    def note_timer(self, alarm: Alarm) -> None:
        frames = outward(sys._getframe(3))  # The frames further in belong to the clock.
        if not alarm.handle:
            alarm.owner = Scheduler.current
        elif str(getattr(alarm.handle._callback, "__module__", "")).startswith("asyncio."):
            alarm.owner = asyncio.current_task(alarm.handle._loop)
        if alarm.owner:
            alarm.place = key_of(alarm.owner.function_name(), frames)
        else:  # An election's timer stays the same, whichever handler has had it reset.
            alarm.place = key_of(function_of(alarm), frames, most=1)

    def end_step(self) -> None:
        counts: dict[str, int] = {}
        # A timer that sets itself again passes its ordinal on.
        if self.fired and (owner := self.fired.owner or self.fired).ordinal:
            counts[function_of(owner)] = owner.ordinal
        self.fired = None
        for one in Scheduler.created:
            if is_live_owner(one):
                name = function_of(one)
                one.ordinal = counts.get(name, 0)
                counts[name] = one.ordinal + 1
