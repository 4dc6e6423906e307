"""Runs the imports that come while a node runs, such as those inside functions.

Each incarnation has to import the user's module itself. Most such imports only define things, so we
keep the result, and hand it to each later incarnation in which the import would read the same
values. Any other import runs again, and the state then has all globals of its modules.

A library is imported once, as if the adapter had done it, so the node notices nothing of that.
"""
import contextlib
import logging
import sys
from collections.abc import Callable, Iterator
from types import FunctionType, ModuleType, SimpleNamespace
from typing import Any

from wire import Json, WireStep

from .. import choice
from ..base import patching
from ..base.failures import refuse
from ..base.places import owner_of
from ..clock.interface import Time
from ..instrument import coverage
from ..network.calls import Network
from ..sched.exits import Incarnation, Writes
from ..sched.scheduler import Scheduler, Strand
from ..standin import isolation
from ..standin.chance import import_draws
from ..standin.chance.generators import SHARED
from ..standin.chance.import_draws import ImportDraws
from ..standin.chance.lazy_ids import LazyIds
from ..standin.chance.sources import Draws, SearchSource
from ..standin.chance.tokens import Tokens
from ..standin.files.tree import Disk, image_of, part_of_image
from ..standin.signals import Signals
from ..standin.threads import EarlyThreads
from ..state.heap import Heap, is_users_function
from ..state.registry import CACHE, ClientFrames
from ..state.snapshots import (CONSTANTS, Contents, OfCache, OfNamespace, Snapshot, is_constant,
                               is_pythons)
from .environment import ENVIRONMENT, set_environment
from .module_globals import ModuleGlobals, classes_in
from .whole_globals import is_data

KEPT_MAX = 200
Changed = dict[Snapshot, Contents]


@contextlib.contextmanager
def setting(owner: Any, **values: Any) -> Iterator[None]:
    before = {name: getattr(owner, name) for name in values}
    for name, one in values.items():
        setattr(owner, name, one)
    try:
        yield
    finally:
        for name, one in before.items():
            setattr(owner, name, one)


@contextlib.contextmanager
def untraced() -> Iterator[None]:
    """A trace's narrator looks at each line, which would make an import take minutes."""
    tracer = sys.gettrace()
    sys.settrace(None)
    try:
        yield
    finally:
        sys.settrace(tracer)


def import_library(execute: Callable[[], None]) -> None:
    with (setting(Scheduler, current=Scheduler.outside), setting(Tokens, node=0, plain_count=0),
          setting(Draws, is_importing=True, source=SearchSource(), open_draws=[], count=0),
          setting(Time, readings=0), setting(EarlyThreads, waiting=[]),
          setting(ImportDraws, by_libraries={}, by_user=False),
          isolation.open_for_imports(), untraced()):
        execute()
        drawn = import_draws.libraries()
    for name in drawn:  # The next node must meet the same refusal.
        del sys.modules[name]
    if drawn:
        refuse(f"{min(drawn)} draws an id at its import, which comes late",
               f"so that each node gets its own, add: import {min(drawn)}")


def traces_of_effects() -> list[Any]:
    return [Draws.count, Time.readings, Writes.count, len(WireStep.sent), len(WireStep.bounds),
            len(Scheduler.created), len(Scheduler.ready), len(Incarnation.at_exit),
            len(LazyIds.holders), dict(Signals.handlers), SHARED.getstate(), Scheduler.current.loop,
            image_of(Disk.names), list(Disk.open), Network.dials, Network.dialled,
            Network.store_writes, len(Network.ports)]


class LateImport:
    """Records one import statement of a node, with the further modules that it has loaded."""

    def __init__(self, key: tuple[Any, ...]) -> None:
        self.key, self.strand = key, Scheduler.current
        self.modules: dict[str, ModuleType] = {}
        self.is_running, self.has_waited = True, False
        self.globals: ModuleGlobals | None = None  # Only an import that is kept has these.
        self.marks: dict[int, None] = {}
        self.visited: set[str] = set()
        self.words: set[str] = set()  # The code that has run has these names and texts.
        self.inputs: Json = {}
        self.effects: Changed = {}
        self.environment: dict[bytes, bytes] = {}

    def record(self, execute: Callable[[], None]) -> None:
        """Until the import ends or waits, it has no preemptions, since a kept one has none."""
        ran, visited, level = dict(coverage.RAN), Disk.visited, logging.root.manager.disable
        after_slice, untried = Scheduler.after_slice, choice.Step.untried
        tracer = sys.gettrace()

        def stop() -> None:
            sys.settrace(tracer)
            self.marks, self.visited = dict(coverage.RAN), Disk.visited
            coverage.RAN.clear()
            coverage.RAN.update(ran | self.marks)
            Scheduler.after_slice, choice.Step.untried = after_slice, untried
            Disk.visited = visited
            logging.disable(level)

        def wait(strand: Strand) -> None:
            self.has_waited = True
            stop()
            after_slice(strand)

        coverage.RAN.clear()
        Scheduler.after_slice, Disk.visited = wait, set()
        choice.Step.untried = [one for one in choice.Kind if one in untried or one not in (
            choice.Kind.RANDOM_NUMBER, choice.Kind.RANDOM_ID, choice.Kind.END_OF_RANGE)]
        sys.settrace(None)
        logging.disable()  # Only traces log, and each line reads the clock.
        try:
            execute()
        finally:
            self.is_running = False
            if not self.has_waited:
                stop()

    def inputs_among(self, changed: Changed) -> Json:
        return {f"{one.label} {key if is_constant(key) else at!r}": value
                for one, changes in changed.items()
                for at, (key, value) in enumerate(changes.items())
                if type(key) is str and key in self.words or type(one) is not OfNamespace
                and (one in self.effects or self.words.intersection(one.label.split(".")[-2:])
                     or one.root in self.words)}

    def fits(self, changed: Changed) -> bool:
        inputs = self.inputs_among(changed)
        return inputs.keys() == self.inputs.keys() and not part_of_image(self.visited) and all(
            one is self.inputs[key] or is_constant(one) and one == self.inputs[key]
            for key, one in inputs.items())

    def state(self) -> Json:
        if self.globals:
            return {**self.globals.state(), f"(import {self.key[0]})": self.inputs}
        owners: dict[Any, None] = dict.fromkeys(self.modules.values())
        for name, module in self.modules.items():
            classes_in(module, name, owners)
        return {f"(import {self.key[0]})": [
            SimpleNamespace(**{name: OfCache(one).before if type(one) is CACHE else one
                               for name, one in vars(owner).items() if may_change(name, one)})
            for owner in owners]}


def may_change(name: str, value: Any) -> bool:
    if type(value) in (FunctionType, CACHE):
        return is_users_function(getattr(value, "__wrapped__", value)) and bool(
            vars(value) or value.__closure__ or value.__defaults__ or value.__kwdefaults__)
    return type(value) in CONSTANTS and not is_pythons(name) or is_data(name, value)


class LateImports:
    """Has the late imports that follow one import of the adapter, whose globals are `early`."""

    def __init__(self, early: ModuleGlobals | None) -> None:
        self.early = early
        self.done: list[LateImport] = []  # The running incarnation has made these imports.
        self.kept: list[LateImport] = []

    def all_globals(self) -> list[ModuleGlobals]:
        return [one for one in (self.early, *(late.globals for late in self.done)) if one]

    def names(self) -> dict[int, str]:
        return self.all_globals()[-1].names

    def changed(self) -> Changed:
        for one in self.all_globals():
            one.watch_named_globals()
        return {one: changes for some in self.all_globals() for one in some.changes.find()
                if (changes := one.differences(one.before))}

    def undo(self) -> None:
        for late in self.done:
            for name in late.modules:
                sys.modules.pop(name, None)
                package, _, member = name.rpartition(".")
                if not getattr(sys.modules.get(package), "__file__", True):  # It has no snapshot.
                    vars(sys.modules[package]).pop(member, None)
            if late.globals and not late.globals.undo() and late in self.kept:
                self.kept.remove(late)
        self.done = []

    def load(self, module: ModuleType, execute: Callable[[], None]) -> None:
        if owner_of(str(module.__file__)) != "user":
            return import_library(execute)

        def run(late: LateImport) -> None:
            late.modules[module.__name__] = module
            coverage.RAN[coverage.file_at(str(module.__file__)).first_mark] = None
            execute()

        for late in self.done:
            if late.is_running and late.strand is Scheduler.current:
                return run(late)
        key = (module.__name__, Tokens.node, Scheduler.host.settings, dict(ENVIRONMENT),
               Scheduler.host.nodes, list(sys.argv), list(self.done))
        changed = self.changed()
        if kept := next((one for one in self.kept if one.key == key and one.fits(changed)), None):
            return self.reuse(kept)
        may_keep = len(self.all_globals()) > len(self.done)
        late, traces = LateImport(key), traces_of_effects()
        before = {one: one.read() for one in changed}
        self.done.append(late)
        late.record(lambda: run(late))
        if may_keep and not late.has_waited and traces == traces_of_effects():
            self.keep(late, changed, before)

    def keep(self, late: LateImport, changed: Changed, before: Changed) -> None:
        late.words = {word for mark in late.marks for word in coverage.words_at(mark)}
        late.effects = {one: changes for one in self.changed() | changed
                        if (changes := one.differences(before.get(one, one.before)))}
        late.inputs, late.environment = late.inputs_among(changed), dict(ENVIRONMENT)
        known = {address for one in self.all_globals() for address in one.heap.seen}
        if part_of_image(late.visited) or not all(
                is_constant(one) or object.__hash__(one) in known
                or issubclass(type(one), (ModuleType, logging.Logger))
                for one in late.inputs.values()):
            return
        late.modules = {name: one for name, one in late.modules.items() if name in sys.modules}
        made = {f"({late.key[0]}) {one.label}": tuple(changes.items())
                for one, changes in sorted(late.effects.items(), key=lambda pair: pair[0].label)}
        heap = Heap(self.all_globals()[0].heap.leave_out, known)
        names, late.globals = self.names(), ModuleGlobals(list(late.modules.values()), heap, made)
        late.globals.names.update(names)
        late.globals.copy_natives()
        self.kept = [*self.kept[-KEPT_MAX:], late]

    def reuse(self, late: LateImport) -> None:
        assert late.globals
        self.done.append(late)
        sys.modules.update(late.modules)  # importlib returns what it finds there.
        for name, module in late.modules.items():
            package, _, member = name.rpartition(".")
            if package in sys.modules:
                vars(sys.modules[package]).setdefault(member, module)
        for snapshot, changes in late.effects.items():
            snapshot.apply(changes)
        late.globals.copy_natives()
        coverage.RAN.update(late.marks)
        set_environment(late.environment)


# An import may wait, and these frames lie between its statement and its module.
ClientFrames.modules += ("importlib._bootstrap", "_frozen_importlib", __name__, patching.__name__)
