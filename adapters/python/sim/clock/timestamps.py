"""Recognises timestamps, converts them for the wire, and limits their age.

A state records each timestamp as its distance from now. To keep the states finite, we limit the
gaps between past timestamps to a span, and move older timestamps along with the clock. With a span
of 4, the ages 1, 9 and 10 become 1, 5 and 6. This preserves every comparison with a duration below
the span. The server tests that the code depends on no longer duration.
"""
import ctypes
import datetime
import math
import re
from typing import Any, NoReturn

from ..base.failures import refuse
from ..base.replacing import refuse_call
from .interface import Time
from .readings import MONOTONIC_EPOCH, WALL_EPOCH, Datetime, RealDatetime

WINDOW_S = 1_000_000  # A number is a timestamp if it is this close to a clock's epoch or reading.
UNITS = {"s": 1, "ms": 10**3, "us": 10**6, "ns": 10**9}
# This matches a time near the wall clock's epoch, as digits or as a date.
IN_TEXT = re.compile(r"(?<![0-9a-f])177[67]\d{6}(\d{3}){0,3}(?![0-9a-f])|2026-0[45]-\d\d[ T]\d\d:")
ADVICE = {"a message": "the nodes of a search share no clock; if no node reads it, let the adapter "
                       "send 0 in its place",
          "the view": "leave it out", "the disk": "leave it out"}
# A timestamp has its distance from now in seconds, its object, and its variable's name.
Timestamp = tuple[float, Any, str]


class TrackedNumber:
    """Marks a number that carries extra data of the runtime. The wire gets only its plain value."""

    def plain(self) -> Any:
        raise NotImplementedError


def scale_of(number: float, elapsed_s: float | None = None) -> tuple[int, str] | None:
    """Returns the epoch and the unit of a number that is a timestamp.

    Among peers each timer takes an hour, so a long run leaves the window around the epoch.
    """
    if 1e9 < number < 9e18:
        elapsed_s = Time.clock.elapsed_s() if elapsed_s is None else elapsed_s
        for unit, factor in UNITS.items():
            for epoch in (WALL_EPOCH, MONOTONIC_EPOCH):
                since = number / factor - epoch
                if abs(since - elapsed_s) < WINDOW_S or abs(since) < WINDOW_S:
                    return epoch, unit
    return None


def distance_of(value: Any) -> float | None:
    """Returns the seconds from now to a timestamp, or None for any other value."""
    if isinstance(value, RealDatetime):
        value = value.timestamp() if 2026 <= value.year < 2200 else 0
    scale = scale_of(value) if type(value) in (int, float) else None
    if scale is None:
        return None
    distance: float = value / UNITS[scale[1]] - scale[0] - Time.clock.elapsed_s()
    return distance


def rounded(distance: float) -> float:
    """Removes rounding errors, and the microseconds by which a stride exceeds a tick."""
    return round(distance / Time.stride_s * Time.tick_s, 3) + 0.0


def to_wire(value: Any, allows_timestamps: bool, where: str) -> Any:
    """Copies a body, with each timestamp as its distance from now."""
    try:
        return copy_of(value, allows_timestamps, where)
    except RecursionError:
        pass
    refuse(f"{where} has a cycle in `{cycle_in(value, [], '').lstrip('.')}`",
           "JSON has none, so use a name instead of the link back")


def cycle_in(value: Any, outer: list[Any], path: str) -> str:
    """Returns the path to the first part that contains itself, or that is nested too deeply."""
    if not isinstance(value, (dict, list, tuple)):
        return ""
    if len(outer) == 100 or any(value is one for one in outer):
        return path
    parts = value.items() if isinstance(value, dict) else enumerate(value)
    paths = (cycle_in(part, [*outer, value], f"{path}.{key}") for key, part in parts)
    return next(filter(None, paths), "")


def refuse_time(where: str, what: str, advice: str, search_only: bool = False) -> NoReturn:
    """The adapter can change what it passes on itself, but a call comes from the user's code."""
    if where in ADVICE:
        refuse(f"{where} has {what}", ADVICE[where], search_only=search_only)
    refuse_call(f"{where} has {what}", advice, search_only)


def copy_of(value: Any, allows_timestamps: bool, where: str) -> Any:
    if value is None or value is True or value is False or type(value) is int and value < 10**9:
        return value
    if isinstance(value, dict):
        return {key: copy_of(part, allows_timestamps, where) for key, part in value.items()}
    if isinstance(value, (list, tuple)):
        return [copy_of(part, allows_timestamps, where) for part in value]
    if isinstance(value, str):
        if len(value) > 9 and not Time.clock.has_shared_epoch and IN_TEXT.search(value):
            refuse_time(where, "a timestamp inside a text", "a search cannot let it age there, "
                        "even if a client has made that text from your number", search_only=True)
        return value
    distance = None if Time.clock.has_shared_epoch and not allows_timestamps else distance_of(value)
    if distance is None:
        if not issubclass(type(value), (int, float)):
            refuse(f"{where} has an object of the class {type(value).__name__}",
                   "give it only what JSON has: dicts, lists, texts, numbers and truth values")
        return value.plain() if isinstance(value, TrackedNumber) else value
    if not allows_timestamps:
        refuse_time(where, "a timestamp", "give a Store of SQL or Kubernetes stamps=True",
                    search_only=type(value) in (int, float))
    if isinstance(value, RealDatetime):
        return {"now": rounded(distance), "form": "aware" if value.tzinfo else "naive"}
    epoch, unit = scale_of(value) or (0, "")
    if epoch != WALL_EPOCH:
        refuse_time(where, "a reading of the monotonic clock", "it means nothing on another host")
    return {"now": rounded(distance), "form": f"{type(value).__name__} {unit}"}


def from_wire(value: Any, age_ticks: int) -> Any:
    """Copies a body, with its timestamps on this party's clock."""
    if isinstance(value, list):
        return [from_wire(part, age_ticks) for part in value]
    if not isinstance(value, dict):
        return value
    if value.keys() != {"now", "form"}:
        return {key: from_wire(part, age_ticks) for key, part in value.items()}
    seconds = WALL_EPOCH + (Time.ticks - age_ticks + value["now"] / Time.tick_s) * Time.stride_s
    seconds += Time.clock.fraction_s
    kind, _, unit = value["form"].partition(" ")
    if not unit:
        return Datetime.fromtimestamp(seconds, datetime.timezone.utc if kind == "aware" else None)
    return round(seconds * UNITS[unit]) if kind == "int" else seconds * UNITS[unit]


def with_older_past(value: Any, age_ticks: int, further_ticks: int, memory_ticks: int) -> Any:
    """Copies a body, and makes each timestamp beyond the memory older still."""
    if isinstance(value, list):
        return [with_older_past(part, age_ticks, further_ticks, memory_ticks) for part in value]
    if not isinstance(value, dict):
        return value
    if value.keys() != {"now", "form"}:
        return {key: with_older_past(part, age_ticks, further_ticks, memory_ticks)
                for key, part in value.items()}
    is_old = age_ticks - value["now"] / Time.tick_s > memory_ticks + 0.001
    return {**value, "now": value["now"] - is_old * further_ticks * Time.tick_s}


def wide_gaps(timestamps: list[Timestamp], span_ticks: int) -> list[tuple[Timestamp, int]]:
    """Returns each timestamp beyond a gap of at least the span, with the ticks it must move."""
    found, younger, excess, is_behind = [], 0.0, 0, False
    for timestamp in sorted((one for one in timestamps if one[0] < 0), key=lambda one: -one[0]):
        gap = math.floor((younger - timestamp[0] + 5e-4) / Time.stride_s)
        if gap >= span_ticks:
            excess, is_behind = excess + gap - span_ticks, True
        if is_behind:
            found.append((timestamp, excess))
        younger = timestamp[0]
    return found


class Moved:
    """Overwrites timestamps in memory, so that every variable, tuple and frame sees the change."""

    originals: dict[int, tuple[Any, bytes]] = {}

    @staticmethod
    def payload(value: Any) -> bytes:
        # A datetime ends with a pointer to its zone, which stays.
        end = 35 if isinstance(value, RealDatetime) else value.__sizeof__()
        return ctypes.string_at(id(value) + object.__basicsize__, end - object.__basicsize__)

    @classmethod
    def move(cls, value: Any, ticks: float) -> None:
        seconds = ticks * Time.stride_s
        if isinstance(value, RealDatetime):
            moved = value + datetime.timedelta(seconds=seconds)
        else:
            step = seconds * UNITS[(scale_of(value) or (0, "s"))[1]]
            moved = value + (round(step) if type(value) is int else step)
        old, new = cls.payload(value), cls.payload(moved)
        assert len(old) == len(new), "all numbers of one window have the same size"
        cls.originals.setdefault(id(value), (value, old))
        ctypes.memmove(id(value) + object.__basicsize__, new, len(new))

    @classmethod
    def restore(cls) -> None:
        """Undoes all moves, because a timestamp from an import outlives the node."""
        for value, old in cls.originals.values():
            ctypes.memmove(id(value) + object.__basicsize__, old, len(old))
        cls.originals = {}


def digits_of(value: int) -> str:
    # Python refuses to print huge numbers.
    return str(abs(value)) if value.bit_length() < 4096 else ""


def narrow_gaps(old: list[tuple[Timestamp, int]]) -> bool:
    """Narrows each gap to the span. Returns whether any timestamp has moved."""
    for (_, value, _), excess in old:
        if excess:
            Moved.move(value, excess)
    return any(excess for _, excess in old)


def without_past(value: Any) -> Any:
    if isinstance(value, list):
        return [without_past(part) for part in value]
    if not isinstance(value, dict):
        return value
    if value.keys() == {"now", "form"}:
        return max(value["now"], 0)
    return {key: without_past(part) for key, part in value.items()}
