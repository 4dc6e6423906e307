"""The stand-ins for `threading`.

Only Lock, Thread, Timer and local are new. Python builds RLock, Condition, Event, Semaphore,
Barrier and the queues from these, so the code under test gets the real ones.
"""
import queue
import threading
import time
from collections.abc import Callable, Iterable, Mapping
from typing import Any

from .places import refuse
from .scheduler import Scheduler, Strand, alarms_after, block, sleep, spawn, wake


def wait_in(waiters: list[Strand], timeout: float | None) -> bool:
    """Waits until somebody takes this strand off the list. Returns False after the timeout."""
    waiters.append(Scheduler.current)
    block(alarms_after(timeout))
    if Scheduler.current not in waiters:
        return True
    waiters.remove(Scheduler.current)
    return False


class Lock:
    def __init__(self) -> None:
        self.is_held = False
        self.waiters: list[Strand] = []

    def acquire(self, blocking: bool = True, timeout: float = -1) -> bool:
        if Scheduler.is_viewing:  # the view passes all locks
            return True
        if not self.is_held:
            self.is_held = True
            return True
        if not blocking or timeout == 0:
            return False
        return wait_in(self.waiters, None if timeout < 0 else timeout)

    def release(self) -> None:
        if Scheduler.is_viewing:
            return
        if not self.is_held:
            raise RuntimeError("release unlocked lock")
        if self.waiters:
            wake(self.waiters.pop(0))
        else:
            self.is_held = False

    def locked(self) -> bool:
        return self.is_held

    def __enter__(self) -> bool:
        return self.acquire()

    def __exit__(self, *_: object) -> None:
        self.release()

    def _at_fork_reinit(self) -> None:
        """Python's library registers this method; no node forks."""


PythonRLock: Any = getattr(threading, "_PyRLock")


class RLock(PythonRLock):  # type: ignore[misc]  # the stubs lack this private class
    def acquire(self, blocking: bool = True, timeout: float = -1) -> bool:
        return Scheduler.is_viewing or bool(super().acquire(blocking, timeout))

    def release(self) -> None:
        if not Scheduler.is_viewing:
            super().release()

    __enter__ = acquire


class Thread:
    def __init__(self, group: None = None, target: Callable[..., object] | None = None,
                 name: str | None = None, args: Iterable[Any] = (),
                 kwargs: Mapping[str, Any] | None = None, *, daemon: bool | None = None) -> None:
        self._target, self._args, self._kwargs = target, args, kwargs or {}
        self.name = name or str(getattr(target, "__name__", type(self).__name__))
        self.daemon = bool(daemon)
        self.ident: int | None = None
        self._is_alive = False
        self._joiners: list[Strand] = []

    def __hash__(self) -> int:
        return 0  # an address would give a set of threads another order in each process

    def start(self) -> None:
        if self.ident is not None:
            raise RuntimeError("threads can only be started once")
        if Scheduler.current is Scheduler.outside:
            refuse("a thread starts outside a node", "start it in the adapter's start or run")
        strand = spawn(self._live, self.name)
        strand.thread, self.ident, self._is_alive = self, strand.number, True

    def _live(self) -> None:
        try:
            self.run()
        except SystemExit:
            pass  # it ends only this thread
        self._is_alive = False
        while self._joiners:
            wake(self._joiners.pop(0))

    def run(self) -> None:
        if self._target:
            self._target(*self._args, **self._kwargs)

    def join(self, timeout: float | None = None) -> None:
        if self.ident is None:
            raise RuntimeError("cannot join thread before it is started")
        if self is Scheduler.current.thread:
            raise RuntimeError("cannot join current thread")
        if self._is_alive:
            wait_in(self._joiners, timeout)

    def is_alive(self) -> bool:
        return self._is_alive

    def setDaemon(self, daemon: bool) -> None:
        self.daemon = daemon


class Timer(Thread):
    def __init__(self, interval: float, function: Callable[..., object],
                 args: Iterable[Any] | None = None,
                 kwargs: Mapping[str, Any] | None = None) -> None:
        super().__init__(name=getattr(function, "__name__", None))
        self.interval, self.function = interval, function
        self.args, self.kwargs = args or (), kwargs or {}
        self.finished = threading.Event()

    def cancel(self) -> None:
        self.finished.set()

    def run(self) -> None:
        if not self.finished.wait(self.interval):
            self.function(*self.args, **self.kwargs)
        self.finished.set()


class Local:
    """Keeps its attributes in the current strand, so that they end with it."""

    __slots__ = ("_arguments", "__dict__", "__weakref__")

    def __new__(cls, *args: Any, **kwargs: Any) -> "Local":
        self = super().__new__(cls)
        object.__setattr__(self, "_arguments", (args, kwargs))
        Scheduler.current.locals.append((self, {}))
        return self

    def __deepcopy__(self, _: object) -> "Local":
        return self

    def __getattribute__(self, name: str) -> Any:
        if name == "_arguments" or name.startswith("__"):
            return object.__getattribute__(self, name)
        values = values_of(self)
        return values[name] if name in values else object.__getattribute__(self, name)

    def __setattr__(self, name: str, value: Any) -> None:
        values_of(self)[name] = value

    def __delattr__(self, name: str) -> None:
        if name not in values_of(self):
            raise AttributeError(name)
        del values_of(self)[name]


def values_of(local: Local) -> dict[str, Any]:
    for owner, values in Scheduler.current.locals:
        if owner is local:
            return values
    Scheduler.current.locals.append((local, {}))
    if type(local).__init__ is not object.__init__:
        args, kwargs = local._arguments
        type(local).__init__(local, *args, **kwargs)
    return values_of(local)


def current_thread() -> Thread:
    strand = Scheduler.current
    if strand.thread is None:
        strand.thread = Thread(name=strand.label)
        strand.thread.ident, strand.thread._is_alive = strand.number, True
    thread: Thread = strand.thread
    return thread


def stand_ins() -> list[tuple[Any, str, Any]]:
    names = {"Lock": Lock, "_allocate_lock": Lock, "RLock": RLock, "Thread": Thread, "Timer": Timer,
             "local": Local, "current_thread": current_thread,
             "get_ident": lambda: Scheduler.current.number,
             "_shutdown": lambda: None}  # it would not know the main thread, and wait for it
    return [*((threading, name, one) for name, one in names.items()), (time, "sleep", sleep),
            (queue, "SimpleQueue", getattr(queue, "_PySimpleQueue"))]
