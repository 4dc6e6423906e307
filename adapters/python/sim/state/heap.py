"""Finds the objects that an import has left in the user's modules, and takes a snapshot of each.

The walk stops at the modules and classes of libraries, and at opaque objects. It names each object
by a path from a global, which is the same in every process.
"""
import collections
import contextvars
import copy
import enum
import functools
import gc
import io
import logging
import os
import sys
import types
import weakref
from collections.abc import Collection
from types import CellType, FunctionType
from typing import Any, NamedTuple

import wire

from ..base.places import is_users_class, owner_of
from ..clock import timestamps
from ..clock.readings import RealDatetime
from ..sched.scheduler import Strand
from .registry import CACHE, OPAQUE, PARTS, is_reset, key_of_address, shape_of
from .snapshots import (CONSTANTS, DESCRIPTORS, OfCache, OfCell, OfDict, OfGenerator, OfNamespace,
                        OfSequence, OfSet, OfSlots, Snapshot, is_pythons)

CONTAINERS: dict[type, Any] = {collections.OrderedDict: OfDict, dict: OfDict, list: OfSequence,
                               collections.deque: OfSequence, set: OfSet}
FRAMES = {types.GeneratorType: "gi_frame", types.CoroutineType: "cr_frame",
          types.AsyncGeneratorType: "ag_frame"}
# These never change, but may lead to objects that do.
LINKS = (tuple, frozenset, types.MethodType, types.BuiltinMethodType, types.MethodWrapperType,
         functools.partial, staticmethod, classmethod, property, types.MappingProxyType)
ENDS = (types.ModuleType, logging.Logger, logging.Formatter, enum.Enum, type(os.environ), Strand,
        weakref.ref, *weakref.ProxyTypes, contextvars.ContextVar, contextvars.Context,
        io.TextIOWrapper, io.BufferedReader, types.FrameType, types.CodeType, *DESCRIPTORS)
TYPING = ("typing", "typing_extensions", "__future__", "annotated_types")


class Route(NamedTuple):
    """Says how the walk has come to an object. Snapshot explains the first members."""

    label: str
    root: str
    holder: Snapshot | None = None  # This is the nearest object that can change.
    key: Any = None  # The route leaves the holder by this key.
    anchor: Any = None
    is_reported: bool = True
    is_in_function: bool = False


@functools.lru_cache(maxsize=2000)
def is_end(kind: Any) -> bool:
    return issubclass(kind, ENDS) or kind.__module__ in TYPING or shape_of(kind) is OPAQUE


def is_users_function(function: Any) -> bool:
    if issubclass(type(function), type):
        return is_users_class(function)
    return type(function) is FunctionType and (
        owner_of(function.__globals__.get("__file__") or "<") == "user"
        or is_users_function(getattr(function, "__wrapped__", None)))


class Heap:
    """`known` has the addresses of the objects that an earlier walk has found."""

    is_end = staticmethod(is_end)

    def __init__(self, leave_out: Collection[str], known: Collection[int] = ()) -> None:
        self.leave_out, self.known = leave_out, known
        self.snapshots: list[Snapshot] = []
        # Each address has its object, and the name of the global that led there first.
        self.seen: dict[int, tuple[Any, str]] = {
            object.__hash__(one): (one, "") for one in (sys.modules, sys.path, sys.argv)}
        self.sharers: dict[str, set[str]] = collections.defaultdict(set)
        self.natives: list[tuple[Any, Route]] = []
        self.unrecorded: list[Any] = []  # The walk has stopped at these, but they need a reset.
        self.timestamps: dict[int, Any] = {}
        self.labels: set[str] = set()
        self.queue: collections.deque[tuple[Any, Route]] = collections.deque()
        # These routes give poor names, so an object gets one only if no other route leads there.
        self.deferred: collections.deque[tuple[Any, Route]] = collections.deque()

    def add_namespace(self, owner: Any, label: str) -> OfNamespace:
        snapshot = OfNamespace(owner)
        snapshot.label = label + f"#{len(self.labels)}" * (label in self.labels)
        self.labels.add(snapshot.label)
        self.snapshots.append(snapshot)
        self.seen.update({object.__hash__(one): (one, "") for one in (owner, snapshot.value)})
        for name, one in snapshot.before.items():
            if type(one) in CONSTANTS or issubclass(type(one), RealDatetime):
                self.note_timestamp(one)
            elif not is_pythons(name) or type(one) is FunctionType:
                self.follow(one, name, Route(snapshot.label, name, snapshot, name))
        return snapshot

    def note_timestamp(self, value: Any) -> bool:
        if is_timestamp := timestamps.distance_of(value) is not None:
            self.timestamps[object.__hash__(value)] = value
        return is_timestamp

    def follow(self, value: Any, step: object, route: Route) -> None:
        kind: Any = type(value)
        if kind in CONSTANTS or issubclass(kind, RealDatetime):
            if self.note_timestamp(value) and route.holder:
                route.holder.ageing += (route.key,)
        elif not self.is_end(kind):
            if route.anchor is None and step != "__dict__":
                route = Route(f"{route.label}.{step}", *route[1:])
            if type(step) is str and self.leave_out and wire.unmangled(step) in self.leave_out:
                self.deferred.append((value, route._replace(is_reported=False)))
            else:
                (self.queue if route.anchor is None else self.deferred).append((value, route))
        elif is_reset(kind):
            self.unrecorded.append(value)

    def walk(self, with_deferred: bool = True) -> None:
        while self.queue or with_deferred and self.deferred:
            value, route = (self.queue or self.deferred).popleft()
            address = object.__hash__(value)
            if address in self.seen:
                self.sharers[self.seen[address][1]].add("" if route.is_in_function else route.root)
            elif address not in self.known:
                self.visit(value, route)

    def visit(self, value: Any, route: Route) -> None:
        kind: Any = type(value)
        if issubclass(kind, type):
            if is_users_class(value) and not issubclass(value, enum.Enum):
                self.add_namespace(value, f"{value.__module__}.{value.__qualname__}")
        elif issubclass(kind, LINKS) or kind.__name__ == "frozendict":
            if kind is frozenset and route.anchor is None:
                route = route._replace(anchor=value)
            for at, one in enumerate(gc.get_referents(value)):
                if one is not getattr(value, "__dict__", None):
                    self.follow(one, at, route)
        elif kind is FunctionType:
            self.visit_function(value, route)
        elif kind is CACHE:
            if is_users_function(value.__wrapped__):
                route = route._replace(anchor=None, is_in_function=True,
                                       is_reported=route.root not in self.leave_out)
                self.keep(OfCache(value), route)
                self.follow(value.__wrapped__, "(function)", route)
        elif kind is CellType:
            self.keep(OfCell(value), route)
        elif kind in FRAMES:
            self.keep(OfGenerator(value, FRAMES[kind]), route)
        elif kind is not dict or "__builtins__" not in value:
            self.visit_object(value, route)

    def visit_function(self, function: Any, route: Route) -> None:
        self.seen[object.__hash__(function)] = function, ""
        if not is_users_function(function):
            return
        cells = zip(function.__code__.co_freevars, function.__closure__ or ())
        parts = {**dict(cells), **dict(enumerate(function.__defaults__ or ())),
                 **(function.__kwdefaults__ or {})}
        parts.pop("__class__", None)
        if vars(function) or function.__name__ in function.__code__.co_names:
            parts["(attributes)"] = vars(function)
        if parts:
            route = self.in_users_code(route, function)._replace(holder=None, is_in_function=True)
            for name, one in parts.items():
                self.follow(one, name, route)

    def in_users_code(self, route: Route, value: Any) -> Route:
        """Drops an anchor that is a library's object, whose dump may omit the user's objects."""
        if route.anchor is None or isinstance(route.anchor, (set, frozenset)):
            return route
        label = f"{route.label}.{type(value).__name__}#{len(self.labels)}"
        self.labels.add(label)
        return route._replace(anchor=None, label=label)

    def visit_object(self, value: Any, route: Route) -> None:
        kind: Any = type(value)
        base = next((one for one in CONTAINERS if issubclass(kind, one)), None)
        if route.anchor is None and shape_of(kind) in PARTS:
            route = route._replace(anchor=value)
        elif route.anchor is not None and is_users_class(kind):
            route = self.in_users_code(route, value)
        if base:
            self.keep(CONTAINERS[base](value, base), route)
        native = not base and wire.wire_native_base(kind)
        if native and any(hasattr(native, name) for name in (
                "__next__", "__setitem__", "update", "set_result")):
            self.natives.append((value, route))
        elif kind is not base and (kind.__dictoffset__ or hasattr(kind, "__slots__")):
            self.keep(OfSlots(value, kind),
                      route._replace(label=route.label + ".(attributes)") if base else route)

    def keep(self, snapshot: Snapshot, route: Route) -> None:
        snapshot.label, snapshot.root, _, _, *rest = route
        snapshot.anchor, snapshot.is_reported, snapshot.is_in_function = route[4:]
        self.snapshots.append(snapshot)
        self.seen[object.__hash__(snapshot.value)] = snapshot.value, route.root
        if type(snapshot) is OfSet and route.anchor is None:  # Its members have no stable order.
            rest[0] = snapshot.value
        for at, (key, one) in enumerate(snapshot.before.items()):
            if type(key) in CONSTANTS and (
                    one is None or type(one) in (str, bool) or type(one) is int and one < 10**9):
                continue
            inner = Route(route.label, route.root, snapshot, key, *rest)
            self.follow(one, key if type(key) is str and key.isidentifier() else at, inner)
            if type(key) not in CONSTANTS:
                self.follow(key, f"(key {at})", inner._replace(holder=None))

    def copy_natives(self) -> list[str]:
        """Replaces iterators and other objects in C by copies, since they have no snapshot.

        Returns the labels of those that cannot be copied.
        """
        copies, failed = Copies(self), []
        for value, route in self.natives:
            try:
                if route.holder and sys.getsizeof(value) < 100_000:
                    made = copy.deepcopy(route.holder.before[route.key], copies)
                    route.holder.apply({route.key: made})
                    continue
            except Exception:
                pass
            failed.append(route.label)
        self.natives = [one for one in self.natives if one[1].label not in failed]
        return failed


class Copies(dict[int, Any]):
    """This memo makes `deepcopy` share the objects that have a snapshot."""

    def __init__(self, heap: Heap) -> None:
        self.heap = heap

    def get(self, address: int, default: Any = None) -> Any:
        known = self.heap.seen.get(key_of_address(address))
        return known[0] if known else super().get(address, default)

    def __contains__(self, address: Any) -> bool:
        return self.get(address, self) is not self

    def __missing__(self, address: int) -> Any:
        return self.heap.seen[key_of_address(address)][0]
