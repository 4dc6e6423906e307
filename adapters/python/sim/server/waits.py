"""Describes what each thread and task waits for. A report shows this when no leader comes."""
import asyncio
import inspect
import os
import threading
from collections.abc import Iterator
from types import FrameType
from typing import Any

from wire import Json

from ..base.places import line_of_function, outward, owner_of, stack_of_coroutine
from ..clock.interface import Alarm, LongWait, duration_text
from ..network import endpoints
from ..network.store_sockets import StoreConnection
from ..sched.scheduler import Scheduler, Strand
from ..standin import threads
from ..standin.busy_loops import Rounds
from ..standin.event_loop import Loop
from ..state.frames import read_frame
from ..state.registry import wrapper_codes
from ..stores import calls
from .source_events import event_at, part_of, users_lines

TEXTS_MAX = 6
FOR_LOCK, FOR_CALL, FOR_OTHERS, FOR_TIMER = range(4)  # A report lists the waits in this order.
Wait = tuple[int, str]
Stack = list[FrameType]  # The innermost frame comes first.


def answer() -> Json:
    """Answers the request `waits`. The tasks and timers of event loops count as threads."""
    found = [one for strand in Scheduler.strands.values() for one in waits_in(strand)
             if not any(map(stands_in_for_main, one[2]))]
    found.sort(key=lambda one: (one[1][0], f"{one[0]} {one[1][1]}"))
    texts = dict.fromkeys(f"{place} {what}" for place, (_, what), _ in found if place)
    notes = [event_at(lines, what, ["(waits)"]) for _, (_, what), stack in found
             if (lines := users_lines((one, one.f_lineno) for one in stack))
             and part_of(lines[0]["file"]) != "library"]
    return {"waits": list(texts)[:TEXTS_MAX], "threads": len(found), "note": notes[:TEXTS_MAX]}


def stands_in_for_main(frame: FrameType) -> bool:
    """The adapter's wait for a signal is none of the service's threads."""
    return frame.f_code.co_name in ("until_signal", "auntil_signal") and not is_users(frame)


def spins() -> list[Json]:
    """Returns the member `spins` of a simulation's answer."""
    return [{"file": os.path.abspath(one.frame.f_code.co_filename), "line": one.line,
             "function": one.frame.f_code.co_qualname,
             "blocks": one.is_in_event_loop or strand.locks > 0 and any(
                 awaited_lock(stack_of_strand(other)) for other in Scheduler.strands.values())}
            for strand, one in Rounds.pauses.items() if one.is_timeless]


def awaited_lock(stack: Stack) -> threads.Lock | None:
    lock = owner_in(stack[:3], threads.Lock.acquire)
    return lock if lock and stack[3].f_code is not threading.Condition.wait.__code__ else None


def waits_in(strand: Strand) -> Iterator[tuple[str, Wait, Stack]]:
    stack = stack_of_strand(strand)
    loop = owner_in(stack[1:2], Loop.run_round)
    if loop is None:
        yield place_of_strand(strand), wait_of_strand(strand, stack), stack
        return
    for task in loop.tasks:
        if not task.done():
            stack = stack_of_task(task)
            yield user_line(stack), wait_of_task(stack), stack
    for alarm in loop.alarms:
        yield line_of_function(alarm.handle._callback), for_timer(alarm.seconds), []


def stack_of_strand(strand: Strand) -> Stack:
    return [one for one in outward(strand.green.gr_frame) if id(one.f_code) not in wrapper_codes]


def stack_of_task(task: Any) -> Stack:
    stack = stack_of_coroutine(task.get_coro())
    if stack and stack[0].f_code is asyncio.wait_for.__code__:  # The call may have created a task.
        if hasattr(inner := stack[0].f_locals.get("fut"), "get_coro"):
            return stack_of_task(inner) + stack
    return stack


def owner_in(stack: Stack, method: Any) -> Any:
    """Returns the object whose method runs in the stack, or None."""
    code = inspect.unwrap(method).__code__
    return next((one.f_locals["self"] for one in stack if one.f_code is code), None)


def is_users(frame: FrameType) -> bool:
    return owner_of(frame.f_code.co_filename) == "user"


def user_line(stack: Stack) -> str:
    frame = next(filter(is_users, stack), None)
    return f"{os.path.basename(frame.f_code.co_filename)}:{frame.f_lineno}" if frame else ""


def place_of_strand(strand: Strand) -> str:
    """A timer that has not fired yet is at the first line of its function."""
    return (user_line(stack_of_strand(strand))
            or line_of_function(getattr(strand.thread, "function", None)))


def place_of_handle(handle: Any) -> str:
    """The timer of asyncio.sleep is at the line of the task that sleeps."""
    lines = (user_line(stack_of_task(task)) for task in handle._loop.tasks
             if any(task._fut_waiter is one for one in handle._args))
    return next(lines, "") or line_of_function(handle._callback)


def length_text(seconds: float) -> str:
    return duration_text(round(seconds, 3) or seconds)


def timer_text(place: str, alarm: Alarm) -> str:
    return f"the timer of {place or 'a library'} ({length_text(alarm.seconds)})"


def for_timer(seconds: float) -> Wait:
    return FOR_TIMER, f"waits for its timer ({length_text(seconds)})"


def for_store(stack: Stack) -> Wait | None:
    if any(one.f_code in (calls.call.__code__, calls.acall.__code__) for one in stack):
        return FOR_CALL, "waits for the reply from the store"
    return None


def for_socket(stack: Stack) -> Wait | None:
    for frame in stack:
        if frame.f_code in (endpoints.wait.__code__, endpoints.next_change.__code__):
            ends = frame.f_locals.get("ends") or [frame.f_locals.get("end")]
            if awaited := getattr(ends[0], "awaited", ""):  # A channel of gRPC says it itself.
                return FOR_CALL if ends[0].is_call else FOR_OTHERS, f"waits for {awaited}"
            if len(ends) == 1 and isinstance(ends[0], StoreConnection):
                what = "a connection to" if ends[0].is_connecting else "the reply from"
                return FOR_CALL, f"waits for {what} the store"
            if len(ends) == 1 and isinstance(ends[0], endpoints.Connection):
                what = "the reply" if ends[0].is_call else "a message"
                return FOR_CALL, f"waits for {what} from {Scheduler.host.nodes[ends[0].peer]}"
            ports = " or ".join(sorted({str(one.port) for one in ends if one}))
            return (FOR_OTHERS, f"listens on port {ports}") if ports else None
    return None


def awaited_object(stack: Stack) -> str:
    """Names the class whose method the code has called, such as "an Event"."""
    name = ""
    for frame in stack:
        if owner_of(frame.f_code.co_filename) != "runtime":
            break
        if "self" in frame.f_code.co_varnames[:1]:
            name = frame.f_code.co_qualname.partition(".")[0]
    return name and f"{'an' if name[0] in 'AEIOU' else 'a'} {name}"


def wait_of_strand(strand: Strand, stack: Stack) -> Wait:
    if strand.held:
        return FOR_OTHERS, "is delayed"
    if strand.inputs:
        return FOR_OTHERS, f"waits for the input {' or '.join(strand.inputs)}"
    if wait := for_store(stack) or for_socket(stack):
        return wait
    if strand in Rounds.pauses:
        return FOR_OTHERS, "polls in a loop"
    if lock := awaited_lock(stack):
        return FOR_LOCK, f"waits for {lock_text(lock, strand)}"
    alarms = [strand.alarms.alarm] if isinstance(strand.alarms, LongWait) else strand.alarms
    what = "" if strand.is_timer and not user_line(stack) else awaited_object(stack)
    if not alarms:
        return FOR_OTHERS, f"waits for {what}" if what else "waits"
    kind, text = for_timer(alarms[0].seconds)
    return kind, f"{text} or for {what}" if what else text


def lock_text(lock: threads.Lock, waiter: Strand) -> str:
    """A lock does not know its holder. But a `with` keeps the lock's __exit__ on the stack."""
    for strand in Scheduler.strands.values():
        slots = [one for frame in stack_of_strand(strand) for one in read_frame(frame)[2]]
        # From 3.14 on, the method is not bound, and its object is in the next slot.
        guards = [getattr(one, "__self__", after) for one, after in zip(slots, [*slots[1:], None])
                  if getattr(one, "__name__", "") == "__exit__"]
        if any(plain_lock(one) is lock for one in guards):
            if strand is waiter:
                return "a lock that it holds itself"
            if place := place_of_strand(strand):
                return f"the lock that {place} holds"
    return "a lock"


def plain_lock(guard: object) -> object:
    """Returns the Lock inside a Condition or an RLock."""
    if isinstance(guard, threading.Condition):
        guard = getattr(guard, "_lock")
    return getattr(guard, "_block") if type(guard) is threads.RLock else guard


def wait_of_task(stack: Stack) -> Wait:
    if wait := for_store(stack) or for_socket(stack):
        return wait
    if stack and stack[0].f_code is asyncio.sleep.__code__:
        return for_timer(float(stack[0].f_locals["delay"]))
    if stack and stack[0].f_code is asyncio.Lock.acquire.__code__:
        return FOR_LOCK, "waits for a lock"
    return FOR_OTHERS, f"waits for {awaited_object(stack) or 'a task or a future'}"
