"""Has the clocks of a simulation, which stores no states and so needs few limits."""
import math
from collections.abc import Callable, Iterable
from typing import Any

from wire import Json

from .interface import MICROSECOND_S, Alarm
from .jumping import JumpingClock
from .ticking import TickingClock

# No real timer is punctual, and code may count on that: monotonic() - start > timeout. This delay
# shows in a float of the clock's size, and also in a reading that is rounded to microseconds.
LATE_US = 0.75


class LeaseClock(TickingClock):
    threads_max = 1000
    waiting_handlers_max = math.inf

    def elapsed_s(self) -> float:
        return super().elapsed_s() + self.fraction_s


class PeerClock(JumpingClock):
    """Shows the time that Scrutineer names. It passes each new timer to `note_timer`."""

    has_shared_epoch = True
    shortest_wait_s = 1e-4  # A loop around sleep(0) must not stop the clock.
    threads_max = LeaseClock.threads_max
    waiting_handlers_max = LeaseClock.waiting_handlers_max

    def __init__(self, note_timer: Callable[[Alarm], None]) -> None:
        self.note_timer, self.now_us, self.passed_s = note_timer, 0, 0.0

    def elapsed_s(self) -> float:
        return self.passed_s

    def note_long_wait(self) -> None:
        """The run stays valid, because the request `long_timers` can end the wait."""

    def move_to(self, now_us: int) -> None:
        if now_us > self.now_us:
            self.now_us, self.passed_s = now_us, now_us * MICROSECOND_S

    def move_past(self, alarm: Alarm) -> None:
        due_us = alarm.due_us()
        if due_us >= self.now_us:
            self.now_us, self.passed_s = due_us, (due_us + LATE_US) * MICROSECOND_S

    def skip_to_next(self, alarms: Iterable[Alarm]) -> None:
        """Any alarm may fire next, so all of them must be due."""
        for alarm in alarms:
            self.move_past(alarm)

    def set_timer(self, seconds: float, handle: Any) -> list[Alarm]:
        if alarms := super().set_timer(seconds, handle):
            self.note_timer(alarms[0])
        return alarms


class WholeClientClock(PeerClock):
    def start_node(self, begin: Callable[[], None]) -> None:
        """The node waits, since nodes that all began at once would poll in step for ever."""

    def preempts_start(self, settings: Json) -> bool:
        return False
