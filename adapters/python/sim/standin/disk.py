"""Keeps the values of timestamps off a node's disk.

A node may be down for any length of time, and the disk must not depend on when it was written. So
the disk has only a mark for each timestamp. The code may load it, keep it, log it and store it
again. Whatever needs its value is refused.

The code itself parses a timestamp inside a text, as in a line of JSON, so that cannot be a mark. It
becomes one fixed time, long before any start.

A simulation needs neither, because its clocks run on across restarts.
"""
import contextlib
import json
import operator
import re
import sys
from typing import Any, NoReturn

import wire

from .. import choice
from ..base import patching
from ..base.places import package_of
from ..base.replacing import refuse_call
from ..clock import timestamps
from ..clock.readings import WALL_EPOCH, Datetime, RealDatetime
from ..state.registry import PARTS

MARKS = {float: "(a time)", int: "(a whole time)", str: "(a time as a text)"}
KINDS = {mark: kind for kind, mark in MARKS.items()}
DATE = re.compile(r"\d{4}-\d\d-\d\d[ T]\d\d:\d\d[\d:.+Z-]*")
LAYOUTS = ("%Y-%m-%dT%X", "%Y-%m-%d %X", "%Y/%m/%d %X", "%a, %d %b %Y %X", "%a %b %d %X %Y")
IN_TEXT = re.compile(r"(?<![\w.])(\d{10,19}|\w{3} \w{3} [ \d]\d [\d:]{8} \d{4}|"
                     r"(?:[\d/-]{10}[ T]|\w{3}, \d\d \w{3} \d{4} )[\d:]{8})(\.\d+)?(?![\da-f])")
DOWNTIME_S = 100 * 24 * 3600
FILES, STORED = "(files)", "(stored)"  # The wire's disk has these members once a node has files.


def refuse_use(*_: object) -> NoReturn:
    refuse_call("the code uses a timestamp from the disk", "its age is unknown, so let the adapter "
                "replace it by a time before now, such as one of a sim.pick", search_only=True)


class StoredTime:
    def __init__(self, mark: str) -> None:
        self.mark = mark

    __class__: Any = property(lambda self: KINDS[self.mark])  # Calls of isinstance read this.

    def __reduce_ex__(self, _: object) -> Any:
        return StoredTime, (self.mark,)

    def __format__(self, _: str = "") -> str:
        return self.mark

    __repr__ = __format__

    def __bool__(self) -> bool:
        return True

    def __index__(self) -> int:
        return 0 if package_of(sys._getframe(1)) == "logging" else refuse_use()

    def __getattr__(self, name: str) -> Any:
        if hasattr(KINDS[self.mark], name):
            refuse_use()
        raise AttributeError(name)


def compare(name: str, other: object) -> Any:
    """Allows only comparisons such as `time > 0`, which ask whether the time is set."""
    is_unset = type(other) is not StoredTime and not other
    return getattr(operator, name)(WALL_EPOCH, other) if is_unset else refuse_use()


def define_operators() -> None:
    for name in "eq ne lt le gt ge".split():
        setattr(StoredTime, f"__{name}__", lambda _, other, name=name: compare(name, other))
    for name in ("add radd sub rsub mul rmul truediv rtruediv floordiv rfloordiv mod rmod divmod "
                 "neg abs round trunc hash len getitem").split():
        setattr(StoredTime, f"__{name}__", refuse_use)


def guarded(real: Any) -> Any:
    def call(*args: Any) -> Any:
        return refuse_use() if StoredTime in map(type, args) else real(*args)
    return call


def guard_parsers() -> None:
    """Parsers would raise a TypeError for a mark, which the code might catch or be blamed for."""
    for name in ("fromisoformat", "strptime"):
        patching.replace(Datetime, name, classmethod(guarded(vars(RealDatetime)[name])))
    patching.wrap(json.JSONEncoder, "default", guarded)


define_operators()
guard_parsers()
RealDatetime.strptime("", "")  # Its first call imports a module, which no step should do.
PARTS[StoredTime] = vars


def is_time(value: object) -> bool:
    if type(value) is str and DATE.fullmatch(value):
        try:
            return timestamps.distance_of(RealDatetime.fromisoformat(value)) is not None
        except ValueError:
            return False
    return type(value) in MARKS and timestamps.distance_of(value) is not None


def long_ago(match: re.Match[str]) -> str:
    """Replaces a timestamp by the fixed old time, in the same format. Other matches stay."""
    moved = ""
    if match[1].isdigit() and (scale := timestamps.scale_of(int(match[1]))):
        moved = str((scale[0] - DOWNTIME_S) * timestamps.UNITS[scale[1]])
    for layout in () if match[1].isdigit() else LAYOUTS:
        with contextlib.suppress(ValueError):
            if timestamps.distance_of(RealDatetime.strptime(match[1], layout)) is not None:
                moved = RealDatetime.fromtimestamp(WALL_EPOCH - DOWNTIME_S).strftime(layout)
    if not moved:
        return match[0]
    return moved + ".0" * bool(match[2])


def with_marks(value: Any) -> Any:
    if type(value) is StoredTime:
        return value.mark
    if isinstance(value, dict):
        return {key: with_marks(part) for key, part in value.items()}
    if isinstance(value, (list, tuple)):
        return [with_marks(part) for part in value]
    if is_time(value):
        return MARKS[type(value)]
    if type(value) is str:
        if (moved := IN_TEXT.sub(long_ago, value)) != value:
            choice.note_fixed(choice.Kind.STORED_TEXT)
        return moved
    return value


def stored_in(disk: Any) -> Any:
    return disk.get(STORED) if isinstance(disk, dict) and FILES in disk else disk


def from_disk(value: Any) -> Any:
    value = stored_in(value)
    if isinstance(value, dict):
        return {key: from_disk(part) for key, part in value.items()}
    if isinstance(value, list):
        return [from_disk(part) for part in value]
    return StoredTime(value) if value in KINDS else value


class Host(wire.Host):
    """The user's code gets this host. The runtime keeps the plain one, whose disk is JSON."""

    def __init__(self, plain: wire.Host) -> None:
        super().__init__(plain.name, plain.nodes, plain.settings, None)
        self._plain = plain

    def store(self, value: Any) -> None:
        self._plain.store(value)

    def load(self) -> Any:
        return from_disk(self._plain.load())

    def crash_point(self) -> None:
        self._plain.crash_point()
