"""Peers share no clock, so any timer may fire at any time.

The node's clock jumps by an hour before each timer. The code then finds its deadlines passed, and
the length of a wait does not matter.
"""
import math
from collections.abc import Callable, Iterable, Sequence
from typing import Any

import wire
from wire import Json

from .interface import Alarm, Clock, LongWait, Time

JUMP_S = 3600.0
SETTINGS_OF_PEERS: Json = {"preempt_start": {
    "default": False, "optional": True,
    "sentence": "the threads that a start leaves behind begin in any order, and at any time"}}


class JumpingClock(Clock):
    settings = SETTINGS_OF_PEERS

    def set_timer(self, seconds: float, handle: Any) -> list[Alarm]:
        if seconds > JUMP_S:
            self.note_long_wait()
            return LongWait(Alarm(seconds, handle))
        return [Alarm(seconds, handle)]

    def note_long_wait(self) -> None:
        wire.bound("a timer of more than an hour never fires")

    def whole_ticks(self, seconds: float, what: str, may_round_up: bool = False) -> int:
        return math.ceil(seconds / JUMP_S)

    def is_between_ticks(self, seconds: float) -> bool:
        return False

    def explored_width(self, width: int) -> int:
        return 0

    def ticks_left(self, alarm: Alarm) -> int:
        return 0

    def ready_alarms(self, alarms: Sequence[Alarm]) -> Sequence[Alarm]:
        return alarms

    def count_tied(self, alarm: Alarm, alarms: Sequence[Alarm]) -> int:
        return 1

    def timer_input(self, is_leader: Callable[[], bool]) -> str:
        return "heartbeat" if is_leader() else "timeout"

    def due_inputs(self, urgent: list[str]) -> list[str]:
        return []

    def before_timer(self) -> None:
        Time.ticks += 1

    def skip_to_next(self, alarms: Iterable[Alarm]) -> None:
        """Each alarm may fire already."""

    def start_node(self, begin: Callable[[], None]) -> None:
        begin()

    def preempts_start(self, settings: Json) -> bool:
        return bool(settings["preempt_start"])

    def memory_ticks(self, settings: Json, longest_s: float) -> int:
        return 1

    def larger_memory(self, ticks: int) -> Json:
        return {}

    def assumptions(self, memory_text: str) -> list[str]:
        return ["a node pauses for an hour before each timer fires"]
