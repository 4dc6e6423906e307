"""Implements SQL's time functions, and converts the times in rows.

A real call falls anywhere inside a second, and unixepoch() or CURRENT_TIMESTAMP drop the fraction.
Only the extremes matter: a lease is shortest if it is taken at the very end of a second, and
longest if at the beginning. So the database's next second begins within a tick. The client picks
whether its call comes a millisecond before that boundary, or after it. Once a call has come after
the boundary, all later calls do.
"""
import dataclasses
import datetime
import functools
import re
import sqlite3
from typing import Any

from ...clock import timestamps
from ...clock.interface import Time, tick_ms
from ...clock.readings import WALL_EPOCH, Datetime, RealDatetime
from ...clock.timestamps import UNITS, WINDOW_S

TIME_FUNCTIONS = {"date": 0, "time": 0, "datetime": 0, "julianday": 0, "unixepoch": 0,
                  "strftime": 1}  # This many arguments come before the time.
DATE = re.compile(r"(\d{4}-\d\d-\d\d)([ T])(\d\d:\d\d:\d\d)(\.\d+)?(Z|\+00:00)?")
JULIAN_1970 = 2440587.5
DAY_S = 86400
UNIX_EPOCH = RealDatetime(1970, 1, 1)
# A clock with fractions has advanced since any earlier call, so `until < now()` is true in the tick
# of `until`. This amount exceeds julianday's rounding error, but rounds to 0 ms.
MOMENT_S = 0.0002
FINE = re.compile(r"\bnow\s*\(\s*\)|\bjulianday\s*\(\s*(?:['\"]now['\"]|\))"
                  r"|\w+\s*\([^()]*(?:subsec|%f|(?-i:%J))[^()]*", re.I)
WHOLE = re.compile(r"\bcurrent_(?:timestamp|time|date)\b|['\"]now['\"]"
                   r"|\b(?:unixepoch|datetime|date|time)\s*\(\s*\)"
                   r"|\bstrftime\s*\(\s*'[^']*'\s*\)", re.I)
FINE_TEXT = re.compile(r"%f|time\s*\([^()]*subsec", re.I)
CUTS = re.compile(r"\b(?:cast|floor|trunc|round|ceil\w*|datetime|unixepoch|strftime)\s*\(", re.I)


def reads_whole_seconds(sql: str) -> bool:
    return bool(WHOLE.search(FINE.sub("", sql)))


def may_round(sql: str) -> bool:
    """Says whether a statement reads whole seconds, or may drop the fraction by itself."""
    rest, count = FINE.subn("", sql)
    return bool(WHOLE.search(rest) or count and CUTS.search(rest))


def counts_milliseconds(sql: str) -> bool:
    """Says whether a reading is too coarse for MOMENT_S, and must advance by 1 ms instead."""
    rest, count = FINE.subn("", sql)
    return bool(count and CUTS.search(rest) or FINE_TEXT.search(sql))


def now_ms() -> int:
    return WALL_EPOCH * 1000 + Time.ticks * tick_ms()


def date_of(ms: int) -> RealDatetime:
    return UNIX_EPOCH + datetime.timedelta(milliseconds=ms)


class Functions:
    """Replaces the functions of time in a database."""

    def __init__(self, database: sqlite3.Connection, plain: sqlite3.Connection) -> None:
        self.plain = plain
        self.offset_ms = 0  # This is added to the tick's time. It is -1 just before a new second.
        for name in TIME_FUNCTIONS:
            database.create_function(name, -1, functools.partial(self.evaluate, name))
        for word, name in (("timestamp", "datetime"), ("date", "date"), ("time", "time")):
            database.create_function(f"current_{word}", 0, functools.partial(self.evaluate, name))
        database.create_function("now", 0, lambda: self.reading_ms() / 1000 + MOMENT_S)

    def reading_ms(self) -> int:
        return now_ms() + self.offset_ms

    def select(self, name: str, *arguments: Any) -> Any:
        marks = ", ".join("?" * len(arguments))
        return self.plain.execute(f"select {name}({marks})", arguments).fetchone()[0]

    def evaluate(self, name: str, *arguments: Any) -> Any:
        """Evaluates a time function. It adds `subsec`, which SQLite lacks before 3.42."""
        form, words = arguments[:TIME_FUNCTIONS[name]], arguments[TIME_FUNCTIONS[name]:]
        rest = [one for one in words[1:] if str(one).lower() not in ("subsec", "subsecond")]
        when = words[0] if words else "now"
        is_fine = len(rest) < len(words) - 1 or str(when).lower() in ("subsec", "subsecond")
        moment_s = 0.0
        if str(when).lower() in ("now", "subsec", "subsecond"):
            when = date_of(self.reading_ms()).isoformat(" ", "milliseconds")
            moment_s = MOMENT_S
        day = self.select("julianday", when, *rest)
        if day is None or name == "julianday":
            return day and day + moment_s / DAY_S
        seconds = round((day - JULIAN_1970) * DAY_S, 3)
        if name == "unixepoch":
            return seconds + moment_s if is_fine else int(seconds // 1)
        if is_fine and name == "strftime":
            form = (re.sub("%.", lambda one: f"{seconds:.3f}" if one[0] == "%s" else one[0],
                           str(form[0])),)
        elif is_fine and name != "date":
            name, form = "strftime", ("%H:%M:%f" if name == "time" else "%Y-%m-%d %H:%M:%f",)
        return self.select(name, *form, when, *rest)


@dataclasses.dataclass
class TimeText:
    """Represents a time as a text, such as the value of CURRENT_TIMESTAMP."""

    moment: RealDatetime
    separator: str
    digits: int
    zone: str

    def __str__(self) -> str:
        text = self.moment.isoformat(self.separator, "microseconds")
        return text[:20 + self.digits].rstrip(".") + self.zone


@dataclasses.dataclass
class TimeNumber:
    """Wraps a time that the dump would not recognise, or could not move by a tick."""

    moment: float
    form: str  # This is "julian day", or "int" or "str" for whole seconds.


def parse_text(value: Any) -> Any:
    match = DATE.fullmatch(value) if isinstance(value, str) else None
    if not match or not timestamps.IN_TEXT.search(value):
        return value
    fraction = match[4] or "."
    moment = Datetime.fromisoformat(f"{match[1]} {match[3]}.{fraction[1:7]:0<6}")
    return TimeText(moment, match[2], len(fraction) - 1, match[5] or "")


def from_database(value: Any, offset_ms: int) -> Any:
    """Converts a time in a row into a timestamp, and returns any other value unchanged.

    A tick advances the database's clock by exactly `Time.tick_s`, but ours by `Time.stride_s`.
    """
    def timestamp_of(seconds: float) -> float:
        ms = round(seconds * 1000) - now_ms()
        if (ms - offset_ms) % tick_ms() == 0:  # The stored time omits this call's offset.
            ms -= offset_ms
        return WALL_EPOCH + (Time.ticks + ms / tick_ms()) * Time.stride_s

    if isinstance(text := parse_text(value), TimeText):
        text.moment = Datetime.fromtimestamp(timestamp_of(text.moment.timestamp()))
        return text
    if type(value) is str and re.fullmatch(r"177[67]\d{6}", value):
        return TimeNumber(timestamp_of(int(value)), "str")
    if type(value) is float and abs((value - JULIAN_1970) * DAY_S - WALL_EPOCH) < WINDOW_S:
        return TimeNumber(timestamp_of((value - JULIAN_1970) * DAY_S), "julian day")
    epoch, unit = type(value) in (int, float) and timestamps.scale_of(value) or (0, "")
    if epoch != WALL_EPOCH:
        return value
    moment = timestamp_of(value / UNITS[unit])
    if type(value) is int and unit == "s" and tick_ms() % 1000:
        return TimeNumber(moment, "int")
    return round(moment * UNITS[unit]) if type(value) is int else moment * UNITS[unit]


def to_database(value: Any) -> Any:
    timestamp = value.moment if isinstance(value, (TimeText, TimeNumber)) else value
    distance = timestamps.distance_of(timestamp)
    if distance is None:
        return str(value) if isinstance(value, (TimeText, RealDatetime)) else value
    ms = now_ms() + round(timestamps.rounded(distance) * 1000)
    if isinstance(value, TimeText):
        return str(dataclasses.replace(value, moment=date_of(ms)))
    if isinstance(value, RealDatetime):
        return str(date_of(ms).replace(tzinfo=value.tzinfo))
    if isinstance(value, TimeNumber):
        seconds = str(ms // 1000) if value.form == "str" else ms // 1000
        return ms / 1000 / DAY_S + JULIAN_1970 if value.form == "julian day" else seconds
    epoch, unit = timestamps.scale_of(value) or (0, "")
    if epoch != WALL_EPOCH:
        return value
    return ms * UNITS[unit] // 1000 if type(value) is int else ms * UNITS[unit] / 1000
