"""Declares the current time, timers, and all that depends on the kind of clock."""
import abc
import math
from collections.abc import Callable, Iterable, Sequence
from typing import Any

from wire import Json

MICROSECOND_S = 1e-6


class TimeGlobals:
    """Holds the time of the node or store that runs now."""

    clock: "Clock"
    search_clock: "Clock"  # Each start returns to this clock.
    ticks = 0
    tick_s = 1.0
    stride_s = 1.0  # A tick advances the readings by this much.
    rounds_up = False  # The adapter lets a wait last until the next tick.
    readings = 0  # The code has read the clock this often in this step.


Time = TimeGlobals()


class Alarm:
    """An alarm is a running timer. An event loop's alarm has the `handle` of its callback."""

    # A simulation among peers makes the timer's key from these members.
    place = ordinal = 0
    owner: Any = None
    input = ""  # The deadline of a call has its own name as an input.

    def __init__(self, seconds: float, handle: Any = None) -> None:
        clock = Time.clock
        self.tick = Time.ticks + clock.whole_ticks(max(seconds, 0), "a wait", may_round_up=True)
        self.handle, self.seconds = handle, max(seconds, clock.shortest_wait_s)
        self.due_s = clock.elapsed_s() + self.seconds

    def due_us(self) -> int:
        return microseconds(self.due_s)


class LongWait(list[Alarm]):
    """A wait of over an hour has this empty list of alarms. Only recovery may fire its `alarm`."""

    in_loops: list[Alarm] = []  # Event loops drop the empty list, so their alarms are kept here.

    def __init__(self, alarm: Alarm) -> None:
        self.alarm = alarm
        if alarm.handle:
            running = [one for one in LongWait.in_loops if not one.handle.cancelled()]
            LongWait.in_loops = [*running, alarm]


class Clock(abc.ABC):
    settings: Json  # The clock adds these to the program's settings.
    shortest_wait_s: float = 0
    # The clock runs on across restarts, and a timestamp means the same on all nodes.
    has_shared_epoch = False
    fraction_s = 0.0  # Each reading lies this much after its tick.
    # A search needs these limits to keep the states finite.
    threads_max = 32
    waiting_handlers_max: float = 3

    def elapsed_s(self) -> float:
        return Time.ticks * Time.stride_s

    def set_timer(self, seconds: float, handle: Any) -> list[Alarm]:
        return [Alarm(seconds, handle)]

    @abc.abstractmethod
    def whole_ticks(self, seconds: float, what: str, may_round_up: bool = False) -> int:
        """Converts a duration, or refuses it. `what` names the duration in the refusal."""

    @abc.abstractmethod
    def is_between_ticks(self, seconds: float) -> bool:
        """Says whether a search would miss the moment at which this duration ends."""

    @abc.abstractmethod
    def explored_width(self, width: int) -> int:
        """Returns how much of a random range the search must try if it becomes a wait."""

    @abc.abstractmethod
    def ticks_left(self, alarm: Alarm) -> int:
        """Returns the remaining time that the state records for an alarm."""

    @abc.abstractmethod
    def ready_alarms(self, alarms: Sequence[Alarm]) -> Sequence[Alarm]:
        """Returns the alarms that may fire now. `alarms` belong to one thread, and are sorted."""

    @abc.abstractmethod
    def count_tied(self, alarm: Alarm, alarms: Sequence[Alarm]) -> int:
        """Counts the alarms that fire in a fixed order at the time of `alarm`, including it."""

    @abc.abstractmethod
    def timer_input(self, is_leader: Callable[[], bool]) -> str:
        """Returns the name of the input that fires a timer."""

    @abc.abstractmethod
    def due_inputs(self, urgent: list[str]) -> list[str]:
        """Returns the urgent inputs that the search must take before the next tick."""

    @abc.abstractmethod
    def before_timer(self) -> None:
        """Lets the time pass that the firing of a timer implies."""

    @abc.abstractmethod
    def skip_to_next(self, alarms: Iterable[Alarm]) -> None:
        """Advances until one of the alarms may fire."""

    @abc.abstractmethod
    def start_node(self, begin: Callable[[], None]) -> None:
        """Calls `begin` to run the node's code at once, or leaves that to the input `begin`."""

    @abc.abstractmethod
    def preempts_start(self, settings: Json) -> bool:
        """Says whether the threads that a start creates may begin in later steps."""

    @abc.abstractmethod
    def memory_ticks(self, settings: Json, longest_s: float) -> int:
        """Returns the age at which timestamps stop ageing. `longest_s` is the largest setting."""

    @abc.abstractmethod
    def larger_memory(self, ticks: int) -> Json:
        """Returns the settings that let timestamps age for this long, or {} if none do."""

    @abc.abstractmethod
    def assumptions(self, memory_text: str) -> list[str]:
        """Returns what a verdict assumes about time."""


def alarms_after(seconds: float | None, handle: Any = None) -> list[Alarm]:
    if seconds is None or seconds == math.inf:
        return []
    return Time.clock.set_timer(seconds, handle)


def microseconds(seconds: float) -> int:
    return math.ceil(seconds / MICROSECOND_S - 0.01)  # The 0.01 absorbs rounding errors.


def tick_ms() -> int:
    return round(Time.tick_s * 1000)


def duration_text(seconds: float) -> str:
    return f"{seconds:.0f}s" if seconds % 1 == 0 else f"{seconds * 1000:.10g}ms"
