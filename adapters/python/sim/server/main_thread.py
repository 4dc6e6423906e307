"""Runs a node's `run`, and decides whether its end is the end of the process.

A real process ends with its main function. But an adapter's `run` may only start the node's
threads, and represent a program that keeps running. If we wrongly end a node, we hide its bugs. If
we wrongly keep it, it only misses a restart, which a crash also provides. So we keep the node
unless its end is clear.
"""
import asyncio
import inspect
import os
from collections.abc import Callable
from typing import Any

from ..base.failures import Stop
from ..base.places import owner_of
from ..clock.interface import Alarm
from ..network import traffic
from ..sched import exits
from ..sched.exits import Incarnation
from ..sched.scheduler import Scheduler, Strand
from ..standin import fatal_errors, shutdown, threads
from ..standin.event_loop import Task

Test = Callable[[], bool]


def run(function: Callable[[], Any] | None, needs_loop: bool, has_just_won: Test) -> str:
    """Returns how the process ends, or "" if it does not."""
    work = function() if function else None
    if inspect.iscoroutine(work):
        return run_task(asyncio.get_event_loop(), work, has_just_won)
    if function and is_end(None, has_just_won):
        return returning(getattr(function, "__code__", None))
    if needs_loop:
        return serve(asyncio.get_event_loop())
    return ""


def serve(loop: Any) -> str:
    """Runs the tasks and the handlers that outlive `run`."""
    loop.run_forever()
    return "the event loop stops" if Incarnation.has_signal else ""


def run_task(loop: Any, work: Any, has_just_won: Test) -> str:
    task = loop.create_task(work)
    task.add_done_callback(stop_loop)
    try:
        loop.run_forever()
        if task.done() and not task.cancelled():
            task.result()
        if not is_end(task, has_just_won):
            return serve(loop) if task.done() else ""
    except Stop:
        raise
    except BaseException as error:
        if not Scheduler.is_dropping and (
                exits.describe_expected(error) or fatal_errors.describe_expected(error)):
            loop.cancel_tasks()
        raise
    Incarnation.is_ending = True
    loop.cancel_tasks()
    return returning(work.cr_code)


def stop_loop(task: Task) -> None:
    task.get_loop().stop()


def returning(code: Any) -> str:
    if code is None or owner_of(code.co_filename) == "runtime":
        return "run returns"
    return f"run returns ({os.path.basename(code.co_filename)}:{code.co_firstlineno})"


def is_end(task: Task | None, has_just_won: Test) -> bool:
    if Scheduler.is_dropping:
        return False
    if Incarnation.has_signal:
        return True
    if Incarnation.operations:  # The process still has to finish them.
        return False
    # An earlier step has run the code before the preemption, so we cannot tell what it has started.
    if Scheduler.has_resumed:
        return False
    loop = Scheduler.current.loop
    others: list[Strand | Task | Alarm] = [
        one for one in Scheduler.strands.values() if one is not Scheduler.current]
    if task and loop:
        others += [*(one for one in loop.tasks if not one.done()), *loop.alarms]
    if any(one is new for one in others for new in Scheduler.created):
        return False  # `run` has just started other work.
    if Incarnation.has_failure and not Incarnation.is_first_step:
        return True
    if not Incarnation.may_return or Incarnation.has_loose_thread or traffic.listens():
        return False
    if Incarnation.is_first_step:
        return Incarnation.has_failure
    if not all(map(threads.is_pooled, shutdown.awaited())) or others and not was_awaiting_end(task):
        return False
    return not has_just_won()


def was_awaiting_end(task: Task | None) -> bool:
    """Says whether `run` was woken by its own timer or call, or by the end of a thread or task.

    Otherwise it may only have waited until the threads or tasks that it has started are ready.
    """
    if task:
        tasks = [one for one in Scheduler.ran if isinstance(one, Task)]
        return bool(tasks and tasks[0].done())
    return Scheduler.ran[0] is Scheduler.current or bool(Scheduler.ran[0].green.dead)


def has_last_thread_ended() -> bool:
    """Says whether this step has ended the last thread that outlived `run`."""
    if (Scheduler.main_strand or Scheduler.interrupted or not Incarnation.may_return
            or shutdown.awaited()):
        return False
    return any(isinstance(one, Strand) and not (one.is_daemon or one.is_main or one.is_timer)
               for one in Scheduler.ran)
