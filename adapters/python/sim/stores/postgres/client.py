"""Patches psycopg, so that its connections, cursors and transactions run on our links."""
import sys
from collections.abc import Callable, Generator
from typing import Any

import psycopg
from psycopg import _preparing, adapt, conninfo, pq, waiting

from ... import store, versions
from ...base import patching
from ...base.unsupported import refusal
from ...state.registry import PARTS, ClientFrames, make_opaque
from .. import calls
from .link import NO_NOTIFICATIONS, Link
from .pools import patch_pools

Steps = Generator[Any, Any, Any]
# These members never change, or the link shows them.
NO_STATE = {"_adapters", "_notice_handlers", "_notify_handlers", "_notifies_backlog", "_prepared",
            "_begin_statement", "cursor_factory", "server_cursor_factory", "row_factory", "_pool"}
CURSOR_STATE = ("_conn", "_results", "_pos", "_iresult", "_closed")


def connecting(store_class: type[store.Store]) -> Callable[..., Any]:
    def connect(kind: Any, text: str = "", *, autocommit: bool = False,
                prepare_threshold: int | None = 5, context: Any = None, row_factory: Any = None,
                cursor_factory: Any = None, **options: Any) -> Any:
        calls.need_store(store_class)
        calls.need_thread()
        connection = kind(Link(conninfo.conninfo_to_dict(options.pop("conninfo", text), **options)))
        connection._autocommit, connection.prepare_threshold = bool(autocommit), prepare_threshold
        connection.row_factory = row_factory or connection.row_factory
        connection.cursor_factory = cursor_factory or connection.cursor_factory
        if context:
            connection._adapters = adapt.AdaptersMap(context.adapters)
        return connection
    return connect


def wait(connection: Any, steps: Steps, *_: object, **__: object) -> Any:
    try:
        next(steps)
        while True:
            connection.pgconn.exchange()
            steps.send(waiting.Ready.R)
    except StopIteration as end:
        return end.value


async def wait_async(connection: Any, steps: Steps, *_: object, **__: object) -> Any:
    try:
        next(steps)
        while True:
            await connection.pgconn.exchange_async()
            steps.send(waiting.Ready.R)
    except StopIteration as end:
        return end.value


def patch_connections(store_class: type[store.Store]) -> None:
    connect = connecting(store_class)

    async def connect_async(kind: Any, *arguments: Any, **options: Any) -> Any:
        return connect(kind, *arguments, **options)

    async def cancel_async(connection: Any, **_: object) -> None:
        connection.pgconn.cancel()

    both: list[tuple[Any, Any, Any]] = [(psycopg.Connection, connect, wait),
                                        (psycopg.AsyncConnection, connect_async, wait_async)]
    for kind, connects, waits in both:
        patching.replace(kind, "connect", classmethod(connects))
        patching.replace(kind, "wait", waits)
        patching.replace(kind, "cancel", lambda connection: connection.pgconn.cancel())
        patching.replace(kind, "notifies", refusal("a notification is awaited", NO_NOTIFICATIONS))
        patching.replace(kind, "pipeline", refusal("psycopg's pipeline is used",
                                                   "the store takes one statement at a time"))
    setattr(psycopg.Connection, "cancel_safe", lambda connection, **_: connection.pgconn.cancel())
    setattr(psycopg.AsyncConnection, "cancel_safe", cancel_async)
    patching.replace(psycopg, "connect", psycopg.Connection.connect)


def as_one_transaction(real: Callable[..., Steps]) -> Callable[..., Steps]:
    """The real `executemany` uses a pipeline, whose statements succeed or fail together."""
    def execute_many(cursor: Any, *arguments: Any) -> Steps:
        connection = cursor._conn
        is_alone = connection.autocommit and (
            connection.pgconn.transaction_status == pq.TransactionStatus.IDLE)
        if is_alone:
            yield from connection._exec_command(b"BEGIN")
        try:
            yield from real(cursor, *arguments)
        except psycopg.Error:
            if is_alone and not connection.closed:
                yield from connection._exec_command(b"ROLLBACK")
            raise
        if is_alone:
            yield from connection._exec_command(b"COMMIT")
    return execute_many


def quoted(mark: bytes) -> Callable[[Any, Any], bytes]:
    return lambda _, data: mark + bytes(data).replace(mark, 2 * mark) + mark


def patch_statements() -> None:
    # The store prepares a statement at each use. A count of the uses would only add states.
    patching.replace(_preparing.PrepareManager, "get", lambda *_: (_preparing.Prepare.NO, b""))
    patching.replace(_preparing.PrepareManager, "maybe_add_to_cache", lambda *_: None)
    patching.replace(psycopg.Pipeline.__mro__[1], "is_supported", classmethod(lambda _: False))
    patching.wrap(psycopg.Cursor.__mro__[1], "_executemany_gen_no_pipeline", as_one_transaction)
    patching.wrap(adapt.Transformer, "get_dumper",
                  lambda real: lambda self, value, _: real(self, value, adapt.PyFormat.TEXT))
    # The real methods need a real connection, or else double each backslash.
    patching.wrap(pq.Escaping, "__init__", lambda real: lambda self, *_: real(self))
    patching.replace(pq.Escaping, "escape_literal", quoted(b"'"))
    patching.replace(pq.Escaping, "escape_identifier", quoted(b'"'))
    patching.replace(pq.Escaping, "escape_string", lambda _, data: bytes(data).replace(b"'", b"''"))
    patching.replace(pq.Escaping, "escape_bytea", lambda _, data: b"\\x" + data.hex().encode())


def describe_state() -> None:
    make_opaque(adapt.Transformer, adapt.AdaptersMap, psycopg._queries.PostgresQuery)
    PARTS[Link] = Link.parts
    PARTS[psycopg.BaseConnection] = lambda connection: {
        name: one for name, one in vars(connection).items() if name not in NO_STATE and one}
    PARTS[psycopg.Cursor.__mro__[1]] = lambda cursor: {
        name: getattr(cursor, name) for name in CURSOR_STATE}
    for name in list(sys.modules):
        if name.startswith("psycopg."):
            ClientFrames.variables[name] = ()


def connect_clients(store_class: type[store.Store]) -> None:
    versions.uses("psycopg", psycopg.__version__, store_class)
    patch_connections(store_class)
    patch_statements()
    describe_state()
    patching.when_imported("psycopg_pool", patch_pools)
