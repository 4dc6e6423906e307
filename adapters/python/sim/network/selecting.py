"""Replaces `select` and `selectors`, which can then wait for the stand-ins of sockets."""
import errno
import select
import selectors
from collections.abc import Iterable
from typing import Any

from ..base import patching
from ..base.replacing import refuse_call
from ..base.unsupported import refusal
from ..standin.files.tree import FIRST_SOCKET
from . import endpoints
from .calls import Network
from .endpoints import Endpoint

# A driver in C has real descriptors (stores/postgres/libpq.py). A library may keep one of an
# earlier start, and then finds it closed.
bridges: dict[int, Any] = {}


def descriptor_of(file: Any) -> int:
    number: int = file if isinstance(file, int) else file.fileno()
    if number < 0:
        raise ValueError(f"file descriptor cannot be a negative integer ({number})")
    if number < FIRST_SOCKET and number not in bridges:
        refuse_call("the code waits for a file that is not a socket",
                    "select takes only sockets")
    return number


def find_end(file: Any) -> Endpoint | None:
    number = descriptor_of(file)
    return bridges.get(number) or Network.descriptors.get(number - FIRST_SOCKET)


def end_of(file: Any) -> Endpoint:
    if end := find_end(file):
        return end
    raise endpoints.misuse(errno.EBADF)


def select_sockets(readers: Iterable[Any], writers: Iterable[Any], _: object,
                   timeout: float | None = None) -> tuple[list[Any], list[Any], list[Any]]:
    if timeout is not None and type(timeout) in (int, float) and timeout < 0:
        raise ValueError("timeout must be non-negative")
    reading, writing = ([(one, end_of(one)) for one in some] for some in (readers, writers))

    def ready() -> tuple[list[Any], list[Any], list[Any]]:
        return ([one for one, end in reading if end.is_readable()],
                [one for one, end in writing if end.is_writable()], [])

    endpoints.wait([end for _, end in reading + writing], lambda: any(ready()), timeout)
    return ready()


class Poll:
    def __init__(self) -> None:
        self.masks: dict[int, int] = {}

    def register(self, file: Any, mask: int = select.POLLIN | select.POLLOUT) -> None:
        self.masks[descriptor_of(file)] = mask

    modify = register

    def unregister(self, file: Any) -> None:
        del self.masks[descriptor_of(file)]

    def events_of(self, number: int) -> int:
        if not (end := find_end(number)):
            return select.POLLNVAL
        events = select.POLLIN * end.is_readable() | select.POLLOUT * end.is_writable()
        return events & self.masks[number] | (select.POLLERR | select.POLLHUP) * bool(end.error)

    def ready(self) -> list[tuple[int, int]]:
        return [(one, self.events_of(one)) for one in sorted(self.masks) if self.events_of(one)]

    def poll(self, timeout: float | None = None) -> list[tuple[int, int]]:
        seconds = None if timeout is None or timeout < 0 else timeout / 1000
        endpoints.wait(list(filter(None, map(find_end, self.masks))), self.ready, seconds)
        return self.ready()


class Selector(selectors.SelectSelector):
    def _select(self, readers: set[int], writers: set[int], _: object, timeout: Any) -> Any:
        """Ignores a socket that was closed, as epoll does."""
        return select_sockets(sorted(filter(find_end, readers)), sorted(filter(find_end, writers)),
                              (), timeout)


def install() -> None:
    patching.require(selectors.SelectSelector, "_select")
    for name in patching.any_of(selectors, "DefaultSelector", "SelectSelector", "PollSelector",
                                "EpollSelector"):
        patching.replace(selectors, name, Selector)
    patching.replace(select, "select", select_sockets)
    patching.replace(select, "poll", Poll)
    patching.replace(select, "epoll", refusal("epoll is used", "use the module selectors"))
