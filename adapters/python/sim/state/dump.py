"""Extends the dump of wire.py by waiting threads, shared objects and relative timestamps."""
import collections
import contextlib
import copyreg
import gc
import json
import re
import time
import traceback
from collections.abc import Collection, Mapping, Set
from types import CellType, CodeType, FrameType, FunctionType, MethodType
from typing import Any, NoReturn

import wire

from ..base.code_keys import CODES_MAX
from ..base.failures import refuse
from ..base.places import is_users_class
from ..clock import timestamps
from ..clock.interface import Time, duration_text
from ..clock.readings import WALL_EPOCH, RealDatetime
from ..clock.timestamps import digits_of
from ..sched.scheduler import Strand
from .frames import read_frame
from .registry import (ATTRIBUTES, OPAQUE, PARTS, SIMPLIFIERS, VALUE, ClientFrames, key_of_address,
                       omitted_codes, readers_of_generators, shape_of, taken_addresses,
                       wrapper_codes)

DATE = r"\d{4}-\d\d-\d\d[ T]\d\d:\d\d:\d\d(?:\.\d+)?"
LABEL = re.compile(DATE + r"|\(made-up \w+ \d+\)")
# The state omits these attributes of a Strand. A `thread` that the code has started is in the
# frames anyway. Any other is created on demand, even by a line of logging.
NO_STATE = ("green", "number", "is_waiting", "thread", "locks", "withs")
OBJECTS_MAX = 100_000
ADDRESS_MIN = 2**24  # Lower addresses belong to the executable, and are the same in each process.
hash_of = object.__hash__  # It tells objects apart as id() does, which would run the audit hook.
function_names: dict[int, tuple[str, CodeType]] = {}  # Each entry keeps its code alive.


class Dumper(wire.WireDumper):
    """Dumps one state, and collects its timestamps.

    With `numbers_dates`, the dates in texts become @1, @2 and so on, and the current time is @0.
    With `hides_past`, all past timestamps look the same.
    """

    def __init__(self, leave_out: Collection[str], numbers_dates: bool, hides_past: bool) -> None:
        super().__init__(leave_out, [])
        self.numbers_dates, self.hides_past = numbers_dates, hides_past
        self.seen: dict[int, tuple[int, Any]] = {}
        # An object from an import has only this name. Its changes are listed under that name too.
        self.names: Mapping[int, str] = {}
        self.addresses: dict[int, wire.Json] = {}  # These are results of id(); see `finish`.
        self.sets_of_addresses: list[list[Any]] = []
        # Each of these sets has its empty tree, its members and its name; see `add_tied_sets`.
        self.tied_sets: list[tuple[list[Any], list[Any], str]] = []
        self.timestamps: dict[int, timestamps.Timestamp] = {}
        self.labels = {time.strftime("%Y-%m-%d %H:%M:%S"): 0} if numbers_dates else {}

    def tree(self, value: Any, name: str) -> Any:
        kind: Any = type(value)
        if value is None or kind is bool or kind is int and -10**9 < value < ADDRESS_MIN:
            return value
        if kind is str:
            return self.text(value, name) if len(value) > 9 else value
        if kind is int or kind is float or issubclass(kind, RealDatetime):
            return self.number(value, name)
        shape = shape_of(kind)
        if shape is OPAQUE:
            return kind.__name__
        if shape in SIMPLIFIERS and (simple := SIMPLIFIERS[shape](value)) is not value:
            return self.tree(simple, name)
        if kind is Strand:
            return f"thread {value.number}"
        if kind is tuple:
            return {"tuple": [self.tree(part, name) for part in value]}
        if kind is bytes:
            return {"bytes": self.text(value.decode("latin-1"), name)}
        if kind is CellType:
            return [self.tree(part, name) for part in gc.get_referents(value)]
        if kind is MethodType:
            return self.members({"method": value.__func__, "of": value.__self__})
        if kind is FunctionType and "__wrapped__" in vars(value) and (
                id(value.__code__) in wrapper_codes):
            return self.tree(vars(value)["__wrapped__"], name)
        if shape is not VALUE:
            address, seen = hash_of(value), self.seen
            if address in seen:
                return {"same as": seen[address][0]}
            if address in self.names:
                return {"global": self.names[address]}
            if len(seen) > OBJECTS_MAX:
                raise OverflowError(f"it has more than {OBJECTS_MAX} objects")
            seen[address] = len(seen), value
        if shape is ATTRIBUTES:  # This shortcut saves wire.py's search for slots.
            found = self.members(vars(value))
            found["class"] = kind.__name__
            return found
        if kind is list:
            return [self.tree(part, name) for part in value] if value else []
        if kind is dict and "class" not in value and wire.wire_are_words(value):
            return {key: self.tree(value[key], name) for key in sorted(value)}
        if kind is FunctionType:
            return self.function(value)
        if shape in PARTS:
            return self.members(PARTS[shape](value))
        return super().tree(value, name)

    def function(self, value: FunctionType) -> wire.Json:
        code, members = value.__code__, dict(vars(value))
        if value.__closure__:
            members.update(zip(code.co_freevars, value.__closure__))
        # Each read of these calls the audit hook.
        if code.co_argcount and (defaults := value.__defaults__):
            members["(defaults)"] = defaults
        if code.co_kwonlyargcount and (keywords := value.__kwdefaults__):
            members["(keywords)"] = keywords
        return {"function": function_name(code), **self.members(members)}

    def add_tied_sets(self) -> None:
        """Dumps the sets in which two members look alike.

        Their addresses would decide which member gets which number. By now, each member that
        something else refers to has its number, and that tells it from the other.
        """
        while self.tied_sets:
            tree, keys, name = self.tied_sets.pop(0)
            self.fill_set(tree, self.with_texts(keys, name), name)

    def fill_set(self, tree: list[Any], members: list[tuple[str, Any]], name: str) -> None:
        tree += [self.tree(key, name) for _, key in members]
        if self.addresses:
            self.sets_of_addresses.append(tree)

    def finish(self) -> None:
        """Replaces each address by the number or name of its object, which may have come later."""
        self.add_tied_sets()
        for number, (address, tree) in enumerate(self.addresses.items()):
            tree["id of"] = (self.seen[address][0] if address in self.seen else
                             self.names.get(address, f"object {number}"))
        for members in self.sets_of_addresses:
            members.sort(key=json.dumps)

    def members(self, members: Mapping[str, Any]) -> wire.Json:
        """Lists all members that are None in one text, which is faster than an entry for each."""
        found, empty = {}, []
        for name in sorted(members):
            if self.leave_out and wire.unmangled(name) in self.leave_out:
                continue
            if (one := members[name]) is None:
                empty.append(name)
            elif (kind := type(one)) is bool or kind is str and len(one) < 10 or (
                    kind is int and 0 <= one < ADDRESS_MIN):  # This saves most calls of `tree`.
                found[name] = one
            else:
                found[name] = self.tree(one, name)
        if empty:
            found["(none)"] = " ".join(empty)
        return found

    def text(self, value: str, name: str) -> Any:
        if self.numbers_dates:
            value = LABEL.sub(lambda match: "@%d" % self.labels.setdefault(
                match[0].replace("T", " "), len(self.labels)), value)
        if not timestamps.IN_TEXT.search(value):
            return value
        wire.bound(f"`{name}` has a time stamp inside a text, so the state has the absolute time")
        return [value, Time.ticks]

    def number(self, value: Any, name: str) -> Any:
        if type(value) is int and value in taken_addresses:
            return self.addresses.setdefault(key_of_address(value), {"id of": None})
        distance = timestamps.distance_of(value)
        if distance is None:
            if type(value) is int and value.bit_length() >= 64:  # Scrutineer would round it.
                return {"int": digits_of(value) or hex(value)}
            return repr(value) if type(value) is float else super().tree(value, name)
        self.timestamps[id(value)] = distance, value, name
        distance = timestamps.rounded(distance)
        if Time.clock.is_between_ticks(distance):
            wire.bound(f"the time in `{name}` lies between two ticks of "
                       f"{duration_text(Time.tick_s)}, so the code sees it pass late")
        if self.hides_past and distance <= 0:
            return "past"
        if isinstance(value, RealDatetime):
            return f"now{distance:+.10g}s {value.tzinfo}"
        epoch, unit = timestamps.scale_of(value) or (0, "")
        clock = "now" if epoch == WALL_EPOCH else "monotonic"
        return f"{clock}{distance:+.10g}s" + ("" if unit == "s" else f" in {unit}")

    def contents(self, value: Any, base: Any, name: str) -> Any:
        if base is collections.OrderedDict or base is collections.defaultdict:
            return super().contents(value, base, name)
        if issubclass(base, Set):
            tree: list[Any] = []
            members = self.with_texts(base.__iter__(value), name)
            if len(dict(members)) < len(members):
                self.tied_sets.append((tree, [key for _, key in members], name))
            else:
                self.fill_set(tree, members, name)
            return tree
        if issubclass(base, Mapping) and not wire.wire_are_words(base.keys(value)):
            return [[self.tree(key, name), self.tree(base.__getitem__(value, key), name)]
                    for _, key in self.with_texts(base.keys(value), name)]
        if base in (int, float):
            return self.tree(base(value), name)
        return super().contents(value, base, name)

    def pickled(self, value: Any, name: str) -> Any:
        if type(value).__module__ == "itertools":  # These are registered in standin/iterators.py.
            with contextlib.suppress(KeyError, ValueError):
                return self.tree(copyreg.dispatch_table[type(value)](value)[1], name)
        return super().pickled(value, name)

    def with_texts(self, keys: Any, name: str) -> list[tuple[str, Any]]:
        """Sorts keys by text before they are numbered, so that their addresses decide nothing."""
        def text_of(key: Any) -> str:
            if any(map(is_timestamp, key if type(key) is tuple else [key])):
                refuse(f"`{name}` has a timestamp as a key", "keep it in a list, or leave it out",
                       search_only=True)
            if type(key) is str and len(key) < 10:
                return json.dumps(key)
            trial = Dumper(self.leave_out, self.numbers_dates, self.hides_past)
            trial.seen, trial.names = dict(self.seen), self.names
            tree = trial.tree(key, name)
            trial.add_tied_sets()
            return json.dumps(tree)
        return sorted(((text_of(key), key) for key in keys), key=lambda one: one[0])

    def frame(self, frame: FrameType) -> wire.Json:
        place, variables, stack = read_frame(frame)
        for name in ClientFrames.variables.get(frame.f_globals.get("__name__", ""), ()):
            variables.pop(name, None)
        return {"(at)": place, **self.members(variables),
                "(stack)": [self.tree(one, frame.f_code.co_name) for one in stack]}

    def suspended(self, value: Any, frame: FrameType | None, name: str) -> Any:
        if frame is None:
            return "finished"
        if any(getattr(value, flag, False) for flag in ("gi_running", "cr_running")):
            return "running"  # Its frame is on the stack of a thread.
        handled = [one for one in gc.get_referents(value) if isinstance(one, BaseException)]
        return [self.frame(frame), *(self.tree(one, name) for one in handled)]

    def strand(self, strand: Strand) -> wire.Json:
        frames, frame = [], strand.green.gr_frame
        while frame:
            # An example is list(ask(peer) for peer in peers).
            code = frame.f_code  # Each read of f_code calls the audit hook.
            if code.co_name == "<genexpr>" and frame.f_back.f_code not in readers_of_generators:
                wire.WireStep.gaps.add(("what a function in C has taken from a generator that "
                                        "waits decides nothing", code.co_qualname))
            if hash_of(code) not in omitted_codes and not frame.f_globals.get(
                    "__name__", "").startswith(ClientFrames.modules):
                frames.append(frame)
            frame = frame.f_back
        members = vars(strand)
        if strand.locals:
            members = dict(members, locals=[one for one in strand.locals
                                            if shape_of(one[0].__class__) is not OPAQUE])
        # The innermost frame is the scheduler's `block`, whose variables the strand has too.
        return {"frames": [self.frame(one) for one in reversed(frames[1:])],
                **self.members({name: one for name, one in members.items()
                                if one and name not in NO_STATE})}


def refuse_state(error: Exception) -> NoReturn:
    """Names the member of the user's object through which the dump has come to its error."""
    frames = [one.f_locals for one, _ in traceback.walk_tb(error.__traceback__)
              if one.f_code is Dumper.tree.__code__]
    names = [inner["name"] for outer, inner in zip(frames, frames[1:])
             if is_users_class(type(outer["value"]))] or [one["name"] for one in frames]
    name = wire.unmangled(names[-1]) if names else "state"
    refuse(f"the state cannot be read in `{name}` ({type(error).__name__}: {error})",
           f'if the election does not depend on it, give sim.main leave_out=["{name}"]',
           search_only=True)


def function_name(code: CodeType) -> str:
    if (address := hash_of(code)) not in function_names:
        if len(function_names) == CODES_MAX:
            function_names.clear()
        function_names[address] = wire.wire_code_name(code), code
    return function_names[address][0]


def is_timestamp(value: Any) -> bool:
    return timestamps.distance_of(value) is not None
