"""Defines what the adapter's `start` gets and returns."""
import contextlib
import dataclasses
from collections.abc import Callable, Mapping, Sequence
from typing import Any

import wire
from wire import Json

from ..base.failures import refuse
from ..clock import timestamps
from ..clock.interface import Time
from ..network import addresses
from ..sched import exits
from ..sched.ballots import Ballots
from ..standin import disk
from . import operations


@dataclasses.dataclass
class Node:
    """The adapter's `start` returns it. `run`, `on_message`, `put` and `get` may be `async`."""

    run: Callable[[], Any] | None = None  # This runs as the node's main thread.
    leads: Callable[[], object] | None = None  # This decides the view's `role`.
    view: Callable[[], Json] | None = None  # Properties read what this returns.
    on_message: Callable[[str, Json], Any] | None = None  # This handles a peer's message.
    app: Any = None  # This WSGI or ASGI application is served on the node's address.
    # A client writes or reads the register of docs/adapters.md. Both fail by raising an exception.
    put: Callable[[str], Any] | None = None
    get: Callable[[], Any] | None = None  # This returns None for the empty register.
    work: Sequence[Callable[..., Any]] = ()  # Only a leader may run these functions.
    # An operator may call these at any time. "add" and "remove" get the name of a node.
    operations: Mapping[str, Callable[..., Any]] = dataclasses.field(default_factory=dict)


class Host(disk.Host):
    """Refuses a timestamp in a message, since the receiver has another clock."""

    @property
    def number(self) -> int:
        """The first node has the number 0."""
        return self.nodes.index(self.name)

    @property
    def addresses(self) -> list[str]:
        return [addresses.texts_of(number)[0] for number in range(len(self.nodes))]

    @property
    def address(self) -> str:
        return self.addresses[self.number]

    @property
    def peer_addresses(self) -> list[str]:
        return [one for number, one in enumerate(self.addresses) if number != self.number]

    def send(self, dest: str, body: Json) -> None:
        if dest not in self.nodes:
            refuse(f"a message goes to {dest!r}", f"the nodes are {', '.join(self.nodes)}")
        Ballots.note_send(body)
        if not wire.WireStep.is_replay:
            super().send(dest, timestamps.to_wire(body, False, "a message"))

    def store(self, value: Any) -> None:
        if not Time.clock.has_shared_epoch:
            with contextlib.suppress(RecursionError):  # `to_wire` will report the cycle.
                value = disk.with_marks(value)
        value = timestamps.to_wire(value, False, "the disk")
        exits.begin_write()
        super().store(value)


def checked_node(node: object) -> Node:
    if not isinstance(node, Node) or node.leads is node.view is None and not node.work:
        refuse(f"start returns {type(node).__name__}", "return a sim.Node with leads or view")
    if not isinstance(node.work, (list, tuple)):
        refuse("the work of sim.Node is not a list", "write work=[FUNCTION, ...]")
    operations.checked(node.operations)
    for name, one in vars(node).items():
        if one is not None and not callable(one) and name not in ("work", "operations"):
            refuse(f"sim.Node has {name}={one!r}", "pass the function, and do not call it")
    if (node.put is None) != (node.get is None):
        refuse("sim.Node has only one of put and get",
               "give it both, since only a read can show whether a write has taken effect")
    return node
