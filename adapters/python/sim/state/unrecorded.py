"""Resets the objects of libraries that the state omits, but that a node changes.

A global engine of SQLAlchemy remembers its first connection and keeps idle ones. Without a reset, a
node would find what the previous node of this process has left there.
"""
import functools
import types
from collections.abc import Iterable
from typing import Any

from .changes import Changes
from .heap import ENDS, TYPING, Heap, Route
from .registry import OPAQUE, is_reset, shape_of


@functools.lru_cache(maxsize=2000)
def is_end(kind: Any) -> bool:
    return issubclass(kind, (*ENDS, type)) or kind.__module__ in TYPING or (
        shape_of(kind) is OPAQUE and not is_reset(kind))


class LibraryHeap(Heap):
    """Also follows closures, in which a library may note that something has happened once."""

    is_end = staticmethod(is_end)

    def visit_function(self, function: types.FunctionType, route: Route) -> None:
        self.seen[object.__hash__(function)] = function, ""
        for cell in function.__closure__ or ():
            self.follow(cell, "(closure)", route)


def changes_of(objects: Iterable[Any], known: Iterable[int]) -> Changes:
    """`known` has the addresses of the objects that have a snapshot already."""
    heap, changes = LibraryHeap((), set(known)), Changes()
    for one in objects:
        heap.follow(one, "", Route("", ""))
    heap.walk()
    changes.watch(heap.snapshots)
    return changes
