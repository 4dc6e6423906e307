"""Holds a node's side of the network, sends its messages, and hands each reply to its call.

A simulation numbers its calls. A search cannot, since each heartbeat would be a new message. There
a reply has the digest of its call, so an old reply may answer a new, equal call. That would invent
stale reads, so a call names the client for which it is made.

Each body has a packet, which the receiver reads and traces hide. All its other members are only for
traces.
"""
import hashlib
import math
from typing import Any, NamedTuple

import wire
from wire import Json, WireStep

from .. import choice
from ..base import remarks
from ..base.failures import refuse
from ..clock.interface import Time
from ..sched.ballots import Ballots
from ..sched.exits import Writes
from ..sched.scheduler import Scheduler, current_client
from .addresses import own_number

PACKET = "on_socket"
FOR_CLIENT = "for_client"


class Call(NamedTuple):
    peer: int
    key: Any  # This is a number in a simulation, and otherwise a digest.
    owner: Any = None  # The caller's `take_reply` gets the reply's packet, or None after a failure.


class NetworkGlobals:
    has_store = False
    has_short_connections = False  # The adapter passes this to sim.main.

    def __init__(self) -> None:
        self.begin()
        self.begin_step({})

    def begin(self) -> None:
        self.ports: dict[tuple[str, int], Any] = {}  # The keys have "TCP" or "UDP".
        self.descriptors: dict[int, Any] = {}
        self.calls: list[Call] = []
        self.connections: set[Any] = set()  # The code has not closed these yet.
        self.local: list[Json] = []  # The node has sent these messages to itself.
        self.unsettled: list[Any] = []  # These functions run when all threads wait.
        # A connection may still add to its latest message, unless the disk has changed since.
        self.drafts: dict[Any, tuple[Json, int]] = {}
        self.local_callers: dict[int, object] = {}  # Each has called its own node for a client.
        # Only a simulation uses the rest.
        self.numbers_calls = False
        self.last_number = self.nonce = 0
        self.streams: dict[tuple[str, bool], Any] = {}
        self.heard: set[object] = set()
        self.dialled = 0  # The node has opened this many connections to the store.
        self.to_store: dict[int, Any] = {}  # Scrutineer still knows these, by their numbers.

    def begin_step(self, request: Json) -> None:
        self.given_up: list[int] = []
        self.socket_events: list[Json] = []
        self.dials = self.store_writes = 0
        self.failing_dial = request["at"] if request.get("fail") == "dial" else 0

    def next_number(self) -> int:
        self.last_number += 1
        return self.last_number

    def incarnation(self) -> int:
        """Returns a number that tells this start of the node from all others."""
        self.nonce = self.nonce or 1 + Scheduler.host.choose(2**31)
        return self.nonce


Network = NetworkGlobals()


def is_searching() -> bool:
    return Time.clock.waiting_handlers_max < math.inf


def remark(text: str) -> None:
    """Points out something that real code would meet too, but that hints at a mistake."""
    choice.explain(text)
    if is_searching():
        remarks.omit_runs(text)


def has_room(waiting: int, what: str) -> bool:
    """A search loses a message if too many wait, since its copies would pile up."""
    if waiting < (most := Time.clock.waiting_handlers_max):
        return True
    wire.bound(f"a message is lost if {most} {what} wait at its node")
    return False


def need_thread() -> None:
    if Scheduler.current is Scheduler.outside:
        refuse("the network is used outside a node's threads", "imports and views must not use it")


def outbox_for(dest: str) -> list[Json]:
    return Network.local if dest == Scheduler.host.name else WireStep.sent


def send(peer: int, shown: Json, packet: Json, owner: object = None, **ids: int) -> None:
    if Network.has_store and not is_searching() and peer != own_number():
        wire.bound("a simulation with a store carries no messages between nodes")
    message: Json = {"dest": Scheduler.host.nodes[peer], **ids, "body": {**shown, PACKET: packet}}
    if peer != own_number():
        Ballots.note_send(shown)
    outbox_for(message["dest"]).append(message)
    if owner:
        Network.drafts[owner] = message, Writes.count


def withdraw(owner: object) -> Json:
    """Takes the owner's latest message back if nobody can tell. Returns its packet, or else {}."""
    message, writes = Network.drafts.pop(owner, ({}, -1))
    if writes != Writes.count:
        return {}
    outbox = outbox_for(message["dest"])
    outbox[:] = [one for one in outbox if one is not message]
    for call in [one for one in Network.calls if one.owner is owner][-1:]:
        Network.calls.remove(call)
    return dict(message["body"][PACKET])


def digest_of(packet: Json) -> str:
    return hashlib.sha256(ascii(sorted(packet.items())).encode()).hexdigest()[:24]


def call(peer: int, shown: Json, packet: Json, owner: object) -> None:
    if Network.numbers_calls:
        Network.calls.append(Call(peer, Network.next_number(), owner))
        return send(peer, shown, packet, owner, id=Network.last_number)
    key = digest_of(packet)
    # A call of this step stays open, or else two loops that retry would fail each other for ever.
    if is_searching() and (older := find(peer, key)) and older.owner not in Network.drafts:
        wire.bound("of two equal open calls to one peer, the older fails")
        end(older, None)
    Network.calls.append(Call(peer, key, owner))
    send(peer, shown, packet, owner)


def name_client(peer: int, owner: object) -> Json:
    """Returns the member of a call's packet that names its client, if it has one."""
    if not (client := current_client()):
        return {}
    if peer == own_number():
        Network.local_callers[client] = owner
    return {FOR_CLIENT: client}


def clients_of_local_calls() -> list[int]:
    """Returns the clients for which the node has an open call to itself."""
    return [client for client, owner in Network.local_callers.items()
            if any(one.owner is owner for one in Network.calls)]


def reply(to: Call, shown: Json, packet: Json, owner: object = None) -> None:
    if Network.numbers_calls:
        send(to.peer, shown, packet, owner, reply_to=to.key)
    else:
        send(to.peer, shown, {**packet, "in_reply_to": to.key}, owner)


def find(peer: int, key: object) -> Call | None:
    return next((one for one in Network.calls if one.key == key and one.peer == peer), None)


def end(call: Call | None, packet: Json | None) -> None:
    if call and call in Network.calls:
        Network.calls.remove(call)
        call.owner.take_reply(packet)


def give_up(owner: object) -> None:
    if Network.numbers_calls:
        Network.given_up += [one.key for one in Network.calls if one.owner is owner]
    Network.calls = [one for one in Network.calls if one.owner is not owner]


def in_order() -> list[Call]:
    """Returns the open calls in an order that does not depend on the node's history."""
    return sorted(Network.calls, key=lambda one: one[:2])


def fail_all() -> None:
    """Takes the input `fail`. A preemption picks a single call instead."""
    failing = in_order()
    if len(failing) > 1 and (way := choice.choose(choice.Kind.FAILING_CALL, len(failing) + 1)):
        choice.explain("only one of the open calls fails")
        failing = [failing[way - 1]]
    for one in failing:
        end(one, None)
