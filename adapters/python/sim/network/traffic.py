"""Picks the kind of each new connection, and hands each message to the code for its kind."""
import errno

from wire import Json

from .. import choice
from ..base.failures import Failure, refuse
from ..base.places import here
from ..sched import scheduler
from ..sched.exits import Incarnation
from ..sched.scheduler import Scheduler
from . import addresses, calls, datagrams, exchanges, streams
from .addresses import Addresses
from .calls import PACKET, Call, Network
from .endpoints import Connection, failure, free_port
from .store_sockets import StoreConnection


def is_store(host: str, port: int) -> bool:
    return Addresses.has_store and addresses.is_foreign((addresses.resolve(host, port), port),
                                                        ("TCP", port) in Network.ports)


def dial(host: str, port: int, is_http: bool, is_grpc: bool = False,
         keepalive_us: int = 0) -> Connection:
    calls.need_thread()
    target = (addresses.resolve(host, port), port), ("TCP", port) in Network.ports
    if not is_grpc and is_store(host, port):
        return StoreConnection(f"{Addresses.names.get(host, host)}:{port}", target[0], keepalive_us)
    peer = addresses.node_at(*target)
    if peer != addresses.own_number():
        Network.dials += 1
        if Network.dials == Network.failing_dial:
            choice.explain(f"the connection to {Scheduler.host.nodes[peer]} is refused{here()}")
            raise failure(errno.ECONNREFUSED)
    if is_http:
        return exchanges.HttpCaller(peer, addresses.FIRST_CLIENT_PORT, port)
    if Network.numbers_calls:
        stream = streams.Stream(peer, free_port("TCP", 0), port)
        stream.dial()
        return stream
    if not Network.has_short_connections:
        refuse("a connection of TCP is opened", "a search cannot number its bytes. If each "
               "connection has one request and at most one reply, and a copy of a request does no "
               "harm, give sim.main short_connections=True", search_only=not Network.has_store)
    caller = exchanges.ShortCaller(peer, addresses.FIRST_CLIENT_PORT, port)
    Network.unsettled.append(caller.settle)
    return caller


def is_for_socket(request: Json) -> bool:
    return "reply_to" in request or isinstance(request["body"], dict) and PACKET in request["body"]


def deliver(src: str, message: Json) -> None:
    peer, body = Scheduler.host.nodes.index(src), message["body"]
    packet = body and body[PACKET]
    if key := message.get("reply_to") or packet.get("in_reply_to"):
        return calls.end(calls.find(peer, key), packet)
    if packet["is"] == "datagram":
        return datagrams.take_datagram(peer, packet)
    call = Call(peer, message.get("id") or calls.digest_of(packet))
    if packet["is"] == "dial":
        streams.take_dial(call, packet)
    elif packet["is"] == "segment":
        streams.take_segment(call, packet, body["type"])
    else:
        with scheduler.working_for(packet.get(calls.FOR_CLIENT, 0)):
            exchanges.take_request(call, packet, body["type"])


def settle() -> None:
    """Ends a step. What the node has sent to itself arrives now, since no network lies between."""
    while (Network.unsettled or Network.local) and not (Failure.answer or Incarnation.exit):
        if Network.unsettled:
            Network.unsettled.pop(0)()
        else:
            Network.drafts.clear()
            deliver(Scheduler.host.name, Network.local.pop(0))
        scheduler.run_ready()
    Network.drafts.clear()


def listens() -> bool:
    """Says whether peers may reach the node. Beside a store, a port is for probes and metrics."""
    return bool(Network.ports) and not Network.has_store


def state() -> Json:
    if not (Network.ports or Network.connections or Network.descriptors):
        return {}
    return {"ports": [one for _, one in sorted(Network.ports.items())],
            "calls": [tuple(one) for one in calls.in_order()], "served": exchanges.count_served(),
            "descriptors": sorted(Network.descriptors.items())}
