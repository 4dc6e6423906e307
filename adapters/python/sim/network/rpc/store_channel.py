"""Carries the calls of a blocking channel to etcd, on one socket to the store.

It dials and pings as the core of gRPC does. programs/stores/etcd/grpc_frames.h has the frames.
"""
import contextlib
import math
import random
import time
from collections.abc import Callable, Iterator
from typing import Any

import grpc

from ...base import patching
from ...sched import scheduler
from ...sched.exits import injected
from .. import endpoints, traffic
from ..endpoints import Connection, Endpoint
from . import channels, messages
from .messages import CONNECT

# These are the defaults of gRPC.
CONNECT_S, FIRST_BACKOFF_S, BACKOFF_MAX_S = 20, 1.0, 120
# A call that fails without a connection takes this long, since clients repeat it without a pause.
FAILURE_S = 0.1
CODES = {one.value[0]: one.name for one in grpc.StatusCode}


def in_background(work: Callable[[], object]) -> None:
    scheduler.spawn(work, "grpc").is_daemon = True


class Link(Endpoint):
    """Has the connection of a channel, and its open calls."""

    awaited = "the store"

    def __init__(self, channel: Any) -> None:
        super().__init__()
        self.address, self.options = channels.address_in(channel.target), channel.options
        self.state, self.opened, self.unread = "IDLE", 0, b""
        self.calls: dict[int, Call] = {}
        channel.exchanges.append(self)

    def connect(self) -> None:
        if self.state == "IDLE":
            self.end = self.dial()  # A refusal now still has the user's line.
            self.state = "CONNECTING"
            in_background(self.run)

    def dial(self) -> Connection:
        return traffic.dial(*self.address, is_http=True)

    def cancel(self, _: str) -> None:
        self.is_closed = True
        self.notify()

    def run(self) -> None:
        backoff_s = FIRST_BACKOFF_S
        while not self.is_closed:
            retry_at = time.monotonic() + backoff_s * random.uniform(0.8, 1.2)
            with contextlib.closing(self.end), contextlib.suppress(OSError):
                self.greet(time.monotonic() + max(backoff_s, CONNECT_S))
                self.become("READY")
                self.receive()
            if self.state == "READY":
                self.become("IDLE")
                for call in list(self.calls.values()):
                    call.conclude("UNAVAILABLE", "Socket closed")
                return
            self.become("TRANSIENT_FAILURE")
            backoff_s = min(backoff_s * 1.6, BACKOFF_MAX_S)
            if not endpoints.wait([self], lambda: self.is_closed, left_until(retry_at)):
                self.end = self.dial()

    def become(self, state: str) -> None:
        self.state = state
        self.notify()

    def waits_for(self, is_ready: Callable[[], object], deadline: float) -> bool:
        ends = [self, self.end]
        has_come = endpoints.wait(ends, lambda: is_ready() or self.is_closed, left_until(deadline))
        if self.is_closed:
            raise ConnectionAbortedError
        return has_come

    def greet(self, deadline: float) -> None:
        self.unread = b""
        if not self.waits_for(self.end.is_writable, deadline):
            raise TimeoutError
        self.write("hello")
        if not self.waits_for(self.end.is_readable, deadline):
            raise TimeoutError
        self.read()

    def receive(self) -> None:
        def hears_within(option: str, usual_ms: float) -> bool:
            length_s = self.options.get(f"grpc.keepalive_{option}_ms", usual_ms) / 1000
            return self.waits_for(self.end.is_readable, time.monotonic() + length_s)

        while True:
            if hears_within("time", math.inf):
                self.read()
            elif self.calls or self.options.get("grpc.keepalive_permit_without_calls"):
                self.write("ping")
                if not hears_within("timeout", 20_000):
                    return

    def read(self) -> None:
        if not (data := self.end.read()):
            raise ConnectionResetError
        self.unread += data
        while b"\n" in self.unread:
            head, _, rest = self.unread.partition(b"\n")
            _, kind, number, size, text = head.decode().split(" ", 4)
            if len(rest) < int(size):
                break
            message, self.unread = rest[:int(size)], rest[int(size):]
            if call := self.calls.get(int(number)):
                call.take(kind, text, message)

    def write(self, kind: str, number: int = 0, text: str = "", message: bytes = b"") -> None:
        with contextlib.suppress(OSError):  # The thread that reads meets the failure too.
            self.end.write(f"gRPC {kind} {number} {len(message)} {text}\n".encode() + message)


def left_until(deadline: float) -> float | None:
    return None if deadline == math.inf else max(deadline - time.monotonic(), 0)


class Call(channels.Exchange, Endpoint):
    """A unary call is a stream of one message."""

    awaited, is_call = "the reply from the store", True
    number = 0  # The store knows the stream once this is set.

    def __init__(self, method: Any, request: Any, timeout: float | None = None,
                 metadata: Any = None, credentials: Any = None, wait_for_ready: bool | None = None,
                 compression: Any = None) -> None:
        Endpoint.__init__(self)
        self.method, self.request, self.waits_for_ready = method, request, wait_for_ready
        if method.channel.is_closed:
            error = ValueError("Cannot invoke RPC on closed channel!")
            # This ends the watcher of python-etcd3 whenever its client is closed, which is no bug.
            raise injected(error) if method.name.endswith("/Watch") else error
        self.link: Link = method.channel.link or Link(method.channel)
        method.channel.link = self.link
        self.link.connect()
        method.channel.exchanges.append(self)
        self.text = method.name + " hasleader" * ("hasleader" in dict(metadata or ()))
        self.deadline = math.inf if timeout is None else time.monotonic() + timeout
        self.arrived: list[Any] = []

    def wait_for(self, is_ready: Callable[[], object], *others: Endpoint) -> None:
        if not endpoints.wait([self, *others], lambda: self.code or is_ready(),
                              left_until(self.deadline)):
            self.conclude("DEADLINE_EXCEEDED", "Deadline Exceeded")

    def await_connection(self) -> None:
        link = self.link
        while not self.code and link.state != "READY":
            link.connect()
            if (state := link.state) == "TRANSIENT_FAILURE" and not self.waits_for_ready:
                time.sleep(FAILURE_S)
                self.conclude("UNAVAILABLE", "failed to connect to all addresses")
            self.wait_for(lambda: link.state != state, link)
        if not self.code:
            link.opened += 1
            self.place, link.calls[link.opened] = link.opened, self

    def send(self, request: Any) -> None:
        if not self.code:
            kind, self.number = "message" if self.number else "open", self.place
            self.link.write(kind, self.number, self.text,
                            messages.serialized(request, self.method.serializer))

    def send_all(self) -> None:
        self.await_connection()
        for request in self.request:
            self.send(request)
            if self.code:
                return
        if self.number and not self.code:
            self.link.write("close", self.number)
        else:
            self.conclude("OK", "")

    def take(self, kind: str, text: str, message: bytes) -> None:
        if kind == "message":
            self.arrived.append(message)
            return self.notify()
        code, _, details = text.partition(" ")
        self.number = 0
        self.conclude(CODES[int(code)], details)

    def next_response(self) -> Any:
        parse = self.method.deserializer or bytes
        return parse(self.arrived.pop(0))

    def finish(self) -> None:
        self.await_connection()
        if self.method.name == CONNECT:
            return self.conclude("OK", "")
        self.send(self.request)
        self.wait_for(bool)
        if self.code == "OK":
            self.response = self.next_response()

    def conclude(self, code: str, details: str) -> None:
        if self.code:
            return
        self.code, self.details = code, details
        self.is_lost = code in ("UNAVAILABLE", "DEADLINE_EXCEEDED")
        self.link.calls = {place: one for place, one in self.link.calls.items() if one is not self}
        self.method.channel.exchanges = [
            one for one in self.method.channel.exchanges if one is not self]
        if self.number and self.link.state == "READY" and isinstance(self.method, StreamMethod):
            self.link.write("cancel", self.number)
        self.notify()

    def cancel(self, details: str = "") -> bool:
        if self.code:
            return False
        self.is_cancelled = not details
        self.conclude("CANCELLED", details or "Locally cancelled by application!")
        return True


class Responses(channels.RpcError):
    exchange: Call

    def __iter__(self) -> Iterator[Any]:
        return self

    def __next__(self) -> Any:
        call = self.exchange
        call.wait_for(lambda: call.arrived)
        if call.arrived and call.code != "CANCELLED":
            return call.next_response()
        if call.code == "OK":
            raise StopIteration
        raise injected(self) if call.is_lost else self


class UnaryMethod(channels.BlockingMethod):
    exchange = Call


class StreamMethod(channels.Method):
    def __call__(self, *args: Any, **options: Any) -> Responses:
        call = Call(self, *args, **options)
        in_background(call.send_all)
        return Responses(call)


def install() -> None:
    def choose(kind: type, real: Any, channel: Any, name: str, *args: Any, **options: Any) -> Any:
        is_for_store = name.startswith("/etcdserverpb.") or (
            name == CONNECT and traffic.is_store(*channels.address_in(channel.target)))
        return (kind if is_for_store else real)(channel, name, *args, **options)

    patching.wrap(channels.Channel, "unary_unary",
                  lambda real: lambda *args, **more: choose(UnaryMethod, real, *args, **more))
    patching.wrap(channels.Channel, "stream_stream",
                  lambda real: lambda *args, **more: choose(StreamMethod, real, *args, **more))
