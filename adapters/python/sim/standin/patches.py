"""Puts the stand-ins into Python's library, and refuses what would reach the real world."""
import asyncio
import concurrent.futures
import contextlib
import os
import re
import select
import sys
import time
from collections.abc import Iterator
from types import ModuleType
from typing import Any

from . import (chance, clock, coverage, event_loop, import_draws, iterators, jitter, loggers,
               preemptions, shutdown, signals, threads)
from .event_loop import Loop
from .gaps import refusal
from .places import owner_of, refuse

NETWORK = ("a real socket is used", "reach a store through a fake, and peers through host.send")
PROCESS = ("a process is started", "replace the function that starts it")
THREAD = ("a real thread is started", "use threading.Thread")
FILE = ("a file is changed", "keep what must survive a crash with host.store")
ALWAYS_REFUSED = dict.fromkeys(
    ["socket.connect", "socket.sendto", "socket.sendmsg", "socket.getaddrinfo",
     "socket.gethostbyname", "socket.gethostbyaddr"], NETWORK)
# Libraries do these things while they are imported, to see what the machine has.
REFUSED_IN_NODES = {
    **dict.fromkeys(["socket.__new__", "socket.bind"], NETWORK),
    **dict.fromkeys(["subprocess.Popen", "os.system", "os.fork", "os.forkpty", "os.exec",
                     "os.posix_spawn"], PROCESS),
    **dict.fromkeys(["os.kill", "os.killpg"], signals.SIGNAL_TO_ITSELF),
    **dict.fromkeys(["_thread.start_new_thread", "_thread.start_joinable_thread"], THREAD),
    **dict.fromkeys(["open", "os.remove", "os.rename", "os.mkdir", "os.rmdir", "os.truncate",
                     "os.link", "os.symlink", "fcntl.flock", "fcntl.lockf"], FILE),
    "cpython.PyInterpreterState_New": ("another interpreter is started", "use threads"),
    "sqlite3.connect": ("a real database is opened", "import sim.sql, and give main its Store"),
}
LOOP_SOCKETS = re.compile(r"(sock|connect)_.*|.*_(connection|server|endpoint|reader|writer)|"
                          r"get(addr|name)info|sendfile|start_tls")
refused = dict(ALWAYS_REFUSED)


def audit(event: str, arguments: tuple[Any, ...]) -> None:
    if event in refused:
        if event == "open" and (isinstance(arguments[0], int)
                                or not arguments[2] & (os.O_WRONLY | os.O_RDWR | os.O_CREAT)):
            return
        refuse(*refused[event])


def user_modules() -> list[ModuleType]:
    # multiprocessing keeps the first import of the adapter under a second name.
    files = [(module, vars(module).get("__file__")) for name, module in list(sys.modules.items())
             if isinstance(module, ModuleType) and name != "__mp_main__"]
    return [module for module, file in files if file and owner_of(file) == "user"]


def may_be_lazy(importer: str, *_: object) -> bool:
    """The user's `lazy import` runs at once, so that each start resets that module's globals."""
    return owner_of(getattr(sys.modules.get(importer), "__file__", None) or "<") != "user"


def install() -> None:
    early = [module.__name__ for module in user_modules()
             if module.__name__ not in ("__main__", "sitecustomize", "usercustomize")]
    if early:
        sys.exit(f"sim: import sim before {early[0]}, which has got the real clock and threads")
    readers = {}
    parts: list[Any] = [clock, threads, chance, jitter, signals, shutdown, event_loop, iterators]
    for owner, name, stand_in in [one for part in parts for one in part.stand_ins()]:
        if not hasattr(owner, name):  # it depends on the system
            continue
        if isinstance(owner, ModuleType) and name not in ("get_ident", "_allocate_lock", "Lock"):
            readers[id(getattr(owner, name))] = getattr(owner, name), stand_in
        setattr(owner, name, stand_in)
    # Modules that are loaded already may have said `from time import monotonic`.
    for name, module in list(sys.modules.items()):
        if isinstance(module, ModuleType) and name.split(".")[0] != __package__ and (
                name == "__main__" or not name.startswith("_") and name != "posix"):
            for key, value in list(vars(module).items()):
                if id(value) in readers:
                    setattr(module, key, readers[id(value)][1])
    for name in dir(asyncio.AbstractEventLoop):
        if LOOP_SOCKETS.fullmatch(name):
            setattr(Loop, name, refusal(*NETWORK))
    for name in ("subprocess_exec", "subprocess_shell"):
        setattr(Loop, name, refusal(*PROCESS))
    setattr(Loop, "set_task_factory", refusal("a factory of tasks is set", "do without it"))
    # The names of a pool's threads would count the pools of all starts.
    setattr(concurrent.futures.ThreadPoolExecutor, "_counter", staticmethod(lambda: 0))
    if hasattr(sys, "set_lazy_imports_filter"):
        getattr(sys, "set_lazy_imports_filter")(may_be_lazy)
    import_draws.note_early_draws()
    coverage.install()
    loggers.install()
    preemptions.install()
    sys.addaudithook(audit)


def close_the_world() -> None:
    """Ends the time of imports."""
    sys.dont_write_bytecode = True
    refused.update(REFUSED_IN_NODES)
    setattr(select, "select", refusal(*NETWORK))
    for name in ("pipe", "pipe2", "eventfd"):
        setattr(os, name, refusal("a real pipe is used", "use a queue or an Event"))
    for name in ("process_time", "thread_time", "process_time_ns", "thread_time_ns"):
        setattr(time, name, refusal("the processor's time is read", "use time.monotonic"))


@contextlib.contextmanager
def open_for_imports() -> Iterator[None]:
    for event in REFUSED_IN_NODES:
        del refused[event]
    try:
        yield
    finally:
        refused.update(REFUSED_IN_NODES)
