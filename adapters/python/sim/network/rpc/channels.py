"""Replaces the channels of grpc and grpc.aio.

A generator describes each call, and yields what it waits for. A thread or a task then drives it.
"""
import asyncio
import contextlib
import functools
import re
import threading
import time
from collections.abc import Callable, Generator
from typing import Any

import grpc._channel

from ...base.replacing import refuse_call
from ...base.unsupported import refusal, stands_in_for
from ...sched import scheduler
from ...sched.exits import injected
from ...sched.scheduler import Scheduler
from ...standin.isolation import NETWORK
from .. import calls, endpoints, labels, traffic, wsgi
from . import messages
from .messages import ADVICE, CONNECT, STREAM

RECONNECT_S = 1
TARGET = re.compile(r"(?:dns:/*|ipv[46]:)?(?:\[(.*)\]|([^:/,]*))(?::(\d+))?")
Waits = Generator[tuple[Any, Any], None, None]  # Each has an end or None, and a timeout.


def address_in(target: str) -> tuple[str, int]:
    match = TARGET.fullmatch(target) or refuse_call(*NETWORK)
    return match[1] or match[2], int(match[3] or 443)


class Exchange:
    code = details = ""  # The code is the name of a status, once the call has ended.
    trailers: Any = ()
    end: Any = None
    response: Any = None
    is_lost = is_cancelled = False

    def __init__(self, method: "Method", request: Any, timeout: float | None = None,
                 metadata: Any = None, credentials: Any = None, wait_for_ready: bool | None = None,
                 compression: Any = None) -> None:
        self.method, channel = method, method.channel
        if channel.is_closed:
            raise channel.misuse("Cannot invoke RPC on closed channel!")
        message = messages.encoded((method.name, messages.pairs_of(metadata)), request,
                                   messages.serialized(request, method.serializer))
        channel.exchanges.append(self)
        self.waits = self.run(message, timeout, wait_for_ready)
        self.wait = next(self.waits, None)  # A refusal now still has the user's line.

    def run(self, message: Any, timeout: Any, waits_for_ready: bool | None) -> Waits:
        deadline = time.monotonic() + timeout if waits_for_ready and timeout is not None else None

        def left_s() -> Any:
            return timeout if deadline is None else max(deadline - time.monotonic(), 0)

        while waits_for_ready:
            yield from self.attempt(CONNECT, messages.encoded((CONNECT, ()), b"", b""), left_s())
            if self.code not in ("OK", "UNAVAILABLE") or (
                    self.code == "OK" and self.method.name == CONNECT):
                return
            waits_for_ready, self.code = self.code != "OK", ""
            if waits_for_ready:
                yield None, RECONNECT_S if deadline is None else min(RECONNECT_S, left_s())
        yield from self.attempt(self.method.name, message, left_s())
        if self.code == "OK" and self.method.deserializer:
            self.response = self.method.deserializer(self.response)

    def attempt(self, name: str, message: Any, timeout: Any) -> Waits:
        head, self.is_lost = ("DEADLINE_EXCEEDED", "Deadline Exceeded", ()), True
        try:
            if not self.code and (type(timeout) not in (int, float) or timeout > 0):
                host, port = address_in(self.method.channel.target)
                end: Any = traffic.dial(host, port, is_http=True, is_grpc=True)
                with contextlib.closing(end) as self.end:
                    shown = {"type": labels.type_name(name.rpartition("/")[2]), **message[0]}
                    calls.call(end.peer, shown, end.packet("grpc", message[1]), end)
                    yield end, timeout
                    if end.is_readable():
                        head, self.response = messages.read(end)
                        self.is_lost = not head
        except OSError as error:
            head = "UNAVAILABLE", str(error.strerror), ()
        if not self.code:
            self.code, self.details, self.trailers = head or ("UNAVAILABLE", "Socket closed", ())
        self.end = None

    def finish(self) -> None:
        with self:
            while self.wait:
                end, timeout = self.wait
                if end:
                    endpoints.wait([end], end.is_readable, timeout)
                else:
                    time.sleep(timeout)
                self.wait = next(self.waits, None)

    async def afinish(self) -> None:
        with self:
            while self.wait:
                end, timeout = self.wait
                if not (end and end.is_readable()):
                    await (endpoints.next_change(end, timeout) if end else asyncio.sleep(timeout))
                self.wait = next(self.waits, None)

    def __enter__(self) -> None:
        """Whatever ends the wait also ends the call."""

    def __exit__(self, *_: object) -> None:
        self.waits.close()
        self.cancel()
        if self in self.method.channel.exchanges:
            self.method.channel.exchanges.remove(self)

    def cancel(self, details: str = "") -> bool:
        if self.code:
            return False
        self.code, self.details = "CANCELLED", details or "Locally cancelled by application!"
        self.is_cancelled = not details
        if self.end and not Scheduler.is_dropping:
            self.end.close()
            self.end.take((), has_ended=True)
        return True


class RpcError(grpc._channel._InactiveRpcError):  # type: ignore[misc]  # Much code catches it.
    """As in the library, one object is the call, its future and its error."""

    def __init__(self, exchange: Exchange) -> None:
        self.args, self.exchange = (), exchange
        self.ended: threading.Event | None = None  # Only a future has this.
        self.callbacks: list[Callable[[RpcError], object]] = []

    def __hash__(self) -> int:
        return 0  # With addresses, a set's order would differ between processes.

    def _repr(self) -> str:
        return f'<RPC with StatusCode.{self.exchange.code}: "{self.exchange.details}">'

    def _run(self, ended: threading.Event) -> None:
        self.exchange.finish()
        ended.set()
        while self.callbacks:
            try:
                self.callbacks.pop(0)(self)
            except Exception as error:  # The library only logs it.
                if error is not self:
                    wsgi.note_error()

    def _outcome(self, timeout: float | None = None) -> Exchange:
        if self.ended and not self.done() and not self.ended.wait(timeout):
            raise injected(grpc.FutureTimeoutError())
        return self.exchange

    def exception(self, timeout: float | None = None) -> Any:
        if self._outcome(timeout).is_cancelled:
            raise grpc.FutureCancelledError
        if self.exchange.code != "OK":
            return injected(self) if self.exchange.is_lost else self

    def result(self, timeout: float | None = None) -> Any:
        if self.exception(timeout):
            raise self
        return self.exchange.response

    def add_done_callback(self, fn: Callable[["RpcError"], object]) -> None:
        fn(self) if self.done() else self.callbacks.append(fn)

    def code(self) -> Any:
        return grpc.StatusCode[self._outcome().code]

    def details(self) -> str:
        return self._outcome().details

    def trailing_metadata(self) -> Any:
        return self._outcome().trailers

    def done(self) -> bool:
        return bool(self.exchange.code)

    def running(self) -> bool:
        return not self.done()

    def cancel(self) -> bool:
        return self.exchange.cancel()

    def cancelled(self) -> bool:
        return self.exchange.is_cancelled

    debug_error_string, is_active, initial_metadata = details, running, tuple
    time_remaining = add_callback = refusal("the context of a call is used", ADVICE)


@stands_in_for(grpc.aio.UnaryUnaryCall, ADVICE)
class AsyncCall:
    def __init__(self, exchange: Exchange) -> None:
        self.exchange = exchange
        self.task = asyncio.get_event_loop().create_task(exchange.afinish(), name="call")

    def __hash__(self) -> int:
        return hash(self.task)

    def __await__(self) -> Generator[Any, None, Any]:
        try:
            yield from self.task
        except asyncio.CancelledError:  # The task may not have begun.
            self.exchange.__exit__()
            raise
        done = self.exchange
        if done.is_cancelled:
            raise asyncio.CancelledError
        if done.code == "OK":
            return done.response
        error = grpc.aio.AioRpcError(grpc.StatusCode[done.code], grpc.aio.Metadata(),
                                     grpc.aio.Metadata(*done.trailers), done.details, done.details)
        raise injected(error) if done.is_lost else error

    async def code(self) -> Any:
        await asyncio.wait([self.task])
        return grpc.StatusCode[self.exchange.code]

    done, cancel, cancelled = RpcError.done, RpcError.cancel, RpcError.cancelled


class Method:
    def __init__(self, channel: "BaseChannel", method: str, request_serializer: Any = None,
                 response_deserializer: Any = None, _registered_method: bool = False) -> None:
        self.channel, self.name = channel, method
        self.serializer, self.deserializer = request_serializer, response_deserializer


class BlockingMethod(Method):
    exchange = Exchange

    def __call__(self, *args: Any, **options: Any) -> Any:
        return self.with_call(*args, **options)[0]

    def with_call(self, *args: Any, **options: Any) -> tuple[Any, RpcError]:
        exchange = self.exchange(self, *args, **options)
        exchange.finish()
        call = RpcError(exchange)
        return call.result(), call

    def future(self, *args: Any, **options: Any) -> RpcError:
        call = RpcError(self.exchange(self, *args, **options))
        call.ended = threading.Event()
        strand = scheduler.spawn(functools.partial(call._run, call.ended), "call")
        strand.is_daemon = True
        Scheduler.woken.remove(strand)  # It is not a worker, since a late reply covers its delays.
        return call


class AsyncMethod(Method):
    def __call__(self, request: Any, **options: Any) -> AsyncCall:
        return AsyncCall(Exchange(self, request, **options))


class Stream(Method):
    """A stub may have streams, as long as no run calls one."""

    __call__ = with_call = future = refusal(*STREAM)


class BaseChannel:
    method: type[Method]
    misuse: type[Exception]
    link: Any = None  # Only a channel to the store keeps a connection.
    is_closed = False

    def __init__(self, target: str, options: Any = None, compression: Any = None,
                 interceptors: Any = None) -> None:
        if interceptors or "methodConfig" in dict(options or ()).get("grpc.service_config", ""):
            refuse_call("a channel has interceptors or a methodConfig", "make it without these")
        self.target, self.options = target, dict(options or ())
        self.exchanges: list[Exchange] = []

    @classmethod
    def secure(cls, target: str, credentials: Any, *args: Any, **options: Any) -> "BaseChannel":
        return cls(target, *args, **options)

    def unary_unary(self, *args: Any, **options: Any) -> Any:
        return self.method(self, *args, **options)

    def unary_stream(self, method: str, *_: object, **__: object) -> Stream:
        return Stream(self, method)

    stream_unary = stream_stream = unary_stream

    def _close(self, details: str = "") -> None:
        self.is_closed = True
        for exchange in self.exchanges:
            exchange.cancel(details)


@stands_in_for(grpc.Channel, ADVICE)
class Channel(BaseChannel):
    method, misuse = BlockingMethod, ValueError

    def close(self, *_: object) -> None:
        self._close("Channel closed!")

    def __enter__(self) -> "Channel":
        return self

    __exit__ = close


@stands_in_for(grpc.aio.Channel, ADVICE)
class AsyncChannel(BaseChannel):
    method, misuse = AsyncMethod, grpc.aio.UsageError

    async def channel_ready(self) -> None:
        await self.unary_unary(CONNECT)(b"", wait_for_ready=True)

    async def close(self, grace: float | None = None) -> None:
        if grace and self.exchanges:
            refuse_call("a channel with open calls is closed with a grace", "await these first")
        self._close()

    async def __aenter__(self) -> "AsyncChannel":
        return self

    async def __aexit__(self, *_: object) -> None:
        self._close()


@stands_in_for(grpc.Future, ADVICE)
class Readiness:
    def __init__(self, channel: Channel) -> None:
        self.channel = channel

    def result(self, timeout: float | None = None) -> None:
        try:
            self.channel.unary_unary(CONNECT)(b"", timeout, wait_for_ready=True)
        except grpc.RpcError as error:
            raise grpc.FutureTimeoutError from error
