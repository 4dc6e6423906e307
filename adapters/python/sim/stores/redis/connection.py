"""Connects redis-py to the store, beneath its pools, retries, pipelines and response callbacks.

A pool makes a subclass of the connection that it would make anyway. The real constructor works out
the timeouts and the retries, and only the methods that would use a socket are ours.
"""
import asyncio
import contextlib
import copy
import functools
import secrets
from collections.abc import Callable, Iterable, Sequence
from typing import Any

import redis
import redis.asyncio

import wire
from wire import Json

from . import backoff, store, versions
from .gaps import refusal
from .places import refuse
from .redis_calls import Link, bodies_of
from .redis_replies import REJECTIONS, parsed, rejection_of
from .scheduler import Scheduler
from .state import PARTS, Plumbing, make_opaque, pass_over

# These variables feed redis-py's metrics, or are closures over what an outer frame has too.
NO_STATE = ("start_time", "start_time_acquired", "start_time_created", "actual_retry_attempts",
            "failure_callback", "do", "fail")


class TickBackoff:
    """Asks the client's own backoff, and answers in whole ticks."""

    def __init__(self, real: Any) -> None:
        self.real = real

    def reset(self) -> None:
        """`waits` begins anew each time, so nothing is left to forget."""

    def waits(self, failures: int) -> list[float]:
        self.real.reset()
        return [self.real.compute(number) for number in range(1, failures + 1)]

    def compute(self, failures: int) -> float:
        return backoff.pick_seconds(
            backoff.ticks_of_last(redis.backoff, functools.partial(self.waits, failures)))


class Played:
    """What the connections of threads and of asyncio have in common."""

    store_class: type[store.Store]
    link: Link
    encoder: Any
    socket_timeout: float | None
    is_connected = True

    def __del__(self) -> None:
        """There is no socket to close."""

    @property
    def retry(self) -> Any:
        return self.played_retry

    @retry.setter
    def retry(self, retry: Any) -> None:
        self.played_retry = copy.copy(retry)
        self.played_retry._backoff = TickBackoff(retry._backoff)

    def pack_commands(self, commands: Iterable[Sequence[Any]]) -> list[Json]:
        store.need_store(self.store_class)
        return bodies_of(self.encoder, list(commands))

    def pack_command(self, *arguments: Any) -> list[Json]:
        return self.pack_commands([arguments])

    def enqueue(self, bodies: list[Json]) -> None:
        if not all(isinstance(one, dict) for one in bodies):
            refuse("bytes are written to a connection of Redis", "use send_command")
        if not store.has_retries():
            self.retry._retries = 0
        at_end_of_life(self.link.close)
        self.link.bodies += bodies

    def fail(self, body: Json, error: BaseException) -> None:
        """Raises what the real connection raises, or leaves the server's error as the reply."""
        if isinstance(error, store.CallFailed):
            kind = store.pick_failure(["connection_error"],
                                      [one for one in REJECTIONS if rejection_of(body, one)])
            if kind in REJECTIONS:
                return self.link.end_call(body, rejection_of(body, kind))
        # In earlier editions, a watch outlives the cancellation of its task's call.
        if isinstance(error, OSError) or store.has_retries():
            self.link.close()
        if isinstance(error, TimeoutError):
            self.note_slow_connect()
            raise redis.TimeoutError(str(error)) from error
        if isinstance(error, store.CallFailed):
            raise redis.ConnectionError(str(error)) from error
        raise error

    def note_slow_connect(self) -> None:
        limit = getattr(self, "socket_connect_timeout", None)
        if self.retry._retries and limit and self.socket_timeout and limit > self.socket_timeout:
            wire.bound(f"redis-py connects again at once after a timeout, but a real connect may "
                       f"take {limit:g}s; let socket_connect_timeout be at most socket_timeout")

    def next_reply(self, disable_decoding: bool) -> Any:
        reply = self.link.replies.pop(0)
        value = parsed(reply, self.link.protocol, self.encoder, disable_decoding)
        if isinstance(value, redis.ResponseError):
            raise value from (store.CallFailed() if reply in REJECTIONS.values() else None)
        return value


class Connection(Played):
    def connect(self) -> None:
        """A connect that fails looks like a call that fails, so it is no step of its own."""

    def disconnect(self, *_: object, **__: object) -> None:
        self.link.close()

    def can_read(self, timeout: float = 0) -> bool:
        return bool(self.link.replies or self.link.bodies)

    def send_command(self, *arguments: Any, **_: object) -> None:
        self.enqueue(self.pack_command(*arguments))

    def send_packed_command(self, command: list[Json], check_health: bool = True) -> None:
        self.enqueue(command)

    def read_response(self, disable_decoding: bool = False, **_: object) -> Any:
        if body := self.link.next_call():
            try:
                reply = store.call(body, self.socket_timeout)
            except BaseException as error:
                self.fail(body, error)
            else:
                self.link.take(body, reply["value"])
        return self.next_reply(disable_decoding)


def awaitable(method: Callable[..., Any]) -> Callable[..., Any]:
    async def call(*arguments: Any, **options: Any) -> Any:
        return method(*arguments, **options)
    return call


class AsyncConnection(Played):
    connect = awaitable(Connection.connect)
    disconnect = awaitable(Connection.disconnect)
    can_read = can_read_destructive = awaitable(Connection.can_read)
    send_command = awaitable(Connection.send_command)
    send_packed_command = awaitable(Connection.send_packed_command)

    async def read_response(self, disable_decoding: bool = False, **_: object) -> Any:
        if body := self.link.next_call():
            try:
                reply = await store.acall(body, self.socket_timeout)
            except BaseException as error:
                self.fail(body, error)
            else:
                self.link.take(body, reply["value"])
        return self.next_reply(disable_decoding)


@functools.cache
def played(ours: type, real: Any) -> Any:
    return real if issubclass(real, ours) else type(real)(real.__name__, (ours, real), {})


def at_end_of_life(cleanup: Callable[[], object]) -> None:
    """A client in a global serves all lives of all nodes, and each must find it unused."""
    if cleanup not in Scheduler.cleanups:
        Scheduler.cleanups.append(cleanup)


def renew(pool: Any) -> None:
    pool.reset()
    if hasattr(pool, "_condition"):  # It belongs to the event loop in which it was first awaited.
        pool._condition = asyncio.Condition()


def connect_pool(kind: Any, ours: type) -> None:
    real = kind.make_connection

    def make_connection(pool: Any) -> Any:
        if getattr(pool, "cache", None) is not None:
            refuse("redis-py's client-side cache is used", "the fake never invalidates it")
        pool.connection_class = played(ours, pool.connection_class)
        connection = real(pool)
        connection.link = Link(int(getattr(connection, "protocol", None) or 2))
        connection.pid = getattr(pool, "pid", None)
        # Earlier editions ignored the connection's own default. An import knows no edition yet.
        if not store.has_retries() and Scheduler.current is not Scheduler.outside:
            connection.socket_timeout = pool.connection_kwargs.get("socket_timeout")
        at_end_of_life(functools.partial(renew, pool))
        return connection

    if "make_connection" in vars(kind):
        kind.make_connection = make_connection
    kind._checkpid = lambda _: None  # Each node has its own pid, but none has forked.


def without_random_id(real: Callable[..., None]) -> Callable[..., None]:
    """A pool draws an id for its metrics, which a report would name as the user's random id."""
    @functools.wraps(real)
    def make_pool(*arguments: Any, **options: Any) -> None:
        token_hex = secrets.token_hex
        if store.has_retries():  # In earlier editions, the next token depends on that draw.
            secrets.token_hex = lambda nbytes=None: "pool"
        try:
            real(*arguments, **options)
        finally:
            secrets.token_hex = token_hex
    return make_pool


def drop_pipeline(pipeline: Any) -> None:
    """A finalizer must not wait for UNWATCH, so the watch ends with its connection."""
    with contextlib.suppress(AttributeError):
        pipeline.connection.disconnect()
        pipeline.reset()


def run_script(script: Any, keys: Any = None, args: Any = None, client: Any = None) -> Any:
    """Sends the text, because a server's cache of scripts would multiply the states."""
    client = script.registered_client if client is None else client
    return client.eval(script.script, len(keys or ()), *keys or (), *args or ())


def describe_state(module: Any) -> None:
    make_opaque(module.Redis, module.ConnectionPool)
    PARTS[module.client.Pipeline] = lambda pipeline: {
        name: one for name, one in vars(pipeline).items() if name != "response_callbacks"}
    PARTS[module.retry.Retry] = lambda retry: {"retries": retry._retries}
    for part in module.client, module.connection, module.retry:
        Plumbing.variables[part.__name__] = NO_STATE


def connect_clients(store_class: type[store.Store]) -> None:
    versions.uses("redis-py", redis.__version__)
    Played.store_class = store_class
    for module, ours in (redis, Connection), (redis.asyncio, AsyncConnection):
        module.ConnectionPool.__init__ = without_random_id(module.ConnectionPool.__init__)
        for pool in module.ConnectionPool, module.BlockingConnectionPool:
            connect_pool(pool, ours)
        for name in "pubsub", "monitor":
            setattr(module.Redis, name, refusal(
                "a subscription or a connection of Redis is used",
                "the fake takes commands, scripts and transactions"))
        describe_state(module)
    redis.client.Pipeline.__del__ = drop_pipeline
    for name in "Script", "AsyncScript":
        setattr(getattr(redis.commands.core, name), "__call__", run_script)
    PARTS[Played] = lambda connection: {
        name: one for name, one in vars(connection.link).items() if one}
    pass_over(redis.Redis._send_command_parse_response, redis.Redis.parse_response)
