"""Finds out whether a node will ever read the exception of a task that has failed.

The search cannot tell, since its bounds may end a run first. So the node runs on alone, on trial:
its timers fire, its calls fail, and no message comes.
"""
from collections.abc import Callable

from wire import Json

from .clock import Clock
from .event_loop import Unread
from .exits import Life
from .parties import NodeParty
from .places import Stop
from .scheduler import Scheduler
from .store import Calls

ROUNDS_MAX = 200


def unread_error(party: NodeParty, step: Callable[[Json], None]) -> BaseException | None:
    """Returns an exception that stays unread. The caller must then restore the node."""
    tasks = list(Unread.remaining())
    try:
        for _ in range(ROUNDS_MAX):
            if not any(task._log_traceback for task in tasks) or not run_round(party, step):
                break
    except Stop:
        pass
    return next((task._exception for task in tasks if task._log_traceback), None)


def run_round(party: NodeParty, step: Callable[[Json], None]) -> bool:
    """Returns whether anything has happened."""
    if not Clock.jumps and not Calls.open and not party.offers():
        Clock.ticks = next_tick()
    names, calls = list(party.offers()), list(Calls.open)
    for name in names:
        if not Life.exit and name in party.offers():
            step({"type": "input", "name": name})
    for number in calls:
        if not Life.exit:
            step({"type": "deliver", "src": "store", "call": f"c{number}", "body": None})
    if not Clock.jumps:  # a loop that never sleeps must not stop the clock
        Clock.ticks = next_tick()
    return bool(names or calls) and not Life.exit


def next_tick() -> int:
    ticks = [alarm.tick for strand in Scheduler.strands.values() for alarm in strand.alarms]
    return max(min(ticks, default=0), Clock.ticks)
