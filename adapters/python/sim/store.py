"""The base of all stores, and the calls that reach one."""
import asyncio
from collections.abc import Sequence
from typing import Any

from wire import Json, WireStep

from . import jitter, stamps
from .exits import Life
from .places import refuse
from .scheduler import Scheduler, Strand, alarms_after, block, lowest_free, pick, wake
from .state import make_opaque

REFUSED = "(refused)"  # in a reply
ERROR_SETTINGS: Json = {"store_errors": {
    "default": False, "optional": True,
    "sentence": "a failed call may also be the server's own error, and not only a lost connection"}}


class CallFailed(ConnectionError):
    """The call has failed. It may have taken effect, or may still do so."""


class Unsupported(Exception):
    """`serve` raises Unsupported(what, advice) for a call that it cannot imitate, and changes
    nothing. The caller refuses the reply, since only the caller knows the user's line."""


class Store:
    """A service that all nodes call. All that changes must be in `data`, which is its state."""

    data: Any = None
    has_stamps = False  # whether time stamps travel in calls and replies
    numbers_dates = False  # whether clients only compare the dates in texts for equality
    is_fenced = False  # whether to count grants and protected writes
    tells_renewals = False  # whether a reply has "renews" if its call has extended the lease
    hides: Sequence[str] = ()
    read_types: Sequence[str] = ()  # calls of these types change nothing, and so leave no orphan
    settings: Json = {}

    def assumes(self, settings: Json) -> list[str]:
        return []

    def start(self) -> None:
        """Sets `data` to its first value."""
        raise NotImplementedError

    def arrive(self, body: Json) -> None:
        """A call is about to be served. The clock may advance within its tick, and end a lease."""

    def serve(self, src: str, body: Json) -> Json:
        """Returns the reply. With fencing, `"write"` in it says whether a protected write was
        accepted; the replies to other calls lack that member."""
        raise NotImplementedError

    def tick(self) -> None:
        """The clock has advanced."""

    def extra_span_ticks(self) -> int:
        """A store whose clock may lag must let its stamps age for that much longer."""
        return 0

    def end_step(self) -> None:
        """A node's step is over. A fake may refuse here what its client has left undone."""

    def view(self) -> Json:
        return {}

    def grant(self) -> Any:
        """For fencing: returns a value that changes with each grant, or None if nobody holds it."""
        return None

    def counters(self) -> dict[str, int]:
        """For fencing: returns the whole numbers outside the protected data, by their places."""
        return {}

    def is_about_lease(self, body: Json) -> bool:
        """For fencing: says whether the call that was served last may have read the lease."""
        return True

    def values_in(self, body: Json) -> Sequence[Any]:
        """For fencing: returns the values of a call among which a token may be."""
        return ()


make_opaque(Store)


class Calls:
    """The node's side of the wire to the store."""

    store: Store | None = None
    open: dict[int, Any] = {}  # the strand or the future that waits for each call
    heard = 0  # the last grant of which the node has heard
    kept: Json = {}  # what a fake's client remembers for the whole node
    is_first_edition = False  # whether calls and replies must be as in the first traces


def need_store(kind: type[Store]) -> Any:
    if not isinstance(Calls.store, kind):
        refuse("a store is called", f"give sim.main a store of the class {kind.__module__}.Store")
    return Calls.store


def need_thread() -> None:
    if Scheduler.current is Scheduler.outside:
        refuse("the store is called outside a node's threads", "imports and views must not call it")


def pick_before_call(*names: str) -> str:
    """A store has no choices of its own, so its client picks for it and sends the pick along."""
    need_thread()
    return pick(*names)


def assumption_on_errors(settings: Json, errors: str) -> str:
    if settings["store_errors"]:
        return f"a failed call may get {errors}, even if it has taken effect"
    return f"a failed call never gets {errors} (store_errors)"


def pick_failure(usual: Sequence[str], errors: Sequence[str]) -> str:
    """Says how a call has failed. The server's own `errors` need the setting store_errors."""
    names = [*usual, *(errors if Scheduler.host.settings["store_errors"] else ())]
    return pick(*names) if len(names) > 1 else names[0]


def has_retries() -> bool:
    """In the traces of earlier editions, no client repeats a call by itself."""
    return Life.edition >= 3


def begin_call(body: Json, waiter: Any) -> int:
    store = need_store(Store)
    need_thread()
    number = lowest_free(Calls.open)
    Calls.open[number] = waiter
    if not WireStep.is_replay:
        body = stamps.to_wire(body, store.has_stamps, "a call")
        if store.is_fenced:
            body["grant"] = Calls.heard
        WireStep.sent.append({"dest": "store", "call": f"c{number}", "body": body})
    return number


def is_ignored(request: Json) -> bool:
    """Says whether a request is a reply for which nobody waits."""
    return request.get("src") == "store" and int(request["call"][1:]) not in Calls.open


def end_call(name: str, body: Json | None, age_ticks: int) -> None:
    waiter = Calls.open.get(int(name[1:]))
    if waiter is None:  # its caller has given up
        return
    reply = stamps.from_wire(body, age_ticks)
    if reply and "grant" in reply:  # it may have been overtaken by that of a later grant
        Calls.heard = max(reply.pop("grant"), 0 if Calls.is_first_edition else Calls.heard)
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
    Life.note_call(has_failed=not isinstance(reply, dict))
    if reply is not None and not isinstance(reply, dict):
        raise TimeoutError("the store has not answered in time")
    return checked(reply)


async def acall(body: Json, timeout: float | None = None) -> Json:
    """The same for asyncio. A task that is cancelled ignores the reply."""
    timeout = jitter.waited(timeout)
    future: asyncio.Future[Json | None] = asyncio.get_running_loop().create_future()
    number = begin_call(body, future)
    try:
        reply = await asyncio.wait_for(future, timeout)
    finally:
        del Calls.open[number]
        Life.note_call(not future.done() or future.cancelled() or future.result() is None)
    return checked(reply)


def checked(reply: Json | None) -> Json:
    if reply is None:
        raise CallFailed("the call to the store has failed")
    if REFUSED in reply:
        refuse(*reply[REFUSED])
    return reply
