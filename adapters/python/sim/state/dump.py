"""Extends the dump of wire.py by waiting threads, shared objects and relative time stamps."""
import asyncio
import collections
import contextlib
import contextvars
import copyreg
import enum
import functools
import gc
import json
import logging
import random
import re
import threading
import time
import types
from collections.abc import Callable, Collection, Mapping, Set
from typing import Any

import wire

from . import stamps
from .clock import WALL_EPOCH, Clock, RealDatetime, duration_text, is_between_ticks
from .coverage import UNWATCHED
from .event_loop import Loop
from .frames import read_frame
from .jitter import Drawn
from .places import refuse
from .scheduler import Alarm, Strand
from .tokens import digits_of

# Equal values of these classes are interchangeable, so their identity is no part of the state.
VALUES = (tuple, frozenset, bytes, range, type, types.MethodType, types.BuiltinMethodType,
          types.ModuleType, logging.Logger, enum.Enum)
DATE = r"\d{4}-\d\d-\d\d[ T]\d\d:\d\d:\d\d(?:\.\d+)?"
LABEL = re.compile(DATE + r"|\(made-up \w+ \d+\)")
# A started thread is in the frames. Any other is made on demand, even by a line of logging.
NO_STATE = ("green", "number", "is_waiting", "thread", "locks", "withs")
opaque_classes: list[type] = [wire.Host, logging.Handler, types.TracebackType]
passing_codes: set[int] = set()
wrapper_codes: set[int] = set()


def pass_over(*functions: Callable[..., object]) -> None:
    """Leaves the frames of these functions out of the state, since the inner ones say it all."""
    passing_codes.update(id(function.__code__) for function in functions)


def see_through(wrapper: Callable[..., Any]) -> Callable[..., Any]:
    """Lets the state have the wrapped function, and neither the wrapper nor its frames."""
    pass_over(wrapper)
    wrapper_codes.add(id(wrapper.__code__))
    return wrapper


def make_opaque(*classes: type) -> None:
    """Leaves all objects of these classes out of the state. A fake names its clients here."""
    opaque_classes.extend(classes)
    shape_of.cache_clear()
    for kind in classes:
        if not hasattr(kind, "__deepcopy__"):
            setattr(kind, "__deepcopy__", lambda self, _: self)


class Plumbing:
    """What the state leaves out of the frames of a store's client, by the names of modules."""

    modules: tuple[str, ...] = ()  # A thread's frames in modules that begin so are left out.
    variables: dict[str, Collection[str]] = {}


class Dumper(wire.WireDumper):
    """`numbers_dates` keeps of the dates in texts only which are equal, and which are now."""

    def __init__(self, leave_out: Collection[str], numbers_dates: bool, hides_past: bool) -> None:
        super().__init__(leave_out, [])
        self.numbers_dates, self.hides_past = numbers_dates, hides_past
        self.seen: dict[int, tuple[int, Any]] = {}
        self.stamps: dict[int, stamps.Stamp] = {}
        self.labels = {time.strftime("%Y-%m-%d %H:%M:%S"): 0} if numbers_dates else {}

    def tree(self, value: Any, name: str) -> Any:
        kind: Any = type(value)
        if value is None or kind is bool or kind is int and -10**9 < value < 10**9:
            return value
        if kind is str:
            return self.text(value, name) if len(value) > 9 else value
        if kind is int or kind is float or issubclass(kind, RealDatetime):
            return self.number(value, name)
        shape = shape_of(kind)
        if shape == "opaque":
            return kind.__name__
        if shape is Drawn and not value.is_open():
            return self.tree(value.plain(), name)
        if kind is Strand:
            return f"thread {value.number}"
        if kind is tuple:
            return {"tuple": [self.tree(part, name) for part in value]}
        if kind is bytes:
            return {"bytes": self.text(value.decode("latin-1"), name)}
        if isinstance(value, types.CellType):
            return [self.tree(part, name) for part in gc.get_referents(value)]
        if isinstance(value, types.MethodType):
            return self.members({"method": value.__func__, "of": value.__self__})
        if isinstance(value, types.FunctionType) and "__wrapped__" in vars(value) and (
                id(value.__code__) in wrapper_codes):
            return self.tree(vars(value)["__wrapped__"], name)
        if shape != "value":
            address = object.__hash__(value)  # id() would call the audit hook
            if address in self.seen:
                return {"same as": self.seen[address][0]}
            self.seen[address] = len(self.seen), value
        if kind is list:
            return [self.tree(part, name) for part in value]
        if kind is dict and "class" not in value and wire.wire_are_words(value):
            return {key: self.tree(part, name) for key, part in sorted(value.items())}
        if isinstance(value, types.FunctionType):
            code = value.__code__
            cells = zip(code.co_freevars, value.__closure__ or ())
            defaults = {"(defaults)": value.__defaults__, "(keywords)": value.__kwdefaults__}
            return {"function": wire.wire_code_name(UNWATCHED.get(object.__hash__(code), code)),
                    **self.members({**vars(value), **dict(cells),
                                    **{key: one for key, one in defaults.items() if one}})}
        if shape == "attributes":  # most objects; wire.py would look for slots each time
            return {**self.members(vars(value)), "class": kind.__name__}
        if shape in PARTS:
            return self.members(PARTS[shape](value))
        return super().tree(value, name)

    def members(self, members: Mapping[str, Any]) -> wire.Json:
        """Names the members that are None in one text: they are many, and each costs time."""
        found, empty = {}, []
        for name, one in sorted(members.items()):
            if self.leave_out and wire.unmangled(name) in self.leave_out:
                continue
            if one is None:
                empty.append(name)
            else:
                found[name] = self.tree(one, name)
        return {**found, "(none)": " ".join(empty)} if empty else found

    def text(self, value: str, name: str) -> Any:
        if self.numbers_dates:
            value = LABEL.sub(lambda match: "@%d" % self.labels.setdefault(
                match[0].replace("T", " "), len(self.labels)), value)
        if not stamps.IN_TEXT.search(value):
            return value
        wire.bound(f"`{name}` has a time stamp inside a text, so the state has the absolute time")
        return [value, Clock.ticks]

    def number(self, value: Any, name: str) -> Any:
        distance = stamps.distance_of(value)
        if distance is None:
            if type(value) is int and value.bit_length() >= 64:  # Scrutineer would round it
                return {"int": digits_of(value) or hex(value)}
            return repr(value) if type(value) is float else super().tree(value, name)
        self.stamps[id(value)] = distance, value, name
        distance = stamps.rounded(distance)
        if is_between_ticks(distance):
            wire.bound(f"the time in `{name}` lies between two ticks of "
                       f"{duration_text(Clock.tick_s)}, so the code sees it pass late")
        if self.hides_past and distance <= 0:
            return "past"
        if isinstance(value, RealDatetime):
            return f"now{distance:+.10g}s {value.tzinfo}"
        epoch, unit = stamps.scale_of(value) or (0, "")
        clock = "now" if epoch == WALL_EPOCH else "monotonic"
        return f"{clock}{distance:+.10g}s" + ("" if unit == "s" else f" in {unit}")

    def contents(self, value: Any, base: Any, name: str) -> Any:
        if base is collections.OrderedDict or base is collections.defaultdict:
            return super().contents(value, base, name)
        if issubclass(base, Set):
            return [self.tree(key, name) for key in self.in_order(base.__iter__(value), name)]
        if issubclass(base, Mapping) and not wire.wire_are_words(base.keys(value)):
            return [[self.tree(key, name), self.tree(base.__getitem__(value, key), name)]
                    for key in self.in_order(base.keys(value), name)]
        if base in (int, float):
            return self.tree(base(value), name)
        return super().contents(value, base, name)

    def pickled(self, value: Any, name: str) -> Any:
        if type(value).__module__ == "itertools":  # see iterators.py
            with contextlib.suppress(KeyError, ValueError):
                return self.tree(copyreg.dispatch_table[type(value)](value)[1], name)
        return super().pickled(value, name)

    def in_order(self, keys: Any, name: str) -> list[Any]:
        """Sorts keys before they are numbered, so that their addresses decide nothing."""
        def text_of(key: Any) -> str:
            if any(map(is_stamp, key if type(key) is tuple else [key])):
                refuse(f"`{name}` has a timestamp as a key", "keep it in a list, or leave it out")
            trial = Dumper(self.leave_out, self.numbers_dates, self.hides_past)
            trial.seen = dict(self.seen)
            return json.dumps(trial.tree(key, name))
        return sorted(keys, key=text_of)

    def frame(self, frame: types.FrameType) -> wire.Json:
        place, variables, stack = read_frame(frame)
        for name in Plumbing.variables.get(frame.f_globals.get("__name__", ""), ()):
            variables.pop(name, None)
        return {"(at)": place, **self.members(variables),
                "(stack)": [self.tree(one, frame.f_code.co_name) for one in stack]}

    def suspended(self, value: Any, frame: types.FrameType | None, name: str) -> Any:
        if frame is None:
            return "finished"
        if any(getattr(value, flag, False) for flag in ("gi_running", "cr_running")):
            return "running"  # its frame is on the stack of a thread
        handled = [one for one in gc.get_referents(value) if isinstance(one, BaseException)]
        return [self.frame(frame), *(self.tree(one, name) for one in handled)]

    def strand(self, strand: Strand) -> wire.Json:
        frames, frame = [], strand.green.gr_frame
        while frame:
            if frame.f_code.co_name == "<genexpr>":  # as in sum(ask(peer) for peer in peers)
                wire.WireStep.gaps.add(("what a function in C has taken from a generator that "
                                        "waits decides nothing", frame.f_code.co_qualname))
            if id(frame.f_code) not in passing_codes and not frame.f_globals.get(
                    "__name__", "").startswith(Plumbing.modules):
                frames.append(frame)
            frame = frame.f_back
        # The innermost frame is the scheduler's `block`, whose variables the strand has too.
        return {"frames": [self.frame(one) for one in reversed(frames[1:])],
                **self.members({name: one for name, one in vars(strand).items()
                                if one and name not in NO_STATE})}


def is_stamp(value: Any) -> bool:
    return stamps.distance_of(value) is not None


def future_parts(future: Any) -> wire.Json:
    names = ("_state", "_result", "_exception", "_callbacks", "_coro", "_must_cancel")
    return {**getattr(future, "__dict__", {}), **{one: getattr(future, one, None) for one in names}}


# What matters of the objects that wire.py would read wrongly, slowly, or not at all.
PARTS: dict[Any, Callable[[Any], wire.Json]] = {
    Alarm: lambda alarm: {"ticks": 0 if Clock.jumps else max(alarm.tick - Clock.ticks, 0),
                          "handle": alarm.handle},
    Loop: lambda loop: {"alarms": loop.alarms, "ready": list(loop._ready), "stops": loop._stopping,
                        "tasks": sorted(loop.tasks, key=hash), "is_closed": loop.is_closed(),
                        "pool": loop._default_executor, "signals": loop.signals or None},
    Drawn: vars,
    random.Random: vars,
    asyncio.Handle: lambda handle: {"callback": handle._callback, "args": handle._args,
                                    "context": handle._context},
    asyncio.Future: future_parts,
    contextvars.Context: lambda context: {key.name: one for key, one in context.items()},
    contextvars.ContextVar: lambda variable: {"variable": variable.name},
    re.Pattern: lambda pattern: {"pattern": pattern.pattern, "flags": pattern.flags},
    threading.Condition: lambda condition: {
        **{name: one for name, one in vars(condition).items() if not callable(one)},
        "_waiters": list(condition._waiters)},
    "wrapper": lambda wrapper: {"holds": gc.get_referents(wrapper)},
}
WRAPPERS = ("FutureIter", "TaskStepMethWrapper", "coroutine_wrapper",
            "async_generator_asend", "async_generator_athrow")


@functools.cache
def shape_of(kind: Any) -> Any:
    """Says how to read objects of a class: a key of PARTS, or a word."""
    if any(issubclass(kind, one) for one in opaque_classes):
        return next((base for base in kind.__mro__ if base in PARTS), "opaque")
    if any(issubclass(kind, one) for one in VALUES):
        return "value"
    if kind.__name__ in WRAPPERS:
        return "wrapper"
    for base in kind.__mro__:
        if base in PARTS:
            return base
    is_plain = all("__slots__" not in vars(base) for base in kind.__mro__) and kind.__dictoffset__
    return "attributes" if is_plain and not wire.wire_native_base(kind) else "other"
