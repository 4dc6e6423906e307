"""Runs the threads of one node in turn. A step ends when all of them wait."""
import asyncio
import collections
import itertools
import sys
from collections.abc import Callable, Iterable, Iterator, Sequence
from typing import Any

import greenlet

import wire

from .. import choice
from ..base.failures import Failure, Stop, refuse
from ..base.pins import pinned
from ..base.places import line_of, line_of_function, place_of
from ..choice import Kind
from ..clock.interface import Alarm, LongWait, Time
from .exits import Incarnation, describe_or_panic

SWITCHES_MAX = 10_000  # in one step
STOPS_MAX = 20


def lowest_free(taken: Iterable[int]) -> int:
    """Names are reused, because a counter would give the states no end."""
    return min(set(range(1, len(numbers := set(taken)) + 2)) - numbers)


class Strand:
    """The running part of a thread."""

    def __init__(self, number: int, label: str, is_main: bool = False) -> None:
        self.number, self.label = number, label
        self.work: Callable[[], object] | None = None  # until it begins
        self.green: Any = None
        self.thread: Any = None  # its threading.Thread, once somebody needs one
        self.locals: list[tuple[Any, dict[str, Any]]] = []  # of each threading.local
        self.loop: Any = None  # what asyncio.get_event_loop returns
        self.is_main = is_main  # a signal's handler passes for the main thread too
        self.is_handler = self.is_daemon = self.is_timer = False
        self.is_waiting = False
        self.alarms: Sequence[Alarm] = ()
        self.inputs: Sequence[str] = ()
        self.are_inputs_due = False
        self.handled: BaseException | None = None  # what a bare `raise` would raise
        self.error: BaseException | None = None  # what a signal's handler has raised in it
        self.client = 0  # the number of the thread that waits for its work
        self.must_be_held = False
        self.held: list[Any] = []  # if it could run but is held: what its wait will return
        self.preempted: object = None  # if that is why it is held: what it was about to do
        self.locks = 0  # how many the user's code holds in it, as far as we can tell
        self.withs = 0  # how many of these by a `with`, which follows from its frames

    def place(self) -> str:
        """Says where the thread waits or will begin, including a library's line."""
        return place_of(self.green.gr_frame) or self.line()

    def line(self) -> str:
        """Returns only the user's line, if the place has one."""
        functions = (getattr(self.thread, name, None) for name in ("_target", "function", "run"))
        return line_of(self.green.gr_frame) or max(map(line_of_function, functions))


class Scheduler:
    host: wire.Host
    main = greenlet.getcurrent()
    outside = Strand(0, "main", True)  # imports, the view and the store run here, and cannot wait
    current = outside
    strands: dict[int, Strand] = {}
    ready: collections.deque[tuple[Strand, Any]] = collections.deque()
    ran: list[Any] = []  # the strands and tasks of this step
    created: list[Any] = []  # the strands, tasks and timers of event loops that this step has made
    woken: list[Strand] = []  # whom the running strand has started or woken in this turn
    served: Strand | None = None  # the client to which it has handed its work back in this turn
    has_held = False  # whether any strand has ever been held; most programs need not look for one
    main_strand: Strand | None = None  # while it lives
    interrupted: Strand | None = None  # it stands still while a signal's handler runs
    overtakers = 0  # the messages, replies and timers since no strand was held
    has_resumed = False  # whether a preempted strand has gone on in this step
    is_draining = False  # whether the held strands are finishing their work, with no further delay
    takes_messages = False
    preempts_start = False  # the setting, once the node is made
    has_open_call: Callable[[], bool]
    before_slice: Callable[[], None]
    after_slice: Callable[[Strand], None]
    switches = 0
    abandons = False  # whether this step has dropped a message that real code would handle
    is_viewing = False
    is_dropping = False
    cleanups: list[Callable[[], object]] = []
    unstoppable: list[Strand] = []  # they catch every Stop, so they are kept and never run again


def spawn(work: Callable[[], object], label: str) -> Strand:
    most = Time.clock.threads_max
    if len(Scheduler.strands) == most:
        refuse(f"more than {most} threads pile up", "let the old ones end")
    strand = Strand(lowest_free(Scheduler.strands), label)
    strand.work, strand.green = work, greenlet.greenlet(run_strand, Scheduler.main)
    Scheduler.strands[strand.number] = strand
    Scheduler.ready.append((strand, None))
    Scheduler.created.append(strand)
    Scheduler.woken.append(strand)
    return strand


def run_strand(_: object) -> None:
    strand = Scheduler.current
    work, strand.work = strand.work, None
    assert work
    try:
        try:
            work()
        except Stop:
            raise
        except BaseException as error:
            if not Scheduler.is_dropping:
                describe_or_panic(error)
        if strand.thread and not Scheduler.is_dropping and not strand.is_main:
            strand.thread._wake_joiners()
    except Stop:
        pass


def block(alarms: Sequence[Alarm] = (), inputs: Sequence[str] = (), is_due: bool = False,
          is_held: bool = False) -> Any:
    """Waits. Returns the alarm that fired, the input that came, or what `wake` was given."""
    strand = Scheduler.current
    if strand is Scheduler.outside:
        refuse("code waits outside a node's threads",
               "imports, the view and the store's commands must not wait")
    strand.alarms, strand.inputs, strand.are_inputs_due = alarms, inputs, is_due
    strand.is_waiting, strand.handled = not is_held, sys.exc_info()[1]
    if is_held:
        strand.held, Scheduler.has_held = [None], True
    loop = asyncio._get_running_loop()  # Python keeps it for each real thread
    try:
        value = Scheduler.main.switch()
    finally:
        asyncio._set_running_loop(loop)
    if strand.error:
        error, strand.error = strand.error, None
        raise error
    return value


def wake(strand: Strand, value: Any = None) -> None:
    if strand.is_waiting:
        strand.is_waiting, strand.alarms, strand.inputs = False, (), ()
        Scheduler.ready.append((strand, value))
        if strand is not Scheduler.served:
            Scheduler.woken.append(strand)


def resume(strand: Strand) -> None:
    if strand.held:
        Scheduler.ready.append((strand, strand.held.pop()))
        Scheduler.has_resumed |= bool(strand.preempted)
        strand.preempted, strand.alarms = None, ()


def running_loop() -> Any:
    loops = (one.loop for one in Scheduler.strands.values() if one.loop)
    return next((one for one in loops if one.is_running()), None)


def races() -> bool:
    """Says whether the node has two threads, or a message may start a second one."""
    return len(Scheduler.strands) > 1 or Scheduler.takes_messages and not running_loop()


def is_preempted(kind: Kind, place: str = "") -> bool:
    # A signal's handler that has no main thread to interrupt would get no input.
    if Scheduler.is_draining or Scheduler.is_dropping or not choice.is_tried(kind) or (
            Scheduler.interrupted not in (None, Scheduler.main_strand)):
        return False
    if choice.Step.is_start and (Scheduler.preempts_start or not Scheduler.ready):
        return bool(Scheduler.ready)
    # Scrutineer lists a node's states whatever its budget, so nested preemptions multiply them.
    if Scheduler.overtakers >= Scheduler.host.settings["preempt_depth"]:
        kind, place = Kind.LONG_DELAY, Scheduler.ready[0][0].line() if Scheduler.ready else ""
    return choice.choose(kind, 2, place) == 1


def hold_ready() -> None:
    Scheduler.has_held = True
    while Scheduler.ready:
        strand, value = Scheduler.ready.popleft()
        strand.held, strand.preempted, strand.must_be_held = [value], True, False


@pinned("preempt:220")
def preempt(pending: object = True, alarms: Sequence[Alarm] = ()) -> None:
    """Holds the running strand and all that are ready, which ends the step."""
    hold_ready()
    Scheduler.current.preempted = pending
    block(alarms, is_held=True)


@pinned("give_way:227")
def give_way() -> None:
    """Lets the ready strands run first, within this step."""
    if Scheduler.ready and not Scheduler.interrupted:
        Scheduler.ready.append((Scheduler.current, None))
        block()
        Scheduler.current.is_waiting = False


def count_switch() -> None:
    Scheduler.switches += 1
    if Scheduler.switches > SWITCHES_MAX:
        refuse("threads or tasks wake each other without end", "let them sleep for some time")


def run_ready() -> None:
    is_named = choice.Step.is_start and not wire.WireStep.is_replay
    while Scheduler.ready and not Failure.answer and not Incarnation.exit:
        count_switch()
        place = Scheduler.ready[-1][0].line() if is_named else ""
        # The first strand of a step needs no delay, since its event may come later.
        if Scheduler.ran and races() and not all(one.must_be_held for one, _ in Scheduler.ready):
            if is_preempted(Kind.LATE_THREAD, place):
                return hold_ready()
        first = choice.choose(Kind.NEXT_THREAD, len(Scheduler.ready), place)
        strand, value = Scheduler.ready[first]
        del Scheduler.ready[first]
        if first:
            choice.explain(f"thread {strand.label} overtakes thread {Scheduler.ready[0][0].label}")
        if strand.must_be_held or strand is Scheduler.interrupted is Scheduler.main_strand:
            strand.held, strand.must_be_held, Scheduler.has_held = [value], False, True
            continue
        Scheduler.current, Scheduler.woken, Scheduler.served = strand, [], None
        Scheduler.ran.append(strand)
        Scheduler.before_slice()
        strand.green.switch(value)
        Scheduler.after_slice(strand)
        asyncio._set_running_loop(None)
        Scheduler.current = Scheduler.outside
        if strand.green.dead:
            del Scheduler.strands[strand.number]
            if strand is Scheduler.main_strand:
                Scheduler.main_strand = None
            elif strand.is_main:
                Scheduler.interrupted = None


def offers(timer: str) -> dict[str, tuple[Strand, Any, bool]]:
    """Returns each input with the strand that it wakes, its value, and whether it is due."""
    found: dict[str, tuple[Strand, Any, bool]] = {}

    def add(word: str, strand: Strand, value: Any, is_urgent: bool) -> None:
        names = itertools.chain([word], (f"{word}_{k}" for k in itertools.count(2)))
        found[next(name for name in names if name not in found)] = strand, value, is_urgent

    for _, strand in sorted(Scheduler.strands.items()):
        for alarm in choice.explore(Kind.TIMER, Time.clock.ready_alarms(strand.alarms)):
            add(timer, strand, alarm, True)
        if strand is not Scheduler.interrupted:
            for _ in choice.explore(Kind.HELD_THREAD, strand.held):
                add("resume" if strand.preempted else "worker", strand, None, True)
        for word in choice.explore(Kind.PICK, strand.inputs):
            add(word, strand, word, strand.are_inputs_due)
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
            Scheduler.unstoppable.append(strand)
    Scheduler.current = Scheduler.outside
    for cleanup in Scheduler.cleanups:
        cleanup()
    Scheduler.strands, Scheduler.cleanups, Scheduler.is_dropping = {}, [], False
    Scheduler.main_strand = Scheduler.interrupted = Scheduler.served = None
    Scheduler.ready.clear()
    Scheduler.takes_messages = Scheduler.preempts_start = Scheduler.is_draining = False
    LongWait.in_loops = []


@pinned("wait_for:219")
def wait_for(name: str) -> None:
    """Waits until Scrutineer chooses the input of this name, which may be never."""
    block(inputs=[name])


@pinned("pick:224")
def pick(*names: str) -> str:
    """Returns one of the names, before time goes on. Scrutineer tries each, as an input."""
    name: str = block(inputs=names, is_due=True)
    return name


def running_alarms() -> Iterator[tuple[Alarm, Strand]]:
    return ((alarm, strand) for strand in Scheduler.strands.values() for alarm in strand.alarms)
