"""The clock of the party that runs now, and the stand-ins for `time` and `datetime`."""
import datetime
import math
import os
import time
from collections.abc import Callable
from typing import Any

import wire

from .places import here, refuse

# The clocks begin at odd values, so that a number's size tells whether it is a time stamp.
WALL_EPOCH = 1_777_000_000
MONOTONIC_EPOCH = 1_333_000_000
READINGS_MAX = 100_000
RealDatetime = datetime.datetime


class Clock:
    ticks = 0
    tick_s = 1.0
    stride_s = 1.0  # how far a tick moves the clock
    jumps = False  # among peers, each timer that fires is a tick of an hour
    rounds_up = False  # whether a wait may last until the next tick
    real_s: float | None = None  # since real time has begun
    readings = 0  # in this step

    @classmethod
    def configure(cls, tick_s: float, jumps: bool, rounds_up: bool = False) -> None:
        cls.tick_s, cls.jumps, cls.rounds_up = tick_s, jumps, rounds_up
        # Floats cannot add tenths exactly. A microsecond more decides all ties in the same way.
        cls.stride_s = tick_s if tick_s * 8 % 1 == 0 else tick_s + 1e-6

    @classmethod
    def elapsed_s(cls) -> float:
        return cls.ticks * cls.stride_s + (cls.real_s or 0.0)


def duration_text(seconds: float) -> str:
    return f"{seconds:.0f}s" if seconds % 1 == 0 else f"{seconds * 1000:g}ms"


def is_between_ticks(seconds: float) -> bool:
    ticks = seconds / Clock.tick_s
    return not Clock.jumps and abs(ticks - round(ticks)) * Clock.tick_s > 5e-4


def whole_ticks(seconds: float, what: str, may_round_up: bool = False) -> int:
    """Refuses a duration between two ticks, since a late timer or expiry can hide a violation."""
    if not is_between_ticks(seconds):
        return math.ceil(seconds / Clock.tick_s) if Clock.jumps else round(seconds / Clock.tick_s)
    tick = duration_text(Clock.tick_s)
    if not (may_round_up and Clock.rounds_up):
        refuse(f"{what} of {duration_text(seconds)} is no whole number of ticks of {tick}",
               "give sim.main a tick that divides it" +
               (", or round_up=True if waits may be longer" if may_round_up else ""))
    if not wire.WireStep.is_replay:
        wire.bound(f"{what}{here()} is rounded up to whole ticks of {tick}")
    return math.ceil(seconds / Clock.tick_s)


def read(epoch: int) -> float:
    Clock.readings += 1
    if Clock.readings > READINGS_MAX:
        refuse("a loop polls the clock", "time passes only while the code sleeps or waits")
    return epoch + Clock.elapsed_s()


def wall() -> float:
    return read(WALL_EPOCH)


def monotonic() -> float:
    return read(MONOTONIC_EPOCH)


class AnyDatetime(type):
    def __instancecheck__(cls, value: object) -> bool:
        if cls is Datetime:  # code in C still makes the real class
            return isinstance(value, RealDatetime)
        return super().__instancecheck__(value)


class Datetime(RealDatetime, metaclass=AnyDatetime):
    __slots__ = ()

    @classmethod
    def now(cls, tz: datetime.tzinfo | None = None) -> Any:
        return cls.fromtimestamp(wall(), tz)

    @classmethod
    def utcnow(cls) -> Any:
        return cls.now()

    @classmethod
    def today(cls) -> Any:
        return cls.now()


def stand_ins() -> list[tuple[Any, str, Any]]:
    os.environ["TZ"] = "UTC"
    time.tzset()
    gmtime, strftime, asctime = time.gmtime, time.strftime, time.asctime

    def calendar(seconds: float | None = None) -> time.struct_time:
        return gmtime(wall() if seconds is None else seconds)

    def by_id(clock: int) -> float:
        return wall() if clock == time.CLOCK_REALTIME else monotonic()

    def in_ns(reader: Callable[..., float]) -> Callable[..., int]:
        return lambda *clock: round(reader(*clock) * 1e6) * 1000

    readers: dict[str, Callable[..., float]] = {
        "time": wall, "monotonic": monotonic, "perf_counter": monotonic, "clock_gettime": by_id}
    return [*((time, name, reader) for name, reader in readers.items()),
            *((time, name + "_ns", in_ns(reader)) for name, reader in readers.items()),
            (time, "gmtime", calendar), (time, "localtime", calendar),
            (time, "strftime", lambda form, when=None: strftime(form, when or calendar())),
            (time, "asctime", lambda when=None: asctime(when or calendar())),
            (time, "ctime", lambda seconds=None: asctime(calendar(seconds))),
            (datetime, "datetime", Datetime)]
