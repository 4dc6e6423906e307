"""The end of a node's process, and the stand-ins for `os._exit` and `atexit`."""
import atexit
import contextlib
import functools
import os
import sys
from collections.abc import Callable
from typing import Any

from . import exits, fatal_errors, scheduler, threads
from .exits import Life
from .places import Failure, Stop, here, owner_of, place_of, refuse
from .scheduler import Scheduler, Strand

real_exit = os._exit


def run_as_main(work: Callable[[], object]) -> None:
    """Ends the process if `work` raises an exception that is no bug, or returns how it ends."""
    try:
        how = work()
    except Stop:
        raise
    except BaseException as error:
        how = "" if Scheduler.is_dropping else fatal_errors.excuse_of(error) or exits.judge(error)
    if how:
        end(str(how))


def awaited() -> list[Strand]:
    """Returns the threads for which Python waits before it ends the process."""
    return [one for one in Scheduler.strands.values() if not (one.is_daemon or one.is_main)]


def end(how: str) -> None:
    Life.is_ending = True
    with giving_up_at_errors():  # a signal's handler may raise one
        while strands := awaited():
            if pool := threads.pool_of(strands[0]):
                pool.shutdown(wait=False)
            threads.thread_of(strands[0]).join()
    while Life.at_exit:
        with giving_up_at_errors():
            Life.at_exit.pop()()
    Life.exit = how


@contextlib.contextmanager
def giving_up_at_errors() -> Any:
    try:
        yield
    except Stop:
        raise
    except (SystemExit, KeyboardInterrupt):
        pass
    except Exception as error:
        exits.judge(error)


def exit_at_once(status: int) -> None:
    if Scheduler.current is Scheduler.outside:
        refuse("os._exit is called outside a node's threads", "imports and views must not exit")
    text = f"os._exit({status}) ({place_of(sys._getframe())})"
    if exits.is_meant(status, text):
        Life.exit = text
    else:
        Failure.answer = Failure.answer or {"panic": f"os._exit({status}){here()}; {exits.ADVICE}"}
    scheduler.block()


def register(function: Callable[..., object], /, *args: Any, **kwargs: Any) -> Any:
    """What libraries register for themselves while they are imported only tidies up."""
    caller = owner_of(sys._getframe(1).f_code.co_filename)
    if caller == "user" or caller == "library" and Scheduler.current is not Scheduler.outside:
        Life.at_exit.append(functools.partial(function, *args, **kwargs))
    return function


def unregister(function: object) -> None:
    Life.at_exit = [one for one in Life.at_exit if getattr(one, "func") != function]


def stand_ins() -> list[tuple[Any, str, Any]]:
    return [(os, "_exit", exit_at_once), (os, "abort", lambda: exit_at_once(134)),
            (atexit, "register", register), (atexit, "unregister", unregister)]
