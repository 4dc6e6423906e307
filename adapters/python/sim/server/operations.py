"""Runs the adapter's operations, which an operator may call at any time."""
import functools
import inspect
from collections.abc import Callable, Mapping
from typing import Any

from wire import Json

from ..base.failures import panic, refuse
from ..sched import scheduler
from ..sched.exits import Incarnation
from ..sched.scheduler import Scheduler

# Any other exception is how an operation reports that it has failed.
SLIPS = (AssertionError, AttributeError, LookupError, NameError, TypeError, ZeroDivisionError)
STOP_ERRORS: list[str] = []  # Only the answer to their own step has them.


def checked(operations: object) -> None:
    if not isinstance(operations, Mapping):
        refuse("the operations of sim.Node are not a dict", 'write operations={"stop": FUNCTION}')
    for name, one in operations.items():
        if not callable(one) or not isinstance(name, str) or len(name.split()) != 1:
            refuse(f"sim.Node has the operation {name!r}: {one!r}",
                   "give it a name without a space, and a function that you do not call")


def offer(operations: Mapping[str, Callable[..., Any]]) -> Json:
    """A stopped node takes no further operations."""
    members = {"operations": [] if Incarnation.is_stopped else sorted(operations),
               "running": sorted(Incarnation.operations),
               "stop_error": STOP_ERRORS and STOP_ERRORS.pop()}
    return {name: one for name, one in members.items() if one}


def begin(operations: Mapping[str, Callable[..., Any]], text: str) -> None:
    """Takes an input such as "(call add n2)". Code with an event loop expects its calls there."""
    name, *arguments = text[1:-1].split()[1:]
    Incarnation.is_stopped |= name == "stop"
    Incarnation.operations.append(name)
    if loop := scheduler.running_loop():
        loop.create_task(run_in_loop(name, operations[name], arguments), name="operator")
    else:
        scheduler.spawn(functools.partial(run_in_thread, name, operations[name], arguments),
                        "operator")


def run_in_thread(name: str, function: Callable[..., Any], arguments: list[str]) -> None:
    try:
        if inspect.isawaitable(function(*arguments)):
            refuse(f"the operation {name} is async", "let the node run an event loop")
    except Exception as error:
        fail(name, error)
    end(name)


async def run_in_loop(name: str, function: Callable[..., Any], arguments: list[str]) -> None:
    try:
        if inspect.isawaitable(work := function(*arguments)):
            await work
    except Exception as error:
        fail(name, error)
    finally:
        end(name)


def fail(name: str, error: Exception) -> None:
    if Scheduler.is_dropping:
        return
    if isinstance(error, SLIPS):
        panic(error)
    elif name == "stop":
        STOP_ERRORS[:] = [f"{type(error).__name__}: {error}"]


def end(name: str) -> None:
    if not Scheduler.is_dropping:
        Incarnation.operations.remove(name)
