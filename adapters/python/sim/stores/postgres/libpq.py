"""Connects libpq to a simulated socket, so that psycopg and psycopg2 (callbacks.py) run whole.

libpq is written in C, and calls the kernel itself. So it connects to a local socket of this very
process, and a bridge copies the bytes. The drivers wait in `select` or in the event loop, where
libpq's descriptor stands for its bridge.
"""
import _socket
import array
import contextlib
import fcntl
import functools
import os
import posix
import re
import socket
import struct
import sys
import termios
from collections.abc import Callable
from typing import Any

from wire import Json

from ...base import patching
from ...network import endpoints, selecting, sockets
from ...network.calls import need_thread
from ...network.store_sockets import StoreConnection
from ...sched.scheduler import Scheduler
from ...standin.isolation import open_for_imports

PORT, CANCEL_REQUEST = 5432, 80877102
# These options only say how to reach the server, or how to trust it.
IGNORED = re.compile(r"ssl.*|gss.*|krb.*|require.*|channel_binding|service.*|passfile")
KEEPALIVE = {"keepalives_idle": 7200, "keepalives_interval": 75, "keepalives_count": 9}
OWN_ADDRESS = re.compile(r'on socket "@scrutineer-[^"]*"')
real_pid, real_stat = posix.getpid, posix.fstat

# libpq would apply the variables of the user's own server. The code still finds them in os.environ.
for variable in "PGSERVICE", "PGOPTIONS":
    posix.unsetenv(variable)


@functools.cache
def listener(pid: int) -> tuple[_socket.socket, str]:
    """Returns a socket, and its name as a host. Each fork of the process needs its own."""
    # Processes in different containers may have the same id, but never the same inode.
    with open_for_imports():
        real = _socket.socket(socket.AF_UNIX)
        name = f"scrutineer-libpq-{pid}-{real_stat(real.fileno()).st_ino}"
        real.bind(f"\0{name}/.s.PGSQL.{PORT}")
    real.listen()
    real.setblocking(False)
    return real, "@" + name


def accepted() -> _socket.socket | None:
    """Returns our end of the connection that libpq has just opened."""
    with contextlib.suppress(BlockingIOError), open_for_imports():
        while True:
            real = _socket.socket(fileno=getattr(listener(real_pid())[0], "_accept")()[0])
            caller = real.getsockopt(socket.SOL_SOCKET, socket.SO_PEERCRED, 12)
            if struct.unpack("3i", caller)[0] == real_pid():
                real.setblocking(False)
                return real
    return None


def without_own_address(text: str) -> str:
    return OWN_ADDRESS.sub("of PostgreSQL", text)


class Bridge(StoreConnection):
    """The constructor dials what the options of a connection name."""

    def __init__(self, options: Json) -> None:
        need_thread()
        host = str(options.get("host") or options.get("hostaddr") or os.environ.get("PGHOST", ""))
        host = host.split(",")[0] or "localhost"
        port = int(str(options.get("port") or PORT).split(",")[0] or PORT)
        idle, interval, count = (int(options.get(name) or 0) or usual
                                 for name, usual in KEEPALIVE.items())
        keepalive_s = 0 if str(options.get("keepalives")) == "0" else idle + interval * count
        self.target = f"{host}:{port}", (sockets.resolve(host, port), port)
        self.options = {name: one for name, one in options.items() if not IGNORED.fullmatch(name)}
        self.options.update(host=listener(real_pid())[1], hostaddr="", port=PORT, password="none",
                            user=options.get("user") or "app", gssencmode="disable",
                            sslmode="disable")
        self.real: _socket.socket | None = None
        self.descriptor, self.unsent = -1, b""
        super().__init__(*self.target, keepalive_s * 10**6)

    def attach(self, descriptor: int) -> None:
        """Takes libpq's descriptor, once libpq has begun to connect."""
        self.real, self.descriptor = accepted(), descriptor
        selecting.bridges[descriptor] = self
        Scheduler.cleanups.append(self.drop)

    def drop(self) -> None:
        if self.real:
            self.real.close()
        self.real = None

    def flush(self) -> None:
        if not self.real:
            return
        with contextlib.suppress(BlockingIOError, BrokenPipeError):
            while self.arrived:
                self.read(self.real.send(self.arrived[0], socket.MSG_NOSIGNAL))
            if self.has_ended:
                self.real.shutdown(socket.SHUT_WR)
        with contextlib.suppress(BlockingIOError):
            with contextlib.suppress(ConnectionResetError):
                while data := self.real.recv(65536):
                    self.unsent += data
            self.drop()
        if self.unsent and not (self.is_connecting or self.is_broken or self.is_closed):
            self.transmit(self.unsent)
            self.unsent = b""
        if not self.real:
            self.close()

    def is_readable(self) -> bool:
        self.flush()
        unread = array.array("i", [1])
        if self.real and not self.has_ended:
            fcntl.ioctl(self.descriptor, termios.FIONREAD, unread)
        return unread[0] > 0

    def is_writable(self) -> bool:
        self.flush()
        return super().is_writable()

    def cancel(self, pid: int) -> None:
        """Does what PQcancel does. The store's key for a cancel is the id of the process."""
        other = StoreConnection(*self.target)
        with contextlib.closing(other), contextlib.suppress(OSError):
            endpoints.wait([other], other.is_writable, None)
            other.write(struct.pack(">4i", 16, CANCEL_REQUEST, pid, pid))
            endpoints.wait([other], other.is_readable, None)


def bridge_of(descriptor: int) -> Bridge:
    bridge: Bridge = selecting.bridges[descriptor]
    return bridge


# ---- psycopg

class Cancel:
    def __init__(self, connection: Any) -> None:
        self.cancel = functools.partial(bridge_of(connection.socket).cancel, connection.backend_pid)


def stop_polling(kind: Any) -> None:
    """A wait wakes ten times a second to see Ctrl-C, which would cost most of a run's steps."""
    defaults = kind.wait.__defaults__
    if defaults and defaults[0] == 0.1:
        kind.wait.__defaults__ = (24 * 3600, *defaults[1:])
    # The timeout of a dial has whole seconds, and is tested at each such interval.
    if hasattr(module := sys.modules[kind.wait.__module__], "_WAIT_INTERVAL"):
        patching.replace(module, "_WAIT_INTERVAL", 1.0)


def connect_psycopg(psycopg: Any) -> None:
    def starting(real: Callable[[bytes], Any]) -> Callable[[bytes], Any]:
        def connect_start(text: bytes) -> Any:
            bridge = Bridge(psycopg.conninfo.conninfo_to_dict(text.decode()))
            connection = real(psycopg.conninfo.make_conninfo(**bridge.options).encode())
            if connection.status == psycopg.pq.ConnStatus.BAD:
                bridge.close()
            else:
                bridge.attach(connection.socket)
            return connection
        return connect_start

    patching.wrap(psycopg.pq.PGconn, "connect_start", lambda real: staticmethod(starting(real)))
    patching.replace(psycopg.pq.PGconn, "get_cancel", lambda connection: Cancel(connection))
    patching.wrap(psycopg.pq.PGconn, "error_message", lambda real: property(
        lambda self: without_own_address(real.fget(self).decode("latin-1")).encode("latin-1")))
    stop_polling(psycopg.Connection)
    stop_polling(psycopg.AsyncConnection)
    if hasattr(psycopg, "capabilities"):
        patching.replace(psycopg.capabilities, "has_cancel_safe", lambda *_, **__: False)
