"""Runs the threads of one node in turn. A step ends when all of them wait."""
import asyncio
import collections
import itertools
import sys
from collections.abc import Callable, Iterable, Sequence
from typing import Any

import greenlet

import wire

from .clock import Clock, whole_ticks
from .places import Failure, Stop, panic, refuse

STRANDS_MAX = 32
TURNS_MAX = 10_000  # in one step
STOPS_MAX = 20


class Alarm:
    """A timer. The state has the ticks that it has left."""

    def __init__(self, seconds: float, handle: Any = None) -> None:
        self.tick = Clock.ticks + whole_ticks(max(seconds, 0), "a wait", may_round_up=True)
        self.handle = handle


def alarms_after(seconds: float | None, handle: Any = None) -> list[Alarm]:
    if seconds is None or seconds == float("inf"):
        return []
    if Clock.jumps and seconds > Clock.tick_s:
        wire.bound("a timer of more than an hour never fires")
        return []
    return [Alarm(seconds, handle)]


def lowest_free(taken: Iterable[int]) -> int:
    """Names are reused, because a counter would give the states no end."""
    return min(set(range(1, len(numbers := set(taken)) + 2)) - numbers)


class Strand:
    """The running part of a thread."""

    def __init__(self, number: int, label: str) -> None:
        self.number, self.label = number, label
        self.green: Any = None
        self.thread: Any = None  # its threading.Thread, once somebody needs one
        self.locals: list[tuple[Any, dict[str, Any]]] = []  # of each threading.local
        self.loop: Any = None  # what asyncio.get_event_loop returns
        self.is_handler = False
        self.is_waiting = False
        self.alarms: Sequence[Alarm] = ()
        self.inputs: Sequence[str] = ()
        self.are_inputs_due = False
        self.handled: BaseException | None = None  # what a bare `raise` would raise


class Scheduler:
    host: wire.Host
    main = greenlet.getcurrent()
    outside = Strand(0, "main")  # imports, the view and the store run here, and cannot wait
    current = outside
    strands: dict[int, Strand] = {}
    ready: collections.deque[tuple[Strand, Any]] = collections.deque()
    ran: list[Any] = []  # the strands and tasks of this step
    turns = 0
    is_viewing = False
    is_dropping = False
    cleanups: list[Callable[[], object]] = []
    stubborn: list[Strand] = []  # they catch every Stop, so they are kept and never run again


def spawn(work: Callable[[], object], label: str) -> Strand:
    if len(Scheduler.strands) == STRANDS_MAX:
        refuse(f"more than {STRANDS_MAX} threads pile up", "let the old ones end")
    strand = Strand(lowest_free(Scheduler.strands), label)

    def live(_: object) -> None:
        try:
            work()
        except Stop:
            pass
        except BaseException as error:
            if not Scheduler.is_dropping:
                panic(error)

    strand.green = greenlet.greenlet(live, Scheduler.main)
    Scheduler.strands[strand.number] = strand
    Scheduler.ready.append((strand, None))
    return strand


def block(alarms: Sequence[Alarm] = (), inputs: Sequence[str] = (), is_due: bool = False) -> Any:
    """Waits. Returns the alarm that fired, the input that came, or what `wake` was given."""
    strand = Scheduler.current
    if strand is Scheduler.outside:
        refuse("code waits outside a node's threads",
               "imports, the view and the store's commands must not wait")
    strand.alarms, strand.inputs, strand.are_inputs_due = alarms, inputs, is_due
    strand.is_waiting, strand.handled = True, sys.exc_info()[1]
    loop = asyncio._get_running_loop()  # Python keeps it for each real thread
    try:
        return Scheduler.main.switch()
    finally:
        asyncio._set_running_loop(loop)


def wake(strand: Strand, value: Any = None) -> None:
    if strand.is_waiting:
        strand.is_waiting, strand.alarms, strand.inputs = False, (), ()
        Scheduler.ready.append((strand, value))


def count_turn() -> None:
    Scheduler.turns += 1
    if Scheduler.turns > TURNS_MAX:
        refuse("threads or tasks wake each other without end", "let them sleep for some time")


def run_ready() -> None:
    while Scheduler.ready and not Failure.answer:
        count_turn()
        first = Scheduler.host.choose(len(Scheduler.ready))
        strand, value = Scheduler.ready[first]
        del Scheduler.ready[first]
        Scheduler.current = strand
        Scheduler.ran.append(strand)
        strand.green.switch(value)
        asyncio._set_running_loop(None)
        Scheduler.current = Scheduler.outside
        if strand.green.dead:
            del Scheduler.strands[strand.number]


def offers(timer: str) -> dict[str, tuple[Strand, Any, bool]]:
    """Returns each input with the strand that it wakes, its value, and whether it is due."""
    found: dict[str, tuple[Strand, Any, bool]] = {}

    def add(word: str, strand: Strand, value: Any, is_due: bool) -> None:
        names = itertools.chain([word], (f"{word}_{k}" for k in itertools.count(2)))
        found[next(name for name in names if name not in found)] = strand, value, is_due

    for _, strand in sorted(Scheduler.strands.items()):
        for alarm in strand.alarms if Clock.jumps else strand.alarms[:1]:
            if Clock.jumps or alarm.tick <= Clock.ticks:
                add(timer, strand, alarm, not Clock.jumps)
        for word in strand.inputs:
            add(word, strand, word, strand.are_inputs_due and not Clock.jumps)
    return found


def drop_all() -> None:
    """Unwinds all threads to free them. The caller discards what their `finally` blocks do."""
    Scheduler.is_dropping = True
    for strand in list(Scheduler.strands.values()):
        Scheduler.current = strand
        for _ in range(STOPS_MAX):
            if strand.green:
                strand.green.throw(Stop)
                asyncio._set_running_loop(None)
        if strand.green:
            Scheduler.stubborn.append(strand)
    Scheduler.current = Scheduler.outside
    for cleanup in Scheduler.cleanups:
        cleanup()
    Scheduler.strands, Scheduler.cleanups, Scheduler.is_dropping = {}, [], False
    Scheduler.ready.clear()


def sleep(seconds: float) -> None:
    if seconds < 0:
        raise ValueError("sleep length must be non-negative")
    block(alarms_after(seconds))


def wait_for(name: str) -> None:
    """Waits until Scrutineer chooses the input of this name, which may be never."""
    block(inputs=[name])


def pick(*names: str) -> str:
    """Returns one of the names, before time goes on. Scrutineer tries each, as an input."""
    name: str = block(inputs=names, is_due=True)
    return name
