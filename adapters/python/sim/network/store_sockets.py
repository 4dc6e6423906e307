"""Carries the bytes of connections to the store; see programs/simulation/cluster/connections.h."""
import errno
from typing import Any

from wire import Json

from ..base.patching import RUNS_WHOLE_CLIENTS
from ..base.replacing import refuse_call
from ..sched.exits import Incarnation
from ..sched.scheduler import Scheduler
from . import addresses
from .addresses import Address
from .calls import Network
from .endpoints import Connection

ERRORS = {"refused": errno.ECONNREFUSED, "reset": errno.ECONNRESET, "timeout": errno.ETIMEDOUT}


class StoreConnection(Connection):
    """The constructor dials. `name` has the address as the code has written it."""

    def __init__(self, name: str, remote: Address, keepalive_us: int = 0) -> None:
        if not RUNS_WHOLE_CLIENTS:
            refuse_call(f"a connection to {name} is opened, where no node is",
                        "only a simulation can run this client of the store", search_only=True)
        Network.dialled += 1
        self.number, self.is_connecting = Network.dialled, True
        super().__init__(addresses.own_number(), addresses.client_port(self.number), remote[1])
        self.remote, Network.to_store[self.number] = remote, self
        self.report("dial", address=name, **({"keepalive": keepalive_us} if keepalive_us else {}))

    def report(self, event: str, **members: Any) -> None:
        # A library's global may keep a connection of an earlier start.
        if Network.to_store.get(self.number) is self and not Scheduler.is_dropping:
            Network.socket_events.append({"socket": self.number, "event": event, **members})

    def set_keepalive(self, keepalive_us: int) -> None:
        self.report("keepalive", keepalive=keepalive_us)

    def transmit(self, data: bytes) -> None:
        if data:
            Network.store_writes += 1
            return self.report("data", data=data.hex())
        self.report("end")
        self.forget()

    def flush(self) -> None:
        """Runs at the end of each step, for a subclass whose client writes to a real socket."""

    def forget(self) -> None:
        if Network.to_store.get(self.number) is self:
            del Network.to_store[self.number]

    def take_event(self, request: Json) -> None:
        event = request["event"]
        if event == "data":
            self.arrived.append(bytes.fromhex(request["data"]))
        elif event == "open":
            self.is_connecting = False
        elif event == "end":
            self.has_ended = True
            Incarnation.note_call(has_failed=True)
        else:
            self.forget()
            self.fail(ERRORS[event])
            Incarnation.note_call(has_failed=True)
        self.notify()


def deliver(request: Json) -> None:
    if end := Network.to_store.get(request["socket"]):
        end.take_event(request)


def flush() -> None:
    for end in list(Network.to_store.values()):
        end.flush()


def events() -> list[Json]:
    """A pool closes its sockets in the order of a set, which would differ between processes."""
    return sorted(Network.socket_events, key=lambda one: int(one["socket"]))
