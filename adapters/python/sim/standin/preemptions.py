"""Lets a thread be preempted before and after each synchronising operation.

An operation is a call from the user's code to a lock, a queue, an event, a thread or a future. What
Python's library does inside it is atomic, unless it waits. In a search, a preemption holds the
running thread and all that are ready, so the step ends. Each then has its own input `resume`, in
which the next preemption may come. Thus one choice in a step reaches each order of operations.
"""
import concurrent.futures
import contextlib
import functools
import itertools
import queue
import sys
import threading
from collections.abc import Callable
from types import FrameType
from typing import Any

from wire import WireStep

from .. import choice
from ..base import patching
from ..base.places import here, is_in_service, outward, owner_of
from ..choice import Kind
from ..instrument import coverage
from ..instrument.outline import EDGE, OTHER, SLEEP
from ..sched import scheduler
from ..sched.ballots import Ballots
from ..sched.exits import Incarnation
from ..sched.scheduler import Scheduler, Strand
from ..state.registry import hide_wrapper, omit_frames
from . import threads
from .busy_loops import Rounds
from .event_loop import Loop

BEFORE, AFTER, TAKES, FREES, WITH = 1, 2, 4, 8, 16
GUARD = {"acquire": BEFORE | AFTER | TAKES, "__enter__": BEFORE | TAKES | WITH,
         "release": AFTER | FREES, "__exit__": AFTER | FREES | WITH}


def around(names: str) -> dict[str, int]:
    return dict.fromkeys(names.split(), BEFORE | AFTER)


QUEUE = around("put put_nowait get get_nowait empty qsize")
OPERATIONS: dict[Any, dict[str, int]] = {
    threads.Lock: {**GUARD, **around("locked")},
    threads.RLock: {**GUARD, "_acquire_restore": BEFORE},
    # A Condition borrows `acquire` and `release` from its lock.
    threading.Condition: {"__enter__": GUARD["__enter__"], "__exit__": GUARD["__exit__"],
                          "_acquire_restore": BEFORE},
    threading.Semaphore: {**GUARD, **around("acquire release")},
    threading.BoundedSemaphore: around("release"),
    threading.Event: around("set clear is_set wait"),
    threading.Barrier: around("wait reset abort"),
    queue.Queue: {**QUEUE, **around("full task_done join")},
    getattr(queue, "_PySimpleQueue"): QUEUE,
    threads.Thread: {"start": AFTER, "join": AFTER, **around("is_alive")},
    threads.Timer: around("cancel"),
    concurrent.futures.Future: around("result exception done running cancel cancelled set_result "
                                      "set_exception add_done_callback"),
    Loop: {"run_in_executor": AFTER, **around("call_soon_threadsafe")},
}
if sys.version_info >= (3, 13):
    OPERATIONS[queue.Queue].update(around("shutdown"))
if sys.version_info >= (3, 14):
    OPERATIONS[threads.RLock].update(around("locked"))
THREADING, CONTEXTLIB, TIMER_RUN = vars(threading), vars(contextlib), threads.Timer.run.__code__
WAITS = (threading.Condition.wait.__code__, threading.Condition.wait_for.__code__)


class TimeSliceGlobals:
    """Watches the thread that runs now.

    The view ignores locks. So if a step ended between two changes that belong together, the
    properties would see a state that no other thread can see. A change counts as complete once the
    thread has released the lock that guards it.
    """

    view: Callable[[], object] = dict
    # This is the view after the last complete change. Only a step that may preempt needs it.
    settled = ""
    # For each lock taken in this slice, this says whether the view was settled then.
    was_settled: list[bool] = []
    last: object = None  # The latest preemption was offered after this code and line.
    marks = 0  # This many of the step's blocks have been searched for writes.

    def read_view(self) -> str:
        try:
            return repr(self.view())
        except Exception:
            return ""

    def is_settled(self) -> bool:
        return self.read_view() == self.settled != ""

    def begin(self) -> None:
        self.was_settled, self.last, self.marks = [], None, len(coverage.RAN)
        Rounds.counts.clear()
        if choice.Step.may_preempt or choice.Step.is_start and Scheduler.preempts_start:
            self.settled = self.read_view()

    def take_lock(self, strand: Strand, is_with: bool) -> None:
        self.find_plain_write(strand)
        strand.locks, strand.withs = strand.locks + 1, strand.withs + is_with
        if choice.Step.may_preempt:
            self.was_settled.append(self.is_settled())

    def free_lock(self, strand: Strand, is_with: bool) -> None:
        self.find_plain_write(strand)
        strand.locks, strand.withs = max(strand.locks - 1, 0), strand.withs - is_with
        if choice.Step.may_preempt and not strand.withs and self.was_settled in ([], [True]):
            before, self.settled = self.settled, self.read_view()
            if self.settled != before:
                Ballots.finish_change()
        del self.was_settled[-1:]

    def find_plain_write(self, strand: Strand) -> None:
        first, self.marks = self.marks, len(coverage.RAN)
        if WireStep.is_replay or strand.locks or choice.Step.is_start:
            return
        if choice.is_tried(Kind.PLAIN_WRITE) and scheduler.races():
            marks = itertools.islice(coverage.RAN, first, None)
            if place := next(filter(None, map(coverage.first_write, marks)), ""):
                choice.note_fixed(Kind.PLAIN_WRITE, place)


TimeSlice = TimeSliceGlobals()


def neighbour_of(caller: FrameType, side: int) -> tuple[FrameType, int]:
    """Returns what runs next to an operation. At the edge of a function, its caller decides."""
    for frame in outward(caller):
        code = frame.f_code
        if file := coverage.Coverage.files.get(code.co_filename):
            lines = file.outline.before if side == BEFORE else file.outline.after
            if (neighbour := lines.get((code.co_name, frame.f_lineno), OTHER)) != EDGE:
                return frame, neighbour
        elif owner_of(code.co_filename) != "runtime":
            return frame, OTHER
    return caller, EDGE


def is_needless(caller: FrameType, side: int) -> bool:
    """Says whether the search covers this preemption in another way.

    A delay at the edge of a handler equals a late message, and a delay beside a sleep equals a late
    timer. Between two consecutive operations, one preemption is enough.
    """
    frame, neighbour = neighbour_of(caller, side)
    return (neighbour == SLEEP or neighbour == EDGE and Scheduler.current.is_handler
            or side == BEFORE and TimeSlice.last == (frame.f_code, neighbour))


def offer(caller: FrameType, pending: object, side: int = 0) -> None:
    """Offers a preemption. The state omits the operation's frame, and has `pending` instead."""
    if Scheduler.policy.is_idle() or not scheduler.races():
        return
    if side and is_needless(caller, side) or is_in_service(caller):
        return
    if owner_of(caller.f_code.co_filename) == "library":
        # A library's globals outlive a node, so its number of operations may depend on earlier
        # runs.
        return choice.note_fixed(Kind.LIBRARY)
    if scheduler.is_preempted(Kind.OPERATION):
        delay(pending)
    elif choice.Step.is_start:
        may_give_way()
    frame = neighbour_of(caller, AFTER)[0]
    TimeSlice.last = side == AFTER and (frame.f_code, frame.f_lineno)


def may_give_way() -> None:
    """Offers a preemption that ends within the start.

    If a thread were held beyond the start, the view might not reflect the disk yet. The adapter's
    `start` never yields, since it may still have to connect the node.
    """
    is_adapters = Incarnation.is_constructing and Scheduler.current is Scheduler.main_strand
    if Scheduler.ready and not is_adapters and choice.choose(Kind.START_ORDER, 2):
        choice.explain(f"thread {Scheduler.current.label} is preempted{here()}")
        scheduler.give_way()


def delay(pending: object) -> None:
    if TimeSlice.is_settled():
        scheduler.preempt(pending)
    else:
        choice.note_fixed(Kind.HALF_DONE)
        scheduler.give_way()


def operation(real: Callable[..., Any], flags: int) -> Callable[..., Any]:
    is_reentry = real.__name__ == "_acquire_restore"

    @functools.wraps(real)
    def call(*args: Any, **options: Any) -> Any:
        if (strand := Scheduler.current) is Scheduler.outside or Scheduler.is_dropping:
            return real(*args, **options)
        caller: Any = sys._getframe(1)
        if caller.f_globals is THREADING and not is_reentry:  # Most calls end here.
            return real(*args, **options)
        while caller.f_globals is CONTEXTLIB or is_reentry and caller.f_code in WAITS:
            caller = caller.f_back
        code = caller.f_code
        if owner_of(code.co_filename) == "runtime" and code is not TIMER_RUN:
            return real(*args, **options)
        # A preemption just before a release matters only to code that tests locks.
        if flags & BEFORE or flags & FREES and coverage.tries_locks(code.co_filename):
            offer(caller, (real, args, options), flags & BEFORE)
        try:
            result = real(*args, **options)
        except Exception:
            offer(caller, "raises")
            raise
        if flags & TAKES and result:
            TimeSlice.take_lock(strand, bool(flags & WITH))
        elif flags & FREES:
            TimeSlice.free_lock(strand, bool(flags & WITH))
        if flags & AFTER:
            offer(caller, [result], AFTER)
        return result

    return hide_wrapper(call)


def with_any_waiter(real: Callable[..., None]) -> Callable[..., None]:
    """Lets a queue or a semaphore wake any waiter, since code cannot see which came first."""
    @functools.wraps(real)
    def notify(self: Any, n: int = 1) -> None:
        if len(self._waiters) > n and owner_of(sys._getframe(1).f_code.co_filename) == "runtime":
            threads.choose_waiter(self._waiters)
        real(self, n)

    return hide_wrapper(notify)


def install() -> None:
    # The pool's module makes a lock, so it must not be imported before the stand-ins are in place.
    pool = {concurrent.futures.ThreadPoolExecutor: around("submit shutdown")}
    for kind, methods in {**OPERATIONS, **pool}.items():
        for name, flags in methods.items():
            patching.wrap(kind, name, operation, flags)
    patching.wrap(threading.Condition, "notify", with_any_waiter)
    omit_frames(offer, delay)
    Scheduler.before_slice, Scheduler.after_slice = TimeSlice.begin, TimeSlice.find_plain_write
