"""Ends a node's process as Python would, and replaces `os._exit` and `atexit`."""
import atexit
import contextlib
import functools
import os
import sys
from collections.abc import Callable
from typing import Any

from ..base.failures import Failure, Stop, refuse
from ..base.patching import Patch
from ..base.places import here, owner_of, place_of
from ..sched import exits, scheduler
from ..sched.exits import Incarnation
from ..sched.scheduler import Scheduler, Strand
from . import fatal_errors, threads

real_exit = os._exit


def run_as_main(work: Callable[[], object]) -> None:
    """Ends the process if `work` raises an expected exception, or returns the text of an exit."""
    try:
        how = work()
    except Stop:
        raise
    except BaseException as error:
        how = "" if Scheduler.is_dropping else (
            fatal_errors.describe_expected(error) or exits.describe_or_panic(error))
    if how:
        end(str(how))


def awaited() -> list[Strand]:
    """Returns the threads for which Python waits before it ends the process."""
    return [one for one in Scheduler.strands.values() if not (one.is_daemon or one.is_main)]


def end(how: str) -> None:
    Incarnation.is_ending = True
    with giving_up_at_errors():  # A signal handler may raise an error here.
        while strands := awaited():
            if pool := threads.pool_of(strands[0]):
                pool.shutdown(wait=False)
            threads.thread_of(strands[0]).join()
    while Incarnation.at_exit:
        with giving_up_at_errors():
            Incarnation.at_exit.pop()()
    Incarnation.exit = how


@contextlib.contextmanager
def giving_up_at_errors() -> Any:
    try:
        yield
    except Stop:
        raise
    except (SystemExit, KeyboardInterrupt):
        pass
    except Exception as error:
        exits.describe_or_panic(error)


def exit_at_once(status: int) -> None:
    if Scheduler.current is Scheduler.outside:
        refuse("os._exit is called outside a node's threads", "imports and views must not exit")
    text = f"os._exit({status}) ({place_of(sys._getframe())})"
    if exits.is_intended(status, text):
        Incarnation.exit = text
    else:
        Failure.answer = Failure.answer or {"panic": f"os._exit({status}){here()}; {exits.ADVICE}"}
    scheduler.block()


def register(function: Callable[..., object], /, *args: Any, **kwargs: Any) -> Any:
    """Ignores what a library registers during its import, since that is only cleanup."""
    caller = owner_of(sys._getframe(1).f_code.co_filename)
    if caller == "user" or caller == "library" and Scheduler.current is not Scheduler.outside:
        Incarnation.at_exit.append(functools.partial(function, *args, **kwargs))
    return function


def unregister(function: object) -> None:
    Incarnation.at_exit = [one for one in Incarnation.at_exit if getattr(one, "func") != function]


def stand_ins() -> list[Patch]:
    return [(os, "_exit", exit_at_once), (os, "abort", lambda: exit_at_once(134)),
            (atexit, "register", register), (atexit, "unregister", unregister)]
