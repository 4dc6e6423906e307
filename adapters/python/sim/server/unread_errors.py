"""Finds out whether a node will ever read the exception of a task that has failed.

The search cannot tell, since its bounds may end a run first. So we let the node continue alone: its
timers fire, its calls fail, and no message comes.
"""
from collections.abc import Callable

from wire import Json

from ..base.failures import Stop
from ..clock.interface import Time
from ..network.calls import Network
from ..sched.exits import Incarnation
from ..sched.scheduler import running_alarms
from ..standin.event_loop import Unread
from ..stores.calls import Calls
from .node_party import NodeParty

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
    if not Calls.open and not party.offers():
        skip_to_next_timer()
    names, calls = list(party.offers()), list(Calls.open)
    for name in names:
        if not Incarnation.exit and name in party.offers():
            step({"type": "input", "name": name})
    for number in calls:
        if not Incarnation.exit:
            step({"type": "deliver", "src": "store", "call": f"c{number}", "body": None})
    for number in list(Network.to_store):
        if not Incarnation.exit:
            calls.append(number)
            step({"type": "socket", "socket": number, "event": "reset"})
    if Network.calls and not Incarnation.exit:
        names.append("fail")
        step({"type": "input", "name": "fail"})
    skip_to_next_timer()  # A loop that never sleeps must not stop the clock.
    return bool(names or calls) and not Incarnation.exit


def skip_to_next_timer() -> None:
    Time.clock.skip_to_next(alarm for alarm, _ in running_alarms())
