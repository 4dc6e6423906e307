"""Has what the kernel keeps for a socket: its port, what has arrived, and who waits for that."""
import asyncio
import errno
import itertools
import os
from collections.abc import Callable, Sequence
from typing import Any

from ..base.patching import RUNS_WHOLE_CLIENTS
from ..clock.interface import Alarm, alarms_after
from ..sched.exits import Error, Incarnation, injected
from ..sched.scheduler import Scheduler, Strand, block, wake
from ..standin import jitter
from . import addresses, calls
from .addresses import Address
from .calls import Call, Network


def misuse(number: int) -> OSError:
    return OSError(number, os.strerror(number))


def of_network(error: Error) -> Error:
    """If nobody catches a peer's error, that is not a panic. fatal_errors.py judges a store's."""
    if not RUNS_WHOLE_CLIENTS:
        return injected(error)
    Incarnation.note_call(has_failed=True)
    return error


def failure(number: int) -> OSError:
    return of_network(misuse(number))


def timed_out() -> OSError:
    return of_network(TimeoutError("timed out"))


def free_port(protocol: str, choice: int) -> int:
    """A real port seldom comes again, so a late reply must not reach the next socket.

    A search has no counter, and lets the caller's `choice` decide.
    """
    if Network.numbers_calls:
        choice = Network.incarnation() + Network.next_number()
    for port in map(addresses.client_port, range(choice, choice + addresses.CLIENT_PORTS)):
        if (protocol, port) not in Network.ports:
            return port
    raise misuse(errno.EADDRNOTAVAIL)


class Endpoint:
    """A new socket of TCP has this base class, until it listens or connects."""

    protocol = "TCP"
    remote: Address | None = None
    port = error = 0
    is_closed = is_shut = False
    is_call = False  # A timeout is the deadline of a call.

    def __init__(self) -> None:
        self.watchers: list[Any] = []  # Each is a strand, or a function to call.

    def is_readable(self) -> bool:
        return True

    def is_writable(self) -> bool:
        return True

    def notify(self) -> None:
        for one in list(self.watchers):
            if isinstance(one, Strand):
                wake(one)
            else:
                one()

    def raise_error(self) -> None:
        number, self.error = self.error, 0
        if number:
            raise failure(number)

    def bind(self, port: int) -> None:
        if Network.ports.setdefault((self.protocol, port), self) is not self:
            raise misuse(errno.EADDRINUSE)
        self.port = port
        Scheduler.takes_messages |= not Network.has_store

    def unbind(self) -> None:
        if Network.ports.get((self.protocol, self.port)) is self:
            del Network.ports[self.protocol, self.port]

    def close(self) -> None:
        """As on Linux, this wakes no thread that waits for the socket."""
        self.is_closed = True
        self.unbind()

    def set_keepalive(self, keepalive_us: int) -> None:
        """Only a connection to the store can go silent for ever."""

    def name_deadline(self, alarm: Alarm) -> None:
        if self.is_call and not Network.has_store:
            alarm.input = "expire"


def wait(ends: Sequence[Endpoint], is_ready: Callable[[], object], timeout: float | None) -> bool:
    """Returns False after the timeout."""
    if not is_ready():
        timeout = jitter.waited(timeout)
    if is_ready() or timeout == 0:
        return bool(is_ready())
    alarms, strand = alarms_after(timeout), Scheduler.current
    for end, alarm in itertools.product(ends, alarms):
        end.name_deadline(alarm)
    for end in ends:
        end.watchers.append(strand)
    try:
        while not isinstance(block(alarms), Alarm) and not is_ready():
            pass
    finally:
        for end in ends:
            end.watchers.remove(strand)
    return bool(is_ready())


async def next_change(end: Endpoint, timeout: float | None = None) -> None:
    """Lets a task wait for the next `notify`, or for the timeout."""
    loop: Any = asyncio.get_running_loop()
    event = asyncio.Event()
    timer = None if timeout is None else loop.call_later(timeout, event.set)
    for alarm in loop.alarms:
        if alarm.handle is timer:
            end.name_deadline(alarm)
    end.watchers.append(event.set)
    try:
        await event.wait()
    finally:
        end.watchers.remove(event.set)
        if timer:
            timer.cancel()


class Connection(Endpoint):
    """One end of a connection of TCP. A subclass carries its bytes."""

    is_connecting = False
    has_ended = False  # No more bytes will arrive.
    is_broken = False  # Writes fail.

    def __init__(self, peer: int, port: int, remote_port: int) -> None:
        super().__init__()
        self.peer, self.port, self.remote_port = peer, port, remote_port
        self.remote = addresses.ip_of(peer), remote_port
        self.arrived: list[bytes] = []  # Each write of the peer is one entry.
        Network.connections.add(self)

    def transmit(self, data: bytes) -> None:
        """Sends the bytes. With none, it sends the news of `is_shut` or `is_closed`."""
        raise NotImplementedError

    def is_readable(self) -> bool:
        return bool(self.arrived or self.has_ended)

    def is_writable(self) -> bool:
        return not self.is_connecting

    def take(self, texts: Sequence[str], has_ended: bool) -> None:
        self.arrived += [text.encode("latin-1") for text in texts if text]
        self.has_ended |= has_ended
        self.notify()

    def fail(self, number: int) -> None:
        self.error = 0 if self.has_ended else number
        self.is_broken, self.is_connecting = True, False
        self.take((), has_ended=True)

    def read(self, size: int | None = None, keeps: bool = False) -> bytes:
        """Returns bytes of one write, since much code counts on that."""
        if not self.arrived:
            self.raise_error()
            return b""
        data = self.arrived[0][:size]
        if not keeps:
            self.arrived[:1] = filter(None, [self.arrived[0][len(data):]])
        return data

    def write(self, data: bytes) -> None:
        self.raise_error()
        if self.is_shut or self.is_broken:
            raise (misuse if self.is_shut else failure)(errno.EPIPE)
        if data:
            self.transmit(data)

    def shut(self) -> None:
        was_shut, self.is_shut = self.is_shut, True
        if not (was_shut or self.is_broken):
            self.transmit(b"")

    def close(self) -> None:
        self.is_closed = self.is_shut = True
        if self in Network.connections and not Scheduler.is_dropping:
            Network.connections.remove(self)
            if not self.is_broken:
                self.transmit(b"")


class PairEnd(Connection):
    """One end of `socket.socketpair`. Its bytes arrive at once."""

    other: "PairEnd"

    def __init__(self) -> None:
        super().__init__(addresses.own_number(), 0, 0)

    def transmit(self, data: bytes) -> None:
        self.other.is_broken |= self.is_closed
        self.other.take([data.decode("latin-1")], has_ended=not data)


class Listener(Endpoint):
    def __init__(self) -> None:
        super().__init__()
        self.pending: list[Connection] = []

    def admit(self, connection: Connection) -> None:
        self.pending.append(connection)
        self.notify()

    def is_readable(self) -> bool:
        return bool(self.pending or self.is_shut)

    def is_writable(self) -> bool:
        return False

    def close(self) -> None:
        super().close()
        while self.pending:
            self.pending.pop(0).close()


def note_closed_port(protocol: str, port: int) -> None:
    calls.remark(f"a message comes to {protocol} port {port}, where its receiver does not listen")


def listener_for(call: Call, port: int, type_name: str) -> Listener | None:
    """Refuses the call if nobody listens on the port."""
    if isinstance(listener := Network.ports.get(("TCP", port)), Listener):
        return listener
    note_closed_port("TCP", port)
    calls.reply(call, {"type": type_name + "Reply", "error": "connection refused"},
                {"error": errno.ECONNREFUSED})
    return None
