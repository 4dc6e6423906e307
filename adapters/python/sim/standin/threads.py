"""Replaces `threading` and `time.sleep`.

Only Lock, Thread, Timer and local are new. Python builds RLock, Condition, Event, Semaphore,
Barrier and the queues from these, so the code under test gets the real ones.
"""
import _thread
import contextvars
import queue
import sys
import threading
import time
import weakref
from collections.abc import Callable, Collection, Iterable, Mapping, MutableSequence
from typing import Any

from .. import choice
from ..base.failures import refuse
from ..base.patching import Patch
from ..base.places import here, importer, owner_of, package_of
from ..base.remarks import rely_on
from ..base.unsupported import refusal, stands_in_for
from ..clock.interface import alarms_after
from ..sched.exits import Incarnation
from ..sched.scheduler import Scheduler, Strand, block, spawn, wake
from ..sched.workers import hand_back, hand_over
from . import jitter

ADVICE = "do without it, or replace the function that uses it"


def sleep(seconds: float) -> None:
    seconds = jitter.waited(seconds)
    if seconds < 0:
        raise ValueError("sleep length must be non-negative")
    block(alarms_after(seconds))


def wait_in(waiters: list[Strand], timeout: float | None) -> bool:
    """Waits until somebody takes this strand off the list. Returns False after the timeout."""
    waiters.append(Scheduler.current)
    hand_over()
    try:
        block(alarms_after(timeout))
    finally:
        if is_left := Scheduler.current in waiters:
            waiters.remove(Scheduler.current)
    return not is_left


def choose_waiter(waiters: MutableSequence[Any]) -> None:
    """Puts the waiter that is served next at the front."""
    if not Scheduler.is_dropping and (at := choice.choose(choice.Kind.WAITER, len(waiters))):
        choice.explain(f"waiter {at + 1} of {len(waiters)} is served first{here()}")
        waiters.insert(0, waiters[at])
        del waiters[at + 1]


@stands_in_for(_thread.LockType, ADVICE)
class Lock:
    def __init__(self) -> None:
        self.is_held = False
        self.waiters: list[Strand] = []
        EarlyThreads.note_lock(self)

    def acquire(self, blocking: bool = True, timeout: float = -1) -> bool:
        if Scheduler.is_viewing:  # The view cannot wait, so it ignores locks.
            return True
        if self.is_held and blocking:
            timeout = jitter.waited(timeout)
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
            hand_back(self.waiters[0])
        if self.waiters:
            choose_waiter(self.waiters)
            wake(self.waiters.pop(0))
        else:
            self.is_held = False

    def locked(self) -> bool:
        return self.is_held

    acquire_lock, release_lock, locked_lock = acquire, release, locked

    def __enter__(self) -> bool:
        return self.acquire()

    def __exit__(self, *_: object) -> None:
        self.release()

    def _at_fork_reinit(self) -> None:
        """Python's library registers this method; no node forks."""


PythonRLock: Any = getattr(threading, "_PyRLock")


@stands_in_for(type(threading.RLock()), ADVICE)
class RLock(PythonRLock):  # type: ignore[misc]  # the stubs lack this private class
    def __init__(self) -> None:
        super().__init__()
        EarlyThreads.note_lock(self)

    def acquire(self, blocking: bool = True, timeout: float = -1) -> bool:
        return Scheduler.is_viewing or bool(super().acquire(blocking, timeout))

    def release(self) -> None:
        if not Scheduler.is_viewing:
            super().release()

    __enter__ = acquire


@stands_in_for(threading.Thread, ADVICE)
class Thread:
    name: str
    daemon: bool
    ident: int | None

    def __init__(self, group: None = None, target: Callable[..., object] | None = None,
                 name: str | None = None, args: Iterable[Any] = (),
                 kwargs: Mapping[str, Any] | None = None, *, daemon: bool | None = None,
                 context: contextvars.Context | None = None) -> None:
        if context is not None:
            self._given_context = context
        self._target, self._args, self._kwargs = target, args, kwargs or {}
        self.name = name or str(getattr(target, "__name__", type(self).__name__))
        creator = Scheduler.current.thread
        self.daemon = bool(creator and creator.daemon if daemon is None else daemon)
        self.ident = None
        self._is_alive = False
        self._joiners: list[Strand] = []

    def __hash__(self) -> int:
        return 0  # With addresses, a set's order would differ between processes.

    def start(self) -> None:
        if self.ident is not None:
            raise RuntimeError("threads can only be started once")
        if Scheduler.current is Scheduler.outside:
            return EarlyThreads.add(self)
        strand = spawn(self._live, self.name)
        strand.thread, self.ident, self._is_alive = self, strand.number, True
        strand.is_daemon, strand.is_timer = self.daemon, isinstance(self, Timer)
        if sys.version_info >= (3, 14):
            inherited = contextvars.copy_context() if sys.flags.thread_inherit_context else None
            strand.green.gr_context = vars(self).get("_given_context", inherited)

    def _live(self) -> None:
        try:
            self.run()
        except SystemExit:
            pass  # SystemExit ends only this thread.
        if Scheduler.main_strand and not (self.daemon or self._joiners or Scheduler.current.is_timer
                                          or is_pooled(Scheduler.current)):
            Incarnation.has_loose_thread = Incarnation.may_return

    def _wake_joiners(self) -> None:
        if self._joiners:
            hand_back(self._joiners[0])
        self._is_alive = False
        while self._joiners:
            wake(self._joiners.pop(0))

    def run(self) -> None:
        if self._target:
            self._target(*self._args, **self._kwargs)

    def join(self, timeout: float | None = None) -> None:
        if self.ident is None:
            raise RuntimeError("cannot join thread before it is started")
        if self is current_thread():
            raise RuntimeError("cannot join current thread")
        if isinstance(self, MainThread):
            refuse("a thread joins the main thread", "wait for an Event that the main thread sets")
        timeout = jitter.waited(timeout)
        if self._is_alive:
            wait_in(self._joiners, timeout)

    def is_alive(self) -> bool:
        return self._is_alive

    @property
    def native_id(self) -> int | None:
        return self.ident

    def isDaemon(self) -> bool:
        return self.daemon

    def setDaemon(self, daemonic: bool) -> None:
        self.daemon = daemonic

    def getName(self) -> str:
        return self.name

    def setName(self, name: str) -> None:
        self.name = name


class MainThread(Thread):
    """The main thread counts as alive until the process ends, even if `run` has returned."""

    def __init__(self) -> None:
        super().__init__(name="MainThread", daemon=False)
        self.ident = 1

    def __deepcopy__(self, _: object) -> "MainThread":
        return self

    def is_alive(self) -> bool:
        return not Incarnation.is_ending


MAIN_THREAD = MainThread()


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
        if name == "__dict__" and Scheduler.current is not Scheduler.outside:
            return values_of(self)
        if name == "_arguments" or name.startswith("__"):
            return object.__getattribute__(self, name)
        values = values_of(self)
        return values[name] if name in values else object.__getattribute__(self, name)

    def __setattr__(self, name: str, value: Any) -> None:
        values_of(self)
        if hasattr(getattr(type(self), name, None), "__set__"):  # A subclass has a property.
            return object.__setattr__(self, name, value)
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


def is_pooled(strand: Strand) -> bool:
    target = getattr(strand.thread, "_target", None)
    return getattr(target, "__module__", "") == "concurrent.futures.thread"


def pool_of(strand: Strand) -> Any:
    return strand.thread._args[0]() if is_pooled(strand) else None


def thread_of(strand: Strand) -> Thread:
    if strand.is_main:
        return MAIN_THREAD
    if strand.thread is None:
        strand.thread = Thread(name=strand.label, daemon=False)
        strand.thread.ident, strand.thread._is_alive = strand.number, True
    thread: Thread = strand.thread
    return thread


def current_thread() -> Thread:
    return thread_of(Scheduler.current)


def all_threads() -> list[Thread]:
    return [MAIN_THREAD, *(thread_of(one) for _, one in sorted(Scheduler.strands.items())
                           if not one.is_main)]


def get_ident() -> int:
    strand = Scheduler.current
    if strand.is_main and strand.number:  # A signal handler has the main thread's id.
        return (Scheduler.main_strand or strand).number
    return strand.number


class EarlyThreads:
    """Holds the threads that an import starts until the node begins; see server/imports.py."""

    waiting: list[Thread] | None = []  # This is None while no import runs.
    libraries: dict[Thread, str] = {}  # The imports of these packages have started these threads.
    locks: weakref.WeakSet[Any] = weakref.WeakSet()

    @classmethod
    def note_lock(cls, lock: object) -> None:
        """Notes an import's lock for resetting, since a node may end while it holds the lock."""
        if cls.waiting is not None:
            cls.locks.add(lock)

    @classmethod
    def add(cls, thread: Thread) -> None:
        if cls.waiting is None:
            refuse("a thread starts outside a node", "the view and the store must not start one")
        if (frame := importer()) and owner_of(frame.f_code.co_filename) == "library":
            cls.libraries[thread] = package_of(frame)
        cls.waiting.append(thread)
        thread.ident, thread._is_alive = len(cls.waiting) + 1, True

    @classmethod
    def take(cls, repeated: Collection[str]) -> list[Thread]:
        """Drops the threads of each library that is imported only once, and so is never reset."""
        threads, cls.waiting = cls.waiting or [], None
        while cls.libraries:
            thread, package = cls.libraries.popitem()
            if package not in repeated and thread in threads:
                threads.remove(thread)
                rely_on(f"the thread that the import of {package} starts need not run")
        return threads

    @staticmethod
    def start(threads: list[Thread]) -> None:
        """The main thread calls this. A subclass's own `start` has run already."""
        for thread in threads:
            thread.ident = None
            Thread.start(thread)


def stand_ins() -> list[Patch]:
    hooks = refusal("threads are traced", ADVICE)
    names = {"Lock": Lock, "_allocate_lock": Lock, "RLock": RLock, "Thread": Thread, "Timer": Timer,
             "local": Local, "current_thread": current_thread,
             "main_thread": lambda: MAIN_THREAD, "enumerate": all_threads,
             "active_count": lambda: len(all_threads()), "get_ident": get_ident,
             "get_native_id": get_ident, "settrace": hooks, "setprofile": hooks,
             # The real function would not recognise our main thread, and would wait for it.
             "_shutdown": lambda: None}
    return [*((threading, name, one) for name, one in names.items()), (time, "sleep", sleep),
            (_thread, "interrupt_main", refusal("a thread interrupts the main thread",
                                                "set an Event for which the main thread waits")),
            (queue, "SimpleQueue", getattr(queue, "_PySimpleQueue"))]
