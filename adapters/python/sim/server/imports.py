"""Gives each start of a node the user's modules as they were just after their import.

One import serves all nodes, unless it draws a token or asks for the host's name. That value may end
up anywhere: in a global, a default argument, a closure or a hash. So we then import the user's
modules again for each node and each set of free tokens. We also repeat the import of an installed
library that has drawn, if it can be imported twice.

An import that reads a node's files is also repeated for each content of these.

In a simulation, each start imports again if the import draws, or among peers if it reads the clock.
That takes too long for a large import. So a node's first start draws the same values in every run,
and so does its second, and we move the import's timestamps to the time of the start.
"""
import functools
import gc
import importlib.machinery
import os
import sys
import types
import weakref
from collections.abc import Callable, Collection
from typing import Any

import wire

from .. import choice
from ..base import patching, remarks
from ..base.failures import Stop, refuse
from ..base.places import adapter_frame, place_of_error, user_modules
from ..base.stream import Stream
from ..clock import timestamps
from ..clock.interface import Time
from ..instrument import coverage
from ..network.sockets import EarlySockets
from ..sched.exits import Incarnation
from ..sched.scheduler import Scheduler
from ..standin import frameworks, isolation
from ..standin.chance import hashes, import_draws
from ..standin.chance.generators import SHARED
from ..standin.chance.import_draws import ImportDraws
from ..standin.chance.simulated import SimulatedSource
from ..standin.chance.sources import Draws
from ..standin.chance.tokens import NUMBERS, Tokens
from ..standin.files import patches as files
from ..standin.files.imported import ImportedFiles
from ..standin.files.tree import Disk, Image, image_of
from ..standin.signals import Signals
from ..standin.threads import EarlyThreads
from ..state.dump import Dumper
from ..state.heap import Heap
from ..state.registry import omit_frames, shape_of
from ..stores.calls import Calls
from .environment import ENVIRONMENT, INHERITED, set_environment
from .late_imports import LateImports, setting, untraced
from .module_globals import ModuleGlobals

CLASSES_MAX = 2000
DISKS_MAX = 50  # A node keeps its imports for this many contents of the files that they read.


class Import:
    """Records what one run of the adapter has created by the time it calls sim.main."""

    is_repeating = False

    def __init__(self, start: Callable[[Any], Any], leave_out: Collection[str], image: Image,
                 is_used_once: bool = False) -> None:
        self.libraries = import_draws.libraries()
        self.start, self.threads = start, EarlyThreads.take(self.libraries)
        self.files, modules = ImportedFiles(image), user_modules()
        self.django_settings = frameworks.django_settings()
        self.sockets = EarlySockets.take()
        others = {"(start)": start, **({"(sockets)": tuple(self.sockets)} if self.sockets else {}),
                  "(handlers)": (*Signals.handlers.values(), *Incarnation.at_exit)}
        self.globals = None if is_used_once else ModuleGlobals(
            modules, Heap(leave_out), others, self.threads)
        self.late = LateImports(self.globals)
        self.is_spoiled = False  # A node has made a change that cannot be undone.
        self.modules = own_modules(modules)
        self.handlers, self.at_exit = dict(Signals.handlers), list(Incarnation.at_exit)
        self.has_read_clock, self.is_random = Time.readings > 0, Draws.count > 0
        self.seed = SHARED.getstate()
        self.tokens = list(Tokens.drawn)
        self.draws = [(draw, dict(vars(draw))) for draw in Draws.open_draws]
        self.locks = [(weakref.ref(lock), dict(vars(lock))) for lock in EarlyThreads.locks]
        self.fixed = list(choice.Step.fixed)
        self.environment = dict(ENVIRONMENT)

    def fits(self) -> bool:
        return not self.is_spoiled and self.files.fits()

    def undo(self) -> None:
        self.late.undo()
        # A library's thread changes that library's globals, which have no snapshots.
        self.is_spoiled = not (self.globals and self.globals.undo()) or bool(
            self.threads and self.libraries and not self.globals.is_large)
        for lock, members in self.locks:
            getattr(lock(), "__dict__", {}).update(members)

    def restore(self) -> None:
        self.files.repeat()
        frameworks.restore_django(self.django_settings)
        if self.globals:
            self.globals.copy_natives()
        if self.globals and self.has_read_clock and Time.clock.has_shared_epoch:
            for value in self.globals.heap.timestamps.values():
                timestamps.Moved.move(value, Time.clock.elapsed_s() / Time.stride_s)
        set_environment(self.environment)
        choice.Step.fixed = list(self.fixed)
        Signals.handlers, Incarnation.at_exit = dict(self.handlers), list(self.at_exit)
        SHARED.setstate(self.seed)
        for draw, members in self.draws:
            vars(draw).update(members)

    def start_threads(self) -> None:
        EarlySockets.open(self.sockets)
        EarlyThreads.start(self.threads)

    def state(self, dumper: Dumper) -> wire.Json:
        """The state omits unchanged globals, but lists their tokens, which are still in use."""
        changed = (() if ENVIRONMENT == self.environment else
                   ENVIRONMENT.items() ^ self.environment.items())
        assert self.globals
        dumper.names, found = self.late.names(), self.globals.state()
        for late in self.late.done:
            found.update(late.state())
        return {"globals": found, "seed": SHARED.getstate(), "imported_from": self.files.before,
                "imported": [texts[0] for _, texts in self.tokens if texts],
                "environment": sorted(os.fsdecode(b"=".join(one)) for one in changed),
                "draws": [draw for draw, _ in self.draws]}


class Repeated(BaseException):
    """Leaves the adapter when it reaches sim.main again. Its argument is `start`."""


def own_modules(modules: list[types.ModuleType]) -> dict[str, types.ModuleType]:
    """Returns the user's modules in Python, and their packages that have no file."""
    users = {one for one in modules if not str(one.__file__).endswith(".so")}
    names = {name for name, one in sys.modules.items()
             if issubclass(type(one), types.ModuleType) and one in users}
    parents = {name[:at] for name in names for at, sign in enumerate(name) if sign == "."}
    names |= {name for name in parents & sys.modules.keys()
              if not getattr(sys.modules[name], "__file__", None)}
    return {name: sys.modules[name] for name in names | {"__main__"}}


class Imports:
    def __init__(self, start: Callable[[Any], Any], leave_out: Collection[str],
                 is_shared: bool) -> None:
        if is_shared:
            remarks.rely_on("no id or host name that an import has read tells the nodes apart")
        else:
            hashes.Hashes.shared.clear()
        self.is_shared = is_shared
        Draws.is_importing, self.leave_out, Disk.leave_out = False, leave_out, leave_out
        self.first = self.current = Import(start, leave_out, {})
        assert self.first.globals
        self.first.globals.copy_natives()  # The answer to hello names those that have no copy.
        self.first.globals.undo()
        self.has_node = False
        self.is_large = self.first.globals.is_large
        frame = adapter_frame()
        self.code = frame and frame.f_code
        self.again: dict[tuple[Any, ...], list[Import]] = {}
        self.token_count = 0  # No import has drawn more tokens than this.
        self.repeats_libraries = bool(self.first.libraries) and not is_shared
        patching.wrap(importlib.machinery.SourceFileLoader, "exec_module", self.watching)

    def watching(self, real: Callable[..., None]) -> Callable[..., None]:
        def exec_module(loader: Any, module: types.ModuleType) -> None:
            if Draws.is_importing or not Tokens.node:
                return real(loader, module)
            self.current.late.load(module, functools.partial(real, loader, module))
        omit_frames(exec_module)
        return exec_module

    def end_incarnation(self) -> None:
        """This precedes the next disk, which the node's finalizers must not reach."""
        if self.has_node:
            self.current.undo()
        self.has_node = False

    def end_step(self) -> None:
        late = self.current.late
        for one in late.all_globals() if self.is_large or late.done else ():
            one.watch_named_globals()

    def begin_incarnation(self) -> Import:
        self.has_node = True
        hashes.begin_incarnation()
        with untraced():
            chosen = self.for_node()
        if chosen is not self.first:
            Tokens.drawn = list(chosen.tokens)
        if chosen is not self.current:
            for name in self.current.modules.keys() - chosen.modules.keys():
                sys.modules.pop(name, None)
            sys.modules.update(chosen.modules | chosen.libraries)
            if chosen.globals:
                chosen.globals.undo()  # Two imports may share a library's object.
        self.current = chosen
        files.abandon_files()
        chosen.restore()
        for package, place in ImportDraws.by_libraries.items():
            if not (self.repeats_libraries and package in chosen.libraries):
                choice.note_fixed(choice.Kind.SHARED_ID, place)
        return chosen

    def for_node(self) -> Import:
        if self.is_shared and self.first.fits():
            return self.first
        is_own = ImportDraws.by_user or self.repeats_libraries
        is_simulated = not Draws.source.repeats
        if is_simulated and not self.is_large and (
                is_own or self.first.has_read_clock and not Calls.store):
            return self.repeat(is_used_once=True)
        if not is_own and self.first.fits():
            return self.first
        kept = (one for draws in (False, True) for one in self.again.get(self.key(draws), ()))
        chosen = next(filter(Import.fits, kept), None)
        if not is_simulated:
            return chosen or self.repeat()
        starts = Disk.starts
        if not chosen:
            source = SimulatedSource(Stream(f"{Tokens.node} {starts}"))
            with (setting(Time, clock=Time.search_clock), setting(Draws, source=source),
                  setting(choice.Step, untried=())):  # A search may use this import too.
                chosen = self.repeat()
        Disk.starts = (starts + chosen.is_random) % NUMBERS
        return chosen

    def key(self, is_random: bool) -> tuple[Any, ...]:
        draws = tuple(Tokens.free()[:self.token_count]) if Draws.source.repeats else Disk.starts
        return Tokens.node, len(Scheduler.host.nodes), draws if is_random else None

    def keep(self, made: Import) -> None:
        if made.globals:
            key = self.key(made.is_random)
            others = [one for one in self.again.get(key, ()) if not one.is_spoiled]
            self.again[key] = [*others[-DISKS_MAX:], made]
            if self.is_large and not made.files.before and not self.current.is_spoiled:
                gc.freeze()  # It stays for good, so collections need not look at it.
        # These caches would keep the classes of every import alive.
        elif shape_of.cache_info().currsize > CLASSES_MAX:
            shape_of.cache_clear()
            wire.wire_native_base.cache_clear()

    def repeat(self, is_used_once: bool = False) -> Import:
        libraries = import_draws.libraries() if self.repeats_libraries else {}
        for name in self.current.modules | libraries:
            del sys.modules[name]
        main = sys.modules["__main__"] = types.ModuleType("__main__")
        vars(main).update({name: one for name, one in vars(self.first.modules["__main__"]).items()
                           if name in ("__file__", "__package__", "__spec__", "__loader__")})
        ticks, ran, failure = Time.ticks, dict(coverage.RAN), "it does not reach sim.main"
        Signals.handlers, Incarnation.at_exit, Draws.open_draws = {}, [], []
        Time.ticks = ticks if Time.clock.has_shared_epoch else 0
        SHARED.setstate(None)
        set_environment(INHERITED)
        frameworks.forget_django()
        files.abandon_files()
        image, Draws.count, Disk.visited = image_of(Disk.names), 0, set()
        Import.is_repeating = Draws.is_importing = True
        EarlyThreads.waiting, thread_locals = [], list(Scheduler.outside.locals)
        # Later starts report this import's fixed choices, so record them even in a replay.
        is_replay, wire.WireStep.is_replay = wire.WireStep.is_replay, False
        try:
            with isolation.open_for_imports():
                exec(self.code or "", vars(main))
        except Repeated as repeated:
            made = Import(repeated.args[0], self.leave_out, image, is_used_once)
            self.token_count = max(self.token_count, len({number for number, _ in made.tokens}))
            Tokens.begin_step(Tokens.taken)
            self.keep(made)
            if is_used_once:  # Each threading.local of the import would stay for ever.
                Scheduler.cleanups.append(
                    lambda: setattr(Scheduler.outside, "locals", thread_locals))
            return made
        except Stop:
            raise
        except BaseException as error:
            failure = f"{type(error).__name__}: {error} at {place_of_error(error)}"
        finally:
            Import.is_repeating = Draws.is_importing = False
            Time.ticks, EarlyThreads.waiting, wire.WireStep.is_replay = ticks, None, is_replay
            coverage.RAN.clear()
            coverage.RAN.update(ran)
            sys.modules.update(self.current.modules | libraries)
        if libraries:
            self.repeats_libraries, self.again, choice.Step.fixed = False, {}, []
            Draws.source.rewind()
            Disk.mount(image)
            return self.for_node()
        deed = ("draws an id" if ImportDraws.by_user else "reads the clock" if is_used_once else
                "makes a generator" if self.first.is_spoiled else "reads a node's file")
        refuse(f"an import {deed}, so each node needs its own, but a second one fails ({failure})",
               "do that in the adapter's start, or in a function that it calls" + (
                   "; if all nodes may share the first import, give sim.main one_import=True"
                   if self.first.fits() else ""))
