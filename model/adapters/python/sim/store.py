"""The base of all stores, the calls that reach one, and the counters of fencing."""
import asyncio
from collections.abc import Sequence
from typing import Any

from wire import Json, WireStep

from . import stamps
from .places import refuse
from .scheduler import Scheduler, Strand, alarms_after, block, lowest_free, wake
from .state import make_opaque


class CallFailed(ConnectionError):
    """The call has failed. It may have taken effect, or may still do so."""


class Store:
    """A service that all nodes call. All that changes must be in `data`, which is its state."""

    data: Any = None
    has_stamps = False  # whether time stamps travel in calls and replies
    numbers_dates = False  # whether clients only compare the dates in texts for equality
    is_fenced = False  # whether to count grants and protected writes
    hides: Sequence[str] = ()
    settings: Json = {}

    def assumes(self, settings: Json) -> list[str]:
        return []

    def start(self) -> None:
        """Sets `data` to its first value."""
        raise NotImplementedError

    def serve(self, src: str, body: Json) -> Json:
        """Returns the reply. With fencing, `"write"` in it says whether a protected write was
        accepted; the replies to other calls lack that member."""
        raise NotImplementedError

    def tick(self) -> None:
        """The clock has advanced."""

    def end_step(self) -> None:
        """A node's step is over. A fake may refuse here what its client has left undone."""

    def view(self) -> Json:
        return {}

    def grant(self) -> Any:
        """For fencing: returns a value that changes with each grant, or None if nobody holds it."""
        return None


make_opaque(Store)


class Fencing:
    """Numbers the grants of a lease. The code under test never sees these numbers.

    A reply to the holder has the number of its grant, and each call has the last number that its
    sender has heard. So a write that arrives late still counts for the grant under which it left.
    """

    def __init__(self) -> None:
        self.term, self.write_term = 0, 0
        self.grant: Any = None
        self.holder: str | None = None

    def follow(self, grant: Any, src: str | None) -> None:
        if grant is None:
            self.holder = None
        elif grant != self.grant and src:
            self.term, self.holder = self.term + 1, src
        self.grant = grant

    def sign(self, src: str, heard: int, reply: Json) -> None:
        if reply.get("write"):
            self.write_term = heard
        # The reply to a write says nothing about the lease.
        if "write" not in reply and src == self.holder:
            reply["grant"] = self.term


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


def begin_call(body: Json, waiter: Any) -> int:
    store = need_store(Store)
    if Scheduler.current is Scheduler.outside:
        refuse("the store is called outside a node's threads", "imports and views must not call it")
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
    if reply:
        Calls.heard = reply.pop("grant", Calls.heard)
    if isinstance(waiter, Strand):
        wake(waiter, reply)
    elif not waiter.done():
        waiter.set_result(reply)


def call(body: Json, timeout: float | None = None) -> Json:
    """Calls the store and waits for its reply. Raises CallFailed, or TimeoutError."""
    number = begin_call(body, Scheduler.current)
    try:
        reply = block(alarms_after(timeout))
    finally:
        del Calls.open[number]
    if reply is None:
        raise CallFailed("the call to the store has failed")
    if not isinstance(reply, dict):
        raise TimeoutError("the store has not answered in time")
    return reply


async def acall(body: Json, timeout: float | None = None) -> Json:
    """The same for asyncio. A task that is cancelled ignores the reply."""
    future: asyncio.Future[Json | None] = asyncio.get_running_loop().create_future()
    number = begin_call(body, future)
    try:
        reply = await asyncio.wait_for(future, timeout)
    finally:
        del Calls.open[number]
    if reply is None:
        raise CallFailed("the call to the store has failed")
    return reply
