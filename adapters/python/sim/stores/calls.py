"""Sends a node's calls to the store, and hands each reply to the thread or task that waits."""
import asyncio
from collections.abc import Sequence
from typing import Any

from wire import Json, WireStep

from ..base.failures import refuse
from ..base.replacing import refuse_call
from ..clock import timestamps
from ..clock.interface import alarms_after
from ..sched.exits import Incarnation
from ..sched.scheduler import Scheduler, Strand, block, lowest_free, pick, wake
from ..standin import fatal_errors, jitter
from ..store import CallFailed, Store

REFUSED = "(refused)"  # A reply has this key if the store cannot simulate the call.
SERVED: Json = {"type": "(failed after it was served)"}
ERROR_SETTINGS: Json = {"store_errors": {
    "default": False, "optional": True,
    "sentence": "a failed call may also be the server's own error, and not only a lost connection"}}


class ReplyLost(CallFailed):
    """The store has served the failed call, so the client must not take it for a rejection."""


class Calls:
    """Holds what the running node knows of the store."""

    store: Store | None = None
    open: dict[int, Any] = {}  # Each open call has a strand or a future that waits for it.
    heard = 0  # This is the latest grant that a reply has shown to the node.
    kept: Json = {}  # A patched client keeps its data for the whole node here.
    failed_sql: dict[str, str] = {}  # Each statement that fails in this step has the user's line.
    further_ticks = 0  # A trial makes the old timestamps in a reply older by this many ticks.


def need_store(kind: type[Store]) -> Any:
    if not isinstance(Calls.store, kind):
        refuse("a store is called", f"give sim.main a store of the class {kind.__module__}.Store")
    return Calls.store


def need_thread() -> None:
    if Scheduler.current is Scheduler.outside:
        refuse("the store is called outside a node's threads", "imports and views must not call "
               "it; import such a module inside the adapter's start")


def pick_before_call(*names: str) -> str:
    """A store has no choices of its own, so its client picks for it and sends the pick along."""
    need_thread()
    return pick(*names)


def pick_failure(usual: Sequence[str], errors: Sequence[str]) -> str:
    """Says how a call has failed. The server's own `errors` need the setting store_errors."""
    names = [*usual, *(errors if Scheduler.host.settings["store_errors"] else ())]
    return pick(*names) if len(names) > 1 else names[0]


def begin_call(body: Json, waiter: Any, number: int = 0) -> int:
    store = need_store(Store)
    need_thread()
    number = number or lowest_free(Calls.open)
    Calls.open[number] = waiter
    if not WireStep.is_replay:
        body = timestamps.to_wire(body, store.has_stamps, "a call")
        if store.is_fenced:
            body["grant"] = Calls.heard
        WireStep.sent.append({"dest": "store", "call": f"c{number}", "body": body})
    return number


def is_ignored(request: Json) -> bool:
    """Says whether a request is a reply for which nobody waits."""
    return request.get("src") == "store" and int(request["call"][1:]) not in Calls.open


def end_call(request: Json) -> None:
    body, age_ticks = request["body"], request.get("age", 0)
    waiter = Calls.open.get(int(request["call"][1:]))
    if waiter is None:  # The caller has given up.
        return
    if Calls.further_ticks:
        body = timestamps.with_older_past(body, age_ticks, Calls.further_ticks,
                                          Scheduler.host.settings["memory"])
    reply = timestamps.from_wire(body, age_ticks)
    if reply and "grant" in reply:  # A reply with a later grant may have come first.
        Calls.heard = max(reply.pop("grant"), Calls.heard)
    if request.get("caller") == "served":
        reply = SERVED
    if isinstance(waiter, Strand):
        wake(waiter, reply)
    elif not waiter.done():
        waiter.set_result(reply)


def call(body: Json, timeout: float | None = None) -> Json:
    """Calls the store and waits for its reply. Raises CallFailed, or TimeoutError."""
    timeout = jitter.waited(timeout)
    number = begin_call(body, Scheduler.current)
    try:
        reply = block(alarms_after(timeout))
    finally:
        del Calls.open[number]
    Incarnation.note_call(has_failed=not isinstance(reply, dict) or reply is SERVED)
    if reply is not None and not isinstance(reply, dict):
        raise TimeoutError("the store has not answered in time")
    return checked(reply)


async def acall(body: Json, timeout: float | None = None) -> Json:
    """Works like `call`, for asyncio. A cancelled task ignores the reply."""
    timeout = jitter.waited(timeout)
    future: asyncio.Future[Json | None] = asyncio.get_running_loop().create_future()
    number = begin_call(body, future)
    try:
        reply = await asyncio.wait_for(future, timeout)
    finally:
        del Calls.open[number]
        Incarnation.note_call(not future.done() or future.cancelled()
                              or future.result() in (None, SERVED))
    return checked(reply)


def checked(reply: Json | None) -> Json:
    if reply is None or reply is SERVED:
        raise (ReplyLost if reply else CallFailed)("the call to the store has failed")
    if REFUSED in reply:
        refuse_call(*reply[REFUSED])
    return reply


fatal_errors.calling_modules.add(__name__)
