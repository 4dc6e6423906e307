"""Lets the event loop wait for sockets. asyncio's own transports and streams then run on them."""
import asyncio
import functools
import re
import types
from collections.abc import Callable
from typing import Any

from ..base import patching
from ..standin.event_loop import Loop
from . import selecting, sockets
from .endpoints import Endpoint, of_network

SelectorLoop: Any = asyncio.SelectorEventLoop
BORROWED = re.compile(r"_?sock_(?!sendfile).*|(add|remove)_(reader|writer)|_(start|stop)_serving|"
                      r"_accept_connection.*|_make_(socket|ssl|datagram)_transport|_ensure_fd.*|"
                      r"create_(connection|server|datagram_endpoint)|connect_accepted_socket|"
                      r"start_tls|create_unix_connection")


class Watch:
    """Runs a callback in each round of its loop, as long as a socket is ready."""

    def __init__(self, end: Endpoint, reads: bool, loop: Loop, handle: asyncio.Handle) -> None:
        self.end, self.reads, self.loop, self.handle = end, reads, loop, handle
        self.is_scheduled = False

    def is_ready(self) -> bool:
        if self.handle.cancelled() or self.end.is_closed or self.loop.is_closed():
            return False
        return self.end.is_readable() if self.reads else self.end.is_writable()

    def __call__(self) -> None:
        if not self.is_scheduled and self.is_ready():
            self.is_scheduled = True
            self.loop.call_soon(self.run)

    def run(self) -> None:
        if self.is_ready():
            self.handle._run()
        self.is_scheduled = False
        self()


def add_watch(loop: Any, reads: bool, file: Any, callback: Any, *args: Any,
              context: Any = None) -> asyncio.Handle:
    remove_watch(loop, reads, file)
    handle = asyncio.Handle(callback, args, loop, context)
    watch = Watch(selecting.end_of(file), reads, loop, handle)
    watch.end.watchers.append(watch)
    watch()
    return handle


def remove_watch(loop: Loop, reads: bool, file: Any) -> bool:
    end = file != -1 and selecting.find_end(file)
    for one in end.watchers if end else ():
        if isinstance(one, Watch) and one.reads == reads and one.loop is loop:
            one.handle.cancel()
            one.end.watchers.remove(one)
            return True
    return False


async def getaddrinfo(_: Loop, host: Any, port: Any, **options: int) -> list[Any]:
    return sockets.getaddrinfo(host, port, **options)


async def sock_connect(loop: Loop, sock: Any, address: Any) -> None:
    try:
        await SelectorLoop.sock_connect(loop, sock, address)
    except ConnectionError as error:  # asyncio has made this error from a number.
        raise of_network(error)


def report_to_handler(real: Callable[..., None]) -> Callable[..., None]:
    """Makes an exception in a protocol's method count like one in any other callback."""
    def fatal_error(transport: Any, error: BaseException, *message: str) -> None:
        real(transport, error, *message)
        if not isinstance(error, OSError):
            transport._loop.call_exception_handler({"handle": None, "exception": error})
    return fatal_error


def install() -> None:
    patching.require(SelectorLoop, "_add_reader", "_remove_reader", "_add_writer", "_remove_writer")
    members = {name: getattr(SelectorLoop, name)
               for name in filter(BORROWED.fullmatch, dir(SelectorLoop))}
    for name, reads in ("reader", True), ("writer", False):
        members["_add_" + name] = functools.partialmethod(add_watch, reads)
        members["_remove_" + name] = functools.partialmethod(remove_watch, reads)
    # Transports need the last two only for a check of their users, and for their repr.
    members.update(getaddrinfo=getaddrinfo, sock_connect=sock_connect,
                   _transports=property(lambda _: {}),
                   _selector=types.SimpleNamespace(get_key={}.__getitem__))
    for name, member in members.items():
        setattr(Loop, name, member)
    patching.wrap(patching.original(asyncio.selector_events, "_SelectorTransport"), "_fatal_error",
                  report_to_handler)
