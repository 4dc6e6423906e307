"""Tracks the random numbers that may become durations, for nodes with a store.

When the code draws a number, we cannot know whether it will be an id or a part of a wait. So the
number keeps its range through sums and products. If it becomes a wait or is added to a timestamp,
Scrutineer tries each whole tick of that range: sleep(1 + 2 * random()) offers inputs for 1, 2 and 3
seconds. Any other use gets one value near the middle. A number is open until its range has shrunk
to one value. If a range does not fit the ticks, a search is refused, and a simulation takes the
number as it was drawn.
"""
import builtins
import copyreg
import datetime
import math
import operator
import sys
from collections.abc import Callable
from typing import Any, TypeVar

from .. import choice
from ..base import remarks
from ..base.failures import refuse
from ..base.patching import Patch
from ..base.places import here
from ..clock import timestamps
from ..clock.interface import Time, duration_text
from ..sched.scheduler import Scheduler, pick
from ..state.registry import PARTS, SIMPLIFIERS

FEW = 8  # Scrutineer tries each value of a range that has at most this many.
TICKS_MAX = 32
SLACK = 1e-6
RealTimedelta = datetime.timedelta
Timeout = TypeVar("Timeout")


class Draw:
    """Holds a random number's range and value. All numbers computed from it share this object."""

    def __init__(self, low: float, high: float, value: float) -> None:
        self.low, self.high, self.value = low, high, value


class Drawn(timestamps.TrackedNumber):
    """Represents `offset + scale * draw`. C code still sees the initial value."""

    draw: Draw
    scale: float
    offset: float
    is_ms = False  # The code has multiplied a duration by 1000.

    def plain(self) -> Any:
        value = self.offset + self.scale * self.draw.value
        if isinstance(self, int):
            return round(value)
        return float(value if self.is_open() else round(value, 9))

    def is_open(self) -> bool:
        return self.draw.low < self.draw.high

    def explore(self) -> bool:
        """Says whether the number is open. The caller then tries each of its ticks."""
        choice.withdraw(self.draw)
        return self.is_open()

    def ends(self) -> list[float]:
        return sorted(self.offset + self.scale * one for one in (self.draw.low, self.draw.high))

    def narrow(self, low: float, high: float) -> None:
        draw = self.draw
        draw.low, draw.high = sorted((one - self.offset) / self.scale for one in (low, high))
        if not draw.low <= draw.value <= draw.high:
            draw.value = (draw.low + draw.high) / 2

    def __deepcopy__(self, _: object) -> "Drawn":
        return self

    def __reduce_ex__(self, _: object) -> Any:
        return type(self.plain()), (self.plain(),)

    def __neg__(self) -> Any:
        return combine(operator.mul, self, -1)

    def __abs__(self) -> Any:
        return self if self.ends()[0] >= 0 else abs(self.plain())

    def __round__(self, digits: Any = None, /) -> Any:
        return self if digits and digits > 0 else whole(self, round)

    def __floor__(self) -> Any:
        return whole(self, math.floor)

    def __ceil__(self) -> Any:
        return whole(self, math.ceil)

    def __trunc__(self) -> Any:
        return whole(self, math.trunc)

    def __int__(self) -> int:
        # Only traces write a log, so logging must not fix the number.
        if sys._getframe(1).f_globals.get("__name__") == "logging":
            return int(self.plain())
        return operator.index(plain(whole(self, math.trunc)))

    def __float__(self) -> float:
        low, high = self.ends()
        is_duration = (self.scale, self.offset) != (1, 0) and isinstance(self, float) and (
            Time.tick_s <= high - low <= TICKS_MAX * Time.tick_s)
        return float(in_ticks(self, 1) if is_duration else self.plain())

    def as_integer_ratio(self) -> Any:
        if self.is_open():
            refuse_search("a timedelta is multiplied by a random number",
                          "put that number first, or into timedelta(seconds=...)")
            self.draw.low = self.draw.high = self.draw.value
        return self.plain().as_integer_ratio()


class DrawnFloat(Drawn, float):
    pass


class DrawnInt(Drawn, int):
    pass


def number(draw: Draw, is_int: bool, scale: float = 1, offset: float = 0) -> Any:
    value = offset + scale * draw.value
    if scale == 0:
        return round(value) if is_int else float(value)
    made: Drawn = DrawnInt(round(value)) if is_int else DrawnFloat(value)
    made.draw, made.scale, made.offset = draw, scale, offset
    return made


def plain(value: Any) -> Any:
    return value.plain() if isinstance(value, Drawn) else value


def can_pick() -> bool:
    if Scheduler.is_viewing:
        refuse("the view depends on a random duration",
               "add it to a timestamp in the node's own code, and let the view read the sum")
    return Scheduler.current is not Scheduler.outside


def one_of(values: range) -> int:
    return int(pick(*(f"draw_{one}".replace("-", "minus_") for one in values))
               .removeprefix("draw_").replace("minus_", "-"))


def refuse_search(what: str, advice: str) -> None:
    if not Time.clock.has_shared_epoch:
        refuse(what, advice, search_only=True)


def nearest_tick(value: Drawn, per_second: float) -> Any:
    """Fixes a duration in a simulation, if the ticks of its range cannot be offered as inputs."""
    (low, high), tick = value.ends(), Time.tick_s * per_second
    nearest = round(value.plain() / tick) * tick
    value.narrow(*[nearest if low <= nearest <= high else value.plain()] * 2)
    return value.plain()


def in_ticks(value: Drawn, per_second: float, is_wait: bool = False) -> Any:
    """Fixes a duration, at a whole tick if its range has one."""
    if not value.explore() or not can_pick():
        return value.plain()
    low, high = (one / per_second for one in value.ends())
    rounds_up = is_wait and Time.rounds_up
    first = math.ceil(low / Time.tick_s - SLACK)
    last = (math.ceil(high / Time.tick_s - SLACK) if rounds_up else
            math.floor(high / Time.tick_s + SLACK))
    what = f"a random time from {duration_text(round(low, 3))} to {duration_text(round(high, 3))}"
    tick = duration_text(Time.tick_s)
    if first > last:
        refuse_search(f"{what} has no whole tick of {tick}",
                      "give sim.main a tick that divides its ends" +
                      (", or round_up=True if waits may be longer" if is_wait else ""))
        return nearest_tick(value, per_second)
    if last - first > TICKS_MAX:
        refuse_search(f"{what} has more than {TICKS_MAX} ticks of {tick}",
                      "give sim.main a longer tick")
        return nearest_tick(value, per_second)
    if max(abs(first * Time.tick_s - low), abs(last * Time.tick_s - high)) > 1.5e-3:
        remarks.omit_runs(f"{what}{here()} " + ("is rounded up to whole ticks" if rounds_up else
                                                "takes only the whole ticks") + f" of {tick}")
    ticks = first
    if first < last:
        ticks = ticks_of(pick(*map(name_of, range(first, last + 1))), first)
    if value.is_open():  # Another thread may have fixed it meanwhile.
        value.narrow(*[ticks * Time.tick_s * per_second] * 2)
    return value.plain()


def name_of(ticks: int) -> str:
    return "jitter_" + duration_text(ticks * Time.tick_s).replace("-", "minus_")


def ticks_of(name: str, first: int) -> int:
    return next(one for one in range(first, first + TICKS_MAX + 1) if name_of(one) == name)


def waited(seconds: Timeout) -> Timeout:
    """Returns a timeout as a plain number. This may end the step, so call it before all else."""
    fixed: Timeout = in_ticks(seconds, 1, is_wait=True) if isinstance(seconds, Drawn) else seconds
    return fixed


def whole(value: Drawn, rounding: Callable[[float], int]) -> Any:
    if value.is_ms:
        return rounding(in_ticks(value, 1000))
    if isinstance(value, int) or not value.is_open():
        return value if value.is_open() else rounding(value.plain())
    low, high = value.ends()
    first, last = rounding(low + SLACK), rounding(high - SLACK)
    if first >= last:
        return rounding(value.plain())
    if last - first >= FEW or Scheduler.current is Scheduler.outside:
        return number(Draw(first, last, rounding(value.plain())), is_int=True)
    result = one_of(range(first, last + 1))
    value.narrow(*[min(max(result, low + SLACK), high - SLACK)] * 2)
    return result


def combine(operation: Callable[[Any, Any], Any], left: Any, right: Any) -> Any:
    """Adds, subtracts, multiplies or divides."""
    drawn, other = (left, right) if isinstance(left, Drawn) and left.is_open() else (right, left)
    if not (isinstance(drawn, Drawn) and drawn.is_open()):
        return operation(plain(left), plain(right))
    if operation is operator.mul and isinstance(other, RealTimedelta):
        return Timedelta(seconds=combine(operation, drawn, other.total_seconds()))
    if not isinstance(other, (int, float)) or operation is operator.truediv and drawn is right:
        return operation(plain(left), plain(right))
    is_int = operation is not operator.truediv and isinstance(left, int) and isinstance(right, int)
    if isinstance(other, Drawn) and other.is_open():
        if operation is operator.truediv or other.draw is drawn.draw:
            return combine(operation, left, plain(right))
        ends = [operation(one, two) for one in left.ends() for two in right.ends()]
        return number(Draw(min(ends), max(ends), operation(left.plain(), right.plain())), is_int)
    other = plain(other)
    if operation in (operator.add, operator.sub) and (scale := timestamps.scale_of(other)):
        in_ticks(drawn, timestamps.UNITS[scale[1]])
        return operation(plain(left), plain(right))
    if not math.isfinite(other):
        return operation(plain(left), plain(right))
    if operation in (operator.mul, operator.truediv):
        made = number(drawn.draw, is_int, operation(drawn.scale, other),
                      operation(drawn.offset, other))
        if operation is operator.mul and other == 1000 and (drawn.scale, drawn.offset) != (1, 0):
            made.is_ms = True
        return made
    if drawn is left:
        return number(drawn.draw, is_int, drawn.scale, operation(drawn.offset, other))
    return number(drawn.draw, is_int, operation(0, drawn.scale), operation(other, drawn.offset))


def compare(operation: Callable[[Any, Any], Any], drawn: Any, other: Any) -> Any:
    """Tries both answers if the other number is a duration, as in min(wait, 5)."""
    other = plain(other)
    if not isinstance(other, (int, float)) or not drawn.is_open():
        return operation(drawn.plain(), other)
    (low, high), is_int = drawn.ends(), isinstance(drawn, int)
    if not low < other < high:
        return operation(drawn.plain() if is_int else (low + high) / 2, other)
    ticks = other / Time.tick_s
    is_below = drawn.plain() < other
    if not is_int and abs(ticks - round(ticks)) < 1e-4 and can_pick():
        is_below = pick("jitter_shorter", "jitter_longer") == "jitter_shorter"
        drawn.narrow(*((low, other) if is_below else (other, high)))
        return operation(low if is_below else high, other)
    if drawn.plain() != other and Scheduler.current is not Scheduler.outside:
        drawn.narrow(*((low, other) if is_below else (other, high)))
    return operation(drawn.plain(), other)


def define_operators() -> None:
    def define(name: str, method: Callable[..., Any]) -> None:
        setattr(Drawn, f"__{name}__", method)

    def on_plain(operation: Any, left: Any, right: Any) -> Any:
        return operation(plain(left), plain(right))

    way: Any
    for names, way in (("add sub mul truediv", combine), ("floordiv mod pow", on_plain)):
        for name in names.split():
            one = getattr(operator, name)
            define(name, lambda self, other, one=one, way=way: way(one, self, other))
            define("r" + name, lambda self, other, one=one, way=way: way(one, other, self))
    for names, way in (("lt le gt ge", compare), ("eq ne", on_plain)):
        for name in names.split():
            define(name, lambda self, other, one=getattr(operator, name), way=way:
                   way(one, self, other))
    # Formatting must not fix the number, since only traces write a log.
    for name in ("repr", "str", "format", "hash", "bool"):
        define(name, lambda self, *more, one=getattr(builtins, name): one(self.plain(), *more))


define_operators()
PARTS[Drawn] = vars
SIMPLIFIERS[Drawn] = lambda drawn: drawn if drawn.is_open() else drawn.plain()


class AnyTimedelta(type):
    """Makes the stand-in equal to the real class, since all timedeltas have the real class."""

    def __instancecheck__(cls, value: object) -> bool:
        return cls.__subclasscheck__(type(value))

    def __subclasscheck__(cls, kind: type) -> bool:
        return issubclass(kind, RealTimedelta) if cls is Timedelta else cls in kind.__mro__

    def __eq__(cls, other: object) -> bool:
        return cls is other or cls is Timedelta and other is RealTimedelta

    def __hash__(cls) -> int:
        return hash(RealTimedelta)


class Timedelta(RealTimedelta, metaclass=AnyTimedelta):
    __slots__ = ()
    PER_SECOND = {"days": 1 / 86400, "seconds": 1, "microseconds": 1e6, "milliseconds": 1e3,
                  "minutes": 1 / 60, "hours": 1 / 3600, "weeks": 1 / 604800}

    def __new__(cls, *args: Any, **parts: Any) -> Any:
        parts = dict(**dict(zip(cls.PER_SECOND, args)), **parts)
        for name in sorted(parts):
            if isinstance(parts[name], Drawn):
                parts[name] = in_ticks(parts[name], cls.PER_SECOND[name])
        return RealTimedelta(**parts) if cls is Timedelta else super().__new__(cls, **parts)


def stand_ins() -> list[Patch]:
    # pickle finds a class by its name, which now is the stand-in's.
    copyreg.pickle(RealTimedelta,
                   lambda one: (Timedelta, (one.days, one.seconds, one.microseconds)))
    return [(datetime, "timedelta", Timedelta)]
