"""Installs all stand-ins. The import of `sim` does this once."""
import concurrent.futures
import sys
from types import ModuleType
from typing import Any

from ..base import patching
from ..base.patching import Patch
from ..base.places import PACKAGE, owner_of, user_modules
from ..base.unsupported import refusal
from ..instrument import coverage
from . import (event_loop, frameworks, green_threads, isolation, iterators, jitter, loggers,
               preemptions, processes, shutdown, signals, threads, time_functions)
from .chance import generators, hashes, identity, import_draws
from .event_loop import Loop
from .files import patches as files


def may_be_lazy(importer: str, *_: object) -> bool:
    """The user's `lazy import` runs at once, so that each start resets that module's globals."""
    return owner_of(getattr(sys.modules.get(importer), "__file__", None) or "<") != "user"


def replace_everywhere(patches: list[Patch]) -> None:
    """Also updates the loaded modules that have a copy, as after `from time import monotonic`."""
    replaced = {}
    for owner, name, stand_in in patches:
        real = patching.original(owner, name)
        if isinstance(owner, ModuleType) and name not in ("get_ident", "_allocate_lock", "Lock"):
            replaced[id(real)] = real, stand_in
    # All targets are checked first, since Python cannot exit while `threading` is half replaced.
    for patch in patches:
        patching.replace(*patch)
    for name, module in list(sys.modules.items()):
        if isinstance(module, ModuleType) and name.split(".")[0] != PACKAGE and (
                name == "__main__" or not name.startswith("_") and name != "posix"):
            for key, value in list(vars(module).items()):
                if id(value) in replaced:
                    setattr(module, key, replaced[id(value)][1])


def install() -> None:
    early = [module.__name__ for module in user_modules()
             if module.__name__ not in ("__main__", "sitecustomize", "usercustomize")]
    if early:
        sys.exit(f"sim: import sim before {early[0]}, which has got the real clock and threads")
    parts: list[Any] = [time_functions, threads, generators, identity, jitter, signals, shutdown,
                        event_loop, iterators, files]
    replace_everywhere([patch for part in parts for patch in part.stand_ins()])
    patching.replace(Loop, "set_task_factory",
                     refusal("a factory of tasks is set", "do without it"))
    # The real counter would give a pool's threads new names after each restart.
    patching.replace(concurrent.futures.ThreadPoolExecutor, "_counter", staticmethod(lambda: 0))
    if sys.version_info >= (3, 15):
        getattr(sys, "set_lazy_imports_filter")(may_be_lazy)
    import_draws.note_early_draws()
    hashes.install()
    coverage.install()
    patching.watch_imports()
    loggers.install()
    files.install()
    frameworks.install()
    processes.install()
    green_threads.install()
    preemptions.install()
    isolation.install()
