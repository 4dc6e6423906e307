"""Lets `time` and `datetime` read the simulated clock, in UTC."""
import datetime
import os
import time
from collections.abc import Callable

from ..base.patching import Patch
from ..clock.readings import Datetime, monotonic, wall


def stand_ins() -> list[Patch]:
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
