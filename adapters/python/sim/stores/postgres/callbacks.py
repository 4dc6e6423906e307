"""Runs psycopg2 on the bridges of libpq.py. It lets a callback of ours do all of its waiting."""
import functools
import threading
import time
from collections.abc import Callable
from typing import Any

from ...base import patching
from ...network import endpoints
from .libpq import Bridge, bridge_of, without_own_address

# These methods of connections and cursors hold a real lock of the connection while they wait.
WAITING = ("commit rollback close reset set_session set_client_encoding set_isolation_level "
           "execute executemany callproc fetchone fetchmany fetchall scroll").split()


def in_turn(real: Callable[..., Any]) -> Callable[..., Any]:
    def method(self: Any, *arguments: Any, **options: Any) -> Any:
        with getattr(self, "connection", self)._turn:
            return real(self, *arguments, **options)
    return method


@functools.cache
def taking_turns(base: Any) -> Any:
    """Threads may share a connection, and one that waited for a real lock would stop them all."""
    return type(base.__name__, (base,), {
        name: in_turn(getattr(base, name)) for name in WAITING if hasattr(base, name)})


def connect_psycopg2(psycopg2: Any) -> None:
    extensions = psycopg2.extensions
    dialling: list[Bridge] = []  # libpq is about to connect for this bridge.

    def wait(connection: Any) -> None:
        deadline = None
        if dialling:
            bridge = dialling.pop()
            bridge.attach(connection.fileno())
            if (seconds := int(bridge.options.get("connect_timeout") or 0)) > 0:
                deadline = time.monotonic() + max(seconds, 2)
        while (state := connection.poll()) != extensions.POLL_OK:
            bridge = bridge_of(connection.fileno())
            is_ready = bridge.is_readable if state == extensions.POLL_READ else bridge.is_writable
            if not endpoints.wait([bridge], is_ready, deadline and deadline - time.monotonic()):
                raise endpoints.of_network(psycopg2.OperationalError("timeout expired"))

    class Connection(extensions.connection):  # type: ignore[misc,name-defined]
        @functools.cached_property
        def _turn(self) -> Any:
            return threading.RLock()

        def cursor(self, name: Any = None, cursor_factory: Any = None, *arguments: Any,
                   **options: Any) -> Any:
            kind = cursor_factory or self.cursor_factory or extensions.cursor
            kind = taking_turns(kind) if isinstance(kind, type) else kind
            return super().cursor(name, kind, *arguments, **options)

        def cancel(self) -> None:
            bridge_of(self.fileno()).cancel(self.get_backend_pid())

    @functools.cache
    def class_for(factory: Any) -> Any:
        is_own = isinstance(factory, type) and factory is not extensions.connection
        return taking_turns(type("connection", (factory,) * is_own + (Connection,), {}))

    def connecting(real: Callable[..., Any]) -> Callable[..., Any]:
        def connect(text: str, connection_factory: Any = None, **options: Any) -> Any:
            dialling.append(bridge := Bridge(extensions.parse_dsn(text)))
            try:
                connection = real(extensions.make_dsn(**bridge.options),
                                  class_for(connection_factory), **options)
                if connection.async_:
                    dialling.pop().attach(connection.fileno())
                return connection
            except psycopg2.Error as error:
                dialling.clear()
                bridge.close()
                error.args = (without_own_address(str(error)),)
                raise
        return connect

    extensions.set_wait_callback(wait)
    patching.wrap(psycopg2, "_connect", connecting)
