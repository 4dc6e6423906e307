"""Puts what a node changes in the user's modules into its state, and undoes it at the next start.

That covers globals, class attributes, closures, default arguments and caches, and all objects that
these reach. A very large global is compared only once a function that names it has run.
"""
import collections
import enum
import types
from collections.abc import Collection, Sequence
from typing import Any

import wire

from ..base import remarks
from ..base.places import codes_in
from ..instrument import coverage
from ..standin.chance.lazy_ids import LazyIds
from ..state import unrecorded
from ..state.changes import Changes
from ..state.heap import Heap, Route
from ..state.snapshots import MISSING, OfCache, OfGenerator, OfNamespace, OfSlots, Snapshot
from . import whole_globals

LARGE_IMPORT = 1000  # An import with more values than this takes too long for each start.
LARGE_GLOBAL = 10_000
REFLECTION = {"globals", "eval", "exec"}


def classes_in(owner: Any, module: str, found: dict[type, None]) -> None:
    for one in vars(owner).values():
        if issubclass(type(one), type) and one.__module__ == module and one not in found and (
                not issubclass(one, enum.Enum)):
            found[one] = None
            classes_in(one, module, found)


def size_of(snapshots: list[Snapshot]) -> int:
    return sum(len(one.before) for one in snapshots)


def some_of(names: Collection[str]) -> str:
    return ", ".join(sorted(names)[:3]) + (f" and {len(names) - 3} more" * (len(names) > 3))


class ModuleGlobals:
    """Tracks the modules of one import. `others` has further objects that it has made."""

    def __init__(self, modules: list[types.ModuleType], heap: Heap, others: dict[str, Any],
                 threads: Sequence[Any] = ()) -> None:
        classes: dict[type, None] = {}
        for module in modules:
            classes_in(module, module.__name__, classes)
        owners: list[Any] = [*modules, *classes]
        namespaces = [heap.add_namespace(one, one.__name__) for one in owners]
        self.whole = [] if heap.known else whole_globals.pick(
            namespaces, heap.leave_out, with_constants=bool(threads))
        rest, heap.queue = heap.queue, collections.deque()
        for one, name in self.whole:
            heap.follow(one.before[name], name, Route(one.label, name, one, name, None, False))
        heap.follow(tuple(threads), "(threads)", Route("", "", is_reported=False))
        heap.walk(with_deferred=False)
        heap.queue = rest
        for name, other in others.items():
            heap.follow(other, name, Route("", "", is_in_function=True))
        heap.walk()
        self.heap, self.changes = heap, Changes()
        self.unrecorded = unrecorded.changes_of(heap.unrecorded, [*heap.seen, *heap.known])
        self.is_large = size_of(heap.snapshots) > LARGE_IMPORT
        self.names = {object.__hash__(one.value): one.label for one in heap.snapshots
                      if one.is_reported and one.anchor is None and type(one) is not OfGenerator
                      and (self.is_large or not one.is_in_function)}
        self.unwatched: list[tuple[set[str], list[Snapshot]]] = []
        self.marks: set[int] = set()
        self.assumed: list[str] = []
        self.watch_small_globals()

    def watch_small_globals(self) -> None:
        by_root, small, large = collections.defaultdict(list), [], []
        for one in self.heap.snapshots:
            by_root["" if one.is_in_function or one.ageing else one.root].append(one)
        for root, some in by_root.items():
            if size_of(some) > LARGE_GLOBAL and (words := self.ways_to(root)):
                self.unwatched.append((words, some))
                large.append(root)
            else:
                small += some
        self.changes.watch(small)
        if large:
            self.assume(f"code changes the large global {some_of(large)} only by its name")

    def assume(self, text: str) -> None:
        """Only some starts make their globals anew, so each state repeats a late assumption."""
        if not remarks.Hello.is_fixed:
            remarks.rely_on(text)
        elif text not in self.assumed:
            self.assumed.append(text)

    def ways_to(self, root: str) -> set[str]:
        """Returns the words that lead to a global's objects, or none if code may not need one."""
        words = [root]
        for word in words:
            words += self.heap.sharers[word].difference(words)
        lambdas = (code for file in coverage.Coverage.files.values() for code in codes_in(file.code)
                   if code.co_name == "<lambda>")  # Coverage does not see them run.
        if "" in words or any(coverage.words_in(one).intersection(words) for one in lambdas):
            return set()
        return {*words, *REFLECTION}

    def watch_named_globals(self) -> None:
        if self.unwatched and (new := coverage.RAN.keys() - self.marks):
            self.marks |= new
            words = {word for mark in new for word in coverage.words_at(mark)}
            for ways, snapshots in self.unwatched:
                self.changes.watch(snapshots if ways & words else [])
            self.unwatched = [one for one in self.unwatched if not one[0] & words]

    def undo(self) -> bool:
        """Returns whether all changes could be undone."""
        self.changes.undo()
        self.unrecorded.undo()
        return not any(getattr(one, "is_spoiled", False) for one in self.changes.suspects)

    def copy_natives(self) -> None:
        if self.heap.natives and (failed := self.heap.copy_natives()):
            self.assume(f"no node changes {some_of(set(failed))}, which cannot be copied")

    def state(self) -> wire.Json:
        for text in self.assumed:
            remarks.rely_on(text)
        state = {f"{one.label}.{name}": one.value.get(name, MISSING) for one, name in self.whole}
        for one in self.changes.find():
            if not (one.is_reported and (changes := one.report())):
                continue
            if LazyIds.holders and id(one.value) in LazyIds.holders and not one.before:
                continue  # The state has it among the ids.
            if self.heap.leave_out and type(one) is not OfCache:
                changes = {key: part for key, part in changes.items() if type(key) is not str
                           or wire.unmangled(key) not in self.heap.leave_out}
            if type(one) is OfNamespace:
                state.update((f"{one.label}.{key}", part) for key, part in changes.items())
            elif changes and one.anchor is not None:
                is_set = isinstance(one.anchor, set)
                state[f"{one.label} (whole)"] = set(one.anchor) if is_set else one.anchor
            elif changes:
                state[f"{one.label} ({'slots' if type(one) is OfSlots else 'changes'})"] = changes
        return state
