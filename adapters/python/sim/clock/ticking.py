"""Nodes with a store share a clock that advances in ticks. A timer fires when its tick comes."""
import math
from collections.abc import Callable, Iterable, Sequence

import wire
from wire import Json

from ..base import remarks
from ..base.failures import refuse
from ..base.places import here
from .interface import Alarm, Clock, Time, duration_text

MEMORY_TICKS_MIN = 4
MEMORY = {"memory": {
    "default": 0, "min": 0, "max": 10_000, "ticks": True,
    "sentence": "the gap up to which timestamps are told apart; with 4s, gaps of 5s and 9s "
                "count as the same; 0 derives it from your settings"}}


class TickingClock(Clock):
    settings = MEMORY

    def whole_ticks(self, seconds: float, what: str, may_round_up: bool = False) -> int:
        if not self.is_between_ticks(seconds):
            return round(seconds / Time.tick_s)
        # A late timer or expiry can hide a violation, so a search rounds only if asked to.
        tick = duration_text(Time.tick_s)
        if not (may_round_up and (Time.rounds_up or self.has_shared_epoch)):
            refuse(f"{what} of {duration_text(seconds)} is no whole number of ticks of {tick}",
                   "give sim.main a tick that divides it" +
                   (", or round_up=True if waits may be longer" if may_round_up else ""),
                   search_only=may_round_up)
        if not wire.WireStep.is_replay:
            remarks.omit_runs(f"{what}{here()} is rounded up to whole ticks of {tick}")
        return math.ceil(seconds / Time.tick_s)

    def is_between_ticks(self, seconds: float) -> bool:
        ticks = seconds / Time.tick_s
        return abs(ticks - round(ticks)) * Time.tick_s > 5e-4

    def explored_width(self, width: int) -> int:
        return width

    def ticks_left(self, alarm: Alarm) -> int:
        return max(alarm.tick - Time.ticks, 0)

    def ready_alarms(self, alarms: Sequence[Alarm]) -> Sequence[Alarm]:
        return alarms[:1] if alarms and alarms[0].tick <= Time.ticks else ()

    def count_tied(self, alarm: Alarm, alarms: Sequence[Alarm]) -> int:
        return sum(one.tick == alarm.tick for one in alarms)

    def timer_input(self, is_leader: Callable[[], bool]) -> str:
        return "wake"

    def due_inputs(self, urgent: list[str]) -> list[str]:
        return urgent

    def before_timer(self) -> None:
        """The timer's tick has come already."""

    def skip_to_next(self, alarms: Iterable[Alarm]) -> None:
        Time.ticks += min(map(self.ticks_left, alarms), default=0)

    def start_node(self, begin: Callable[[], None]) -> None:
        """The node waits, since nodes that all began at once would poll in step for ever."""

    def preempts_start(self, settings: Json) -> bool:
        return False

    def memory_ticks(self, settings: Json, longest_s: float) -> int:
        return settings["memory"] or max(math.ceil(longest_s / Time.tick_s) + 1, MEMORY_TICKS_MIN)

    def larger_memory(self, ticks: int) -> Json:
        return {"memory": ticks}

    def assumptions(self, memory_text: str) -> list[str]:
        return ["all events fall on whole ticks",
                f"a timestamp may stop ageing after {memory_text} "
                "(each step is also tried with a far older one)"]
