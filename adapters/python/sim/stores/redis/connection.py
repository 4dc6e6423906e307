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

from wire import Json

from ... import store, versions
from ...base import patching
from ...base.replacing import refuse_call
from ...base.unsupported import refusal
from ...sched.scheduler import Scheduler
from ...state.registry import PARTS, ClientFrames, make_opaque, omit_frames
from .. import backoff, calls
from .link import Link, bodies_of
from .replies import REJECTIONS, parsed, rejection_of

# The state omits these variables. They feed metrics, or repeat what an outer frame has.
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


class SimulatedConnection:
    """Implements what the connections for threads and for asyncio have in common."""

    store_class: type[store.Store]
    link: Link
    encoder: Any
    socket_timeout: float | None
    is_connected = True

    def __del__(self) -> None:
        """There is no socket to close."""

    @property
    def retry(self) -> Any:
        return self.simulated_retry

    @retry.setter
    def retry(self, retry: Any) -> None:
        self.simulated_retry = copy.copy(retry)
        patching.wrap(self.simulated_retry, "_backoff", TickBackoff)

    def pack_commands(self, commands: Iterable[Sequence[Any]]) -> list[Json]:
        calls.need_store(self.store_class)
        return bodies_of(self.encoder, list(commands))

    def pack_command(self, *arguments: Any) -> list[Json]:
        return self.pack_commands([arguments])

    def enqueue(self, bodies: list[Json]) -> None:
        if not all(isinstance(one, dict) for one in bodies):
            refuse_call("bytes are written to a connection of Redis", "use send_command")
        at_restart(self.link.close)
        self.link.bodies += bodies

    def fail(self, body: Json, error: BaseException) -> None:
        """Raises what the real connection raises, or leaves the server's error as the reply."""
        if isinstance(error, store.CallFailed):
            kind = calls.pick_failure(["connection_error"], [
                one for one in REJECTIONS
                if rejection_of(body, one) and not isinstance(error, calls.ReplyLost)])
            if kind in REJECTIONS:
                return self.link.end_call(body, rejection_of(body, kind))
        self.link.close()
        if isinstance(error, TimeoutError):
            raise redis.TimeoutError(str(error)) from error
        if isinstance(error, store.CallFailed):
            raise redis.ConnectionError(str(error)) from error
        raise error

    def next_reply(self, disable_decoding: bool) -> Any:
        reply = self.link.replies.pop(0)
        value = parsed(reply, self.link.target["protocol"], self.encoder, disable_decoding)
        if isinstance(value, redis.ResponseError):
            raise value from (store.CallFailed() if reply in REJECTIONS.values() else None)
        return value


class Connection(SimulatedConnection):
    def connect(self) -> None:
        """A failure to connect looks like a failed call, so connecting needs no step."""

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
                reply = calls.call(body, self.socket_timeout)
            except BaseException as error:
                self.fail(body, error)
            else:
                self.link.take(body, reply)
        return self.next_reply(disable_decoding)


def awaitable(method: Callable[..., Any]) -> Callable[..., Any]:
    async def call(*arguments: Any, **options: Any) -> Any:
        return method(*arguments, **options)
    return call


class AsyncConnection(SimulatedConnection):
    connect = awaitable(Connection.connect)
    disconnect = awaitable(Connection.disconnect)
    can_read = can_read_destructive = awaitable(Connection.can_read)
    send_command = awaitable(Connection.send_command)
    send_packed_command = awaitable(Connection.send_packed_command)

    async def read_response(self, disable_decoding: bool = False, **_: object) -> Any:
        if body := self.link.next_call():
            try:
                reply = await calls.acall(body, self.socket_timeout)
            except BaseException as error:
                self.fail(body, error)
            else:
                self.link.take(body, reply)
        return self.next_reply(disable_decoding)


@functools.cache
def simulated_class(ours: type, real: Any) -> Any:
    return real if issubclass(real, ours) else type(real)(real.__name__, (ours, real), {})


def at_restart(cleanup: Callable[[], object]) -> None:
    """Registers a cleanup once. A client in a global outlives its node, so it must be reset."""
    if cleanup not in Scheduler.cleanups:
        Scheduler.cleanups.append(cleanup)


def renew(pool: Any) -> None:
    pool.reset()
    if hasattr(pool, "_condition"):  # It belongs to the event loop in which it was first awaited.
        pool._condition = asyncio.Condition()


def connect_pool(kind: Any, ours: type) -> None:
    real = patching.original(kind, "make_connection")

    def make_connection(pool: Any) -> Any:
        if getattr(pool, "cache", None) is not None:
            refuse_call("redis-py's client-side cache is used", "a search never invalidates it")
        pool.connection_class = simulated_class(ours, pool.connection_class)
        connection = real(pool)
        connection.link = Link(connection)
        connection.pid = getattr(pool, "pid", None)
        at_restart(functools.partial(renew, pool))
        return connection

    if "make_connection" in vars(kind):  # Otherwise the class inherits the patched method.
        patching.replace(kind, "make_connection", make_connection)
    if ours is Connection or redis.VERSION < (5, 0, 1):  # Later pools for asyncio have no check.
        # Each node has its own pid, which the pool would take for a fork.
        patching.replace(kind, "_checkpid", lambda _: None)


def without_random_id(real: Callable[..., None]) -> Callable[..., None]:
    """A pool draws an id for its metrics, which a report would name as the user's random id."""
    @functools.wraps(real)
    def make_pool(*arguments: Any, **options: Any) -> None:
        token_hex, secrets.token_hex = secrets.token_hex, lambda nbytes=None: "pool"
        try:
            real(*arguments, **options)
        finally:
            secrets.token_hex = token_hex
    return make_pool


class Info(dict[str, Any]):
    def __missing__(self, name: str) -> Any:
        refuse_call(f"{name} is read from the INFO of Redis", f"the store has {', '.join(self)}")

    def get(self, name: str, default: Any = None) -> Any:
        return self[name]


def guarding_info(real: Callable[..., Any]) -> Callable[..., Any]:
    def info(client: Any, *arguments: Any, **options: Any) -> Any:
        parse = client.response_callbacks["INFO"]
        if parse.__module__ != __name__:
            client.response_callbacks["INFO"] = lambda text, **_: Info(parse(text))
        return real(client, *arguments, **options)
    return info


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
        ClientFrames.variables[part.__name__] = NO_STATE


def connect_clients(store_class: type[store.Store]) -> None:
    versions.uses("redis-py", redis.__version__, store_class)
    SimulatedConnection.store_class = store_class
    patching.require(redis.backoff, "random")  # Our backoff.py replaces it to compute waits.
    for module, ours in (redis, Connection), (redis.asyncio, AsyncConnection):
        patching.require(module.Connection, "connect", "disconnect", "pack_command",
                         "pack_commands", "send_command", "send_packed_command", "read_response")
        patching.any_of(module.Connection, "can_read", "can_read_destructive")
        patching.wrap(module.ConnectionPool, "__init__", without_random_id)
        for pool in module.ConnectionPool, module.BlockingConnectionPool:
            connect_pool(pool, ours)
        patching.replace(module.client.PubSub, "execute_command", refusal(
            "a subscription of Redis is used", "in a search the store only answers"))
        patching.wrap(module.Redis, "info", guarding_info)
        describe_state(module)
    patching.replace(redis.client.Pipeline, "__del__", drop_pipeline)
    for name in "Script", "AsyncScript":
        patching.replace(patching.original(redis.commands.core, name), "__call__", run_script)
    PARTS[SimulatedConnection] = lambda connection: {
        name: one for name, one in vars(connection.link).items() if one}
    omit_frames(redis.Redis._send_command_parse_response, redis.Redis.parse_response)
