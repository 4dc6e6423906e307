"""Runs a node's threads one at a time. A step ends when all of them wait.

Each thread is a Strand, which is running, ready, waiting or held. A held strand could run, but the
scheduler delays it until the search picks its input. A time slice lasts from a switch to a strand
until that strand waits or ends.
"""
import abc
import asyncio
import collections
import contextlib
import contextvars
import sys
from collections.abc import Callable, Iterable, Iterator, Sequence
from types import FrameType
from typing import Any

import greenlet

import wire

from .. import choice
from ..base.code_keys import name_of
from ..base.failures import Failure, Stop, refuse
from ..base.places import line_of, line_of_function, outward, place_of, stack_of_coroutine
from ..choice import Kind
from ..clock.interface import Alarm, LongWait, Time
from .exits import Incarnation, describe_or_panic

SWITCHES_MAX = 10_000  # A step with more switches than this is refused as endless.
STOPS_MAX = 20
# A task has this in place of `Strand.works_for`, and passes it on with its context.
WORKS_FOR = contextvars.ContextVar("(works for)", default=0)


def lowest_free(taken: Iterable[int]) -> int:
    """Numbers are reused, because a counter would make the states infinite."""
    number, numbers = 1, set(taken)
    while number in numbers:
        number += 1
    return number


class Strand:
    """The scheduler's record of a thread."""

    ordinal = 0  # A simulation tells the threads of one function apart by this.

    def __init__(self, number: int, label: str, is_main: bool = False) -> None:
        self.number, self.label = number, label
        self.work: Callable[[], object] | None = None  # This becomes None when the thread begins.
        self.green: Any = None
        self.thread: Any = None  # The threading.Thread may be created on demand.
        # Each threading.local has its values here.
        self.locals: list[tuple[Any, dict[str, Any]]] = []
        self.loop: Any = None  # The thread gets this loop from asyncio.get_event_loop.
        self.is_main = is_main  # A signal handler also counts as the main thread.
        self.is_handler = self.is_daemon = self.is_timer = False
        self.is_waiting = False
        self.alarms: Sequence[Alarm] = ()
        self.inputs: Sequence[str] = ()
        self.are_inputs_due = False
        self.handled: BaseException | None = None  # A bare `raise` would raise this exception.
        self.error: BaseException | None = None  # A signal handler has raised this in the thread.
        self.client = 0  # The thread of this number waits for this one's work.
        self.works_for = 0  # The operation of this client has led to the thread.
        self.must_be_held = False
        self.held: list[Any] = []  # While the strand is held, this has the result of its wait.
        self.preempted: object = None  # A preempted strand keeps its pending operation here.
        self.locks = 0  # The user's code holds this many locks, as far as we can tell.
        self.withs = 0  # It has taken this many of the locks in `with` statements.

    def place(self) -> str:
        """Says where the thread waits or will begin, including a library's line."""
        return place_of(self.green.gr_frame) or self.line()

    def line(self) -> str:
        """Returns only the user's line, if the place has one."""
        functions = (getattr(self.thread, name, None) for name in ("_target", "function", "run"))
        return line_of(self.green.gr_frame) or max(map(line_of_function, functions))

    def function_name(self) -> str:
        """Names what the thread runs. The label that the user gives it may contain a term."""
        function = getattr(self.thread, "function" if self.is_timer else "_target", None)
        if function is not None:
            return name_of(function)
        # Even a line of logging may create a plain Thread on demand, so that must change nothing.
        return "Thread" if self.thread is None else type(self.thread).__qualname__


class Policy(abc.ABC):
    """Decides which thread runs next, and where a thread is preempted."""

    limits_delays: bool  # Only a few events may pass a held thread.

    @abc.abstractmethod
    def is_idle(self) -> bool:
        """Says whether this step neither takes a preemption nor counts the possible ones."""

    @abc.abstractmethod
    def is_preempted(self, kind: Kind, place: str) -> bool:
        """Says whether the running thread should stop here."""

    @abc.abstractmethod
    def note_preemption(self, strand: Strand) -> None:
        """Is called when a thread does stop."""

    @abc.abstractmethod
    def take_next(self) -> tuple[Strand, Any] | None:
        """Removes at least one entry of `Scheduler.ready`. Returns it, unless it is held."""


class SchedulerGlobals:
    host: wire.Host
    policy: Policy
    main = greenlet.getcurrent()
    # Imports, the view and the store run in this strand, which cannot wait.
    outside = Strand(0, "main", True)
    current = outside
    strands: dict[int, Strand] = {}
    ready: collections.deque[tuple[Strand, Any]] = collections.deque()
    on_timer: Callable[[Strand, Alarm], None] | None = None  # A trace names each timer that fires.
    ran: list[Any] = []  # These strands and tasks have run in this step.
    created: list[Any] = []  # This step has created these strands, tasks and asyncio timers.
    replies: list[wire.Json] = []  # This step has given these replies to clients.
    woken: list[Strand] = []  # The current time slice has started or woken these strands.
    # The running worker has just finished its work for this strand; see workers.py.
    served: Strand | None = None
    has_held = False  # Until a strand is first held, nobody needs to look for one.
    main_strand: Strand | None = None  # This becomes None when the main thread ends.
    interrupted: Strand | None = None  # This strand pauses while a signal handler runs.
    overtakers = 0  # This many messages, replies and timers have passed the held strands.
    has_resumed = False  # A preempted strand has resumed in this step.
    is_draining = False  # The held strands are finishing, and must not be delayed again.
    takes_messages = False
    takes_clients_in_threads = False  # An operation gets a thread even beside an event loop.
    preempts_start = False  # The setting preempt_start applies once the node is constructed.
    has_open_call: Callable[[], bool]
    before_slice: Callable[[], None]
    after_slice: Callable[[Strand], None]
    switches = 0
    is_viewing = False
    is_dropping = False
    cleanups: list[Callable[[], object]] = []
    unstoppable: list[Strand] = []  # These strands catch every Stop, so we keep them suspended.


# This is an object, because CPython drops its caches for a class at each write to that class.
Scheduler = SchedulerGlobals()


def current_client() -> int:
    """Returns the number of the client for which the running code works, or 0."""
    return WORKS_FOR.get() or Scheduler.current.works_for


@contextlib.contextmanager
def working_for(client: int) -> Iterator[None]:
    """Lets the threads and tasks that the runtime starts meanwhile work for the client."""
    before = WORKS_FOR.set(client) if client else None
    try:
        yield
    finally:
        if before:
            WORKS_FOR.reset(before)


def spawn(work: Callable[[], object], label: str) -> Strand:
    most = Time.clock.threads_max
    if len(Scheduler.strands) == most:
        refuse(f"more than {most} threads pile up", "let the old ones end",
               search_only=most == Time.search_clock.threads_max)
    strand = Strand(lowest_free(Scheduler.strands), label)
    strand.work, strand.green = work, greenlet.greenlet(run_strand, Scheduler.main)
    Scheduler.strands[strand.number], strand.works_for = strand, current_client()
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
               "imports, the view and the store's commands must not wait; "
               "import such a module inside the adapter's start")
    strand.alarms, strand.inputs, strand.are_inputs_due = alarms, inputs, is_due
    strand.is_waiting, strand.handled = not is_held, sys.exc_info()[1]
    if is_held:
        strand.held, Scheduler.has_held = [None], True
    loop = asyncio._get_running_loop()  # All greenlets share this value, so we restore it.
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


def end_wait(strand: Strand, value: Any) -> None:
    """Gives a strand one of its alarms or inputs."""
    if Scheduler.on_timer and isinstance(value, Alarm):
        Scheduler.on_timer(strand, value)
    if strand.preempted:  # Only an event loop keeps its timers while it is preempted.
        value.handle._loop.fire(value)
    wake(strand, value)


def resume(strand: Strand) -> None:
    if strand.held:
        Scheduler.ready.append((strand, strand.held.pop()))
        Scheduler.has_resumed |= bool(strand.preempted)
        strand.preempted, strand.alarms = None, ()


def running_loop() -> Any:
    loops = (one.loop for one in Scheduler.strands.values() if one.loop)
    return next((one for one in loops if one.is_running()), None)


def all_frames() -> Iterator[FrameType]:
    """Yields the frames of all threads and tasks of the node."""
    yield from outward(sys._getframe())
    for strand in Scheduler.strands.values():
        yield from outward(getattr(strand.green, "gr_frame", None))
        for task in getattr(strand.loop, "tasks", ()):
            yield from stack_of_coroutine(task.get_coro())


def races() -> bool:
    """Says whether the node has two threads, or a message or a client may start a second one."""
    return (len(Scheduler.strands) > 1 or Scheduler.takes_clients_in_threads
            or Scheduler.takes_messages and not running_loop())


def may_hold(kind: Kind) -> bool:
    # Without a main thread to interrupt, a held signal handler would get no input to resume it.
    return not (Scheduler.is_draining or Scheduler.is_dropping) and choice.is_tried(kind) and (
        Scheduler.interrupted in (None, Scheduler.main_strand))


def is_preempted(kind: Kind) -> bool:
    return Scheduler.policy.is_preempted(kind, "")


def hold(strand: Strand, value: Any) -> None:
    """Preempts a strand that was ready."""
    strand.held, strand.preempted, strand.must_be_held = [value], True, False
    Scheduler.has_held = True


def preempt(pending: object = True, alarms: Sequence[Alarm] = ()) -> None:
    """Holds the running strand until a later step resumes it."""
    Scheduler.policy.note_preemption(Scheduler.current)
    Scheduler.current.preempted = pending
    block(alarms, is_held=True)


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


def take_ready(place: str) -> tuple[Strand, Any]:
    if len(Scheduler.ready) == 1:
        return Scheduler.ready.pop()
    first = choice.choose(Kind.NEXT_THREAD, len(Scheduler.ready), place)
    strand, value = Scheduler.ready[first]
    del Scheduler.ready[first]
    if first:
        choice.explain(f"thread {strand.label} overtakes thread {Scheduler.ready[0][0].label}")
    return strand, value


def run_ready() -> None:
    while Scheduler.ready and not Failure.answer and not Incarnation.exit:
        count_switch()
        if not (taken := Scheduler.policy.take_next()):
            continue
        strand, value = taken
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
    """Maps each input to its strand, the result of that strand's wait, and whether it is urgent."""
    found: dict[str, tuple[Strand, Any, bool]] = {}

    def add(word: str, strand: Strand, value: Any, is_urgent: bool) -> None:
        name, count = word, 1
        while name in found:
            count += 1
            name = f"{word}_{count}"
        found[name] = strand, value, is_urgent

    for _, strand in sorted(Scheduler.strands.items()):
        for alarm in choice.explore(Kind.TIMER, Time.clock.ready_alarms(strand.alarms)):
            add(alarm.input or timer, strand, alarm, True)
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
    Scheduler.takes_clients_in_threads, LongWait.in_loops = False, []


def wait_for(name: str) -> None:
    """Waits until Scrutineer chooses the input of this name, which may be never."""
    block(inputs=[name])


def pick(*names: str) -> str:
    """Returns one of the names, before time goes on. Scrutineer tries each, as an input."""
    name: str = block(inputs=names, is_due=True)
    return name


def running_alarms() -> Iterator[tuple[Alarm, Strand]]:
    return ((alarm, strand) for strand in Scheduler.strands.values() for alarm in strand.alarms)
