"""Replaces `socket.socket` for TCP and UDP, and the functions that resolve names."""
import _socket
import errno
import operator
import os
import socket
import ssl
import sys
import weakref
from collections.abc import Callable, Iterable
from typing import Any

from ..base import patching
from ..base.places import outward, owner_of
from ..base.replacing import refuse_call
from ..base.unsupported import refusal, stands_in_for
from ..sched.scheduler import Scheduler, lowest_free
from ..standin.chance.sources import Draws, is_plain
from ..standin.files.tree import FIRST_SOCKET
from ..standin.isolation import NETWORK
from . import addresses, calls, endpoints, traffic
from .addresses import LOOPBACK, Address, Addresses
from .calls import Network
from .datagrams import Mailbox
from .endpoints import Connection, Endpoint, Listener, PairEnd, misuse
from .socket_files import SocketFile, copy_into
from .store_sockets import StoreConnection

RealSocket: Any = socket.socket
HTTP_CLIENTS = ("http.client", "urllib3.", "httpcore", "aiohttp.", "aiohappyeyeballs.")
FLAGS = int(socket.MSG_PEEK | socket.MSG_DONTWAIT | socket.MSG_WAITALL | socket.MSG_NOSIGNAL)
# These are Linux's defaults for the seconds of silence, those between probes, and the probes.
KEEPALIVE = {socket.TCP_KEEPIDLE: 7200, socket.TCP_KEEPINTVL: 75, socket.TCP_KEEPCNT: 9}
TLS = ("TLS is used", "give the code addresses with http://, or switch its TLS off")


def is_for_http() -> bool:
    for frame in outward(sys._getframe(1)):
        if owner_of(frame.f_globals.get("__file__") or "<") == "user":
            break
        if frame.f_globals.get("__name__", "").startswith(HTTP_CLIENTS):
            return True
    return False


def checked(address: Any) -> Address:
    if not isinstance(address, tuple) or len(address) < 2:
        raise TypeError(f"AF_INET address must be tuple, not {type(address).__name__}")
    host, port = address[0], operator.index(address[1])
    if not 0 <= port < 2**16:
        raise OverflowError("port must be 0-65535.")
    return host.decode() if isinstance(host, bytes) else host, port


@stands_in_for(RealSocket, "replace the function that uses it")
class Socket:
    family: int
    type: int
    proto: int
    timeout: float | None
    _end: Any = None
    _host = ""
    _number = _io_refs = 0
    _closed = False
    _is_early = False  # An import has bound the socket, so a node has yet to open its port.

    def __init__(self, family: int = -1, type: int = -1, proto: int = 0,
                 fileno: int | None = None) -> None:
        if fileno is not None:
            refuse_call(*NETWORK)
        self.family = socket.AF_INET if family == -1 else family
        self.type, self.proto = socket.SOCK_STREAM if type == -1 else type & 0xF, proto
        is_blocking = type == -1 or not type & socket.SOCK_NONBLOCK
        self.timeout = socket.getdefaulttimeout() if is_blocking else 0.0
        self._options: dict[str, Any] = {}
        self._end = Mailbox() if self.type == socket.SOCK_DGRAM else Endpoint()

    def __repr__(self) -> str:
        return "<socket.socket>"

    def __hash__(self) -> int:
        return 0  # With addresses, a set's order would differ between processes.

    def _open_end(self, flags: int = 0) -> Any:
        if self._end.is_closed:
            raise misuse(errno.EBADF)
        is_known = self.family in (socket.AF_INET, socket.AF_INET6) and self.type in (
            socket.SOCK_STREAM, socket.SOCK_DGRAM) or self._has_path() and Addresses.has_store
        if not is_known or int(flags) & ~FLAGS:
            refuse_call(*NETWORK)
        if self._is_early and Scheduler.current is not Scheduler.outside:
            self._is_early = False
            self._bind(self._end.port)
        return self._end

    def _has_path(self) -> bool:
        return self.family == socket.AF_UNIX and self.type == socket.SOCK_STREAM

    def _keepalive_us(self) -> int:
        if not self._options.get(f"{socket.SOL_SOCKET:d} {socket.SO_KEEPALIVE:d}"):
            return 0
        idle, interval, count = (self._options.get(f"{socket.IPPROTO_TCP:d} {option:d}", usual)
                                 for option, usual in KEEPALIVE.items())
        return int(idle + interval * count) * 10**6

    def _dial(self, address: Any) -> Connection:
        if not self._has_path():
            return traffic.dial(*checked(address), is_for_http(), keepalive_us=self._keepalive_us())
        calls.need_thread()
        return StoreConnection(os.fsdecode(address), (addresses.STORE, 0))

    def _become(self, end: Endpoint) -> None:
        self._end.unbind()
        end.watchers, self._end = self._end.watchers, end
        if self._number:
            Network.descriptors[self._number] = end

    def _wait(self, is_ready: Callable[[], bool], flags: int = 0) -> None:
        timeout = 0 if flags and flags & socket.MSG_DONTWAIT else self.timeout
        if not endpoints.wait([self._end], is_ready, timeout):
            raise misuse(errno.EAGAIN) if timeout == 0 else endpoints.timed_out()

    def _bind(self, port: int) -> None:
        if Scheduler.current is Scheduler.outside:
            self._end.port, self._is_early = port, True
            EarlySockets.note(self)
        else:
            self._end.bind(port or endpoints.free_port(self._end.protocol, 0))

    def bind(self, address: Any) -> None:
        if self._has_path():
            refuse_call(*NETWORK)
        if self._open_end().port:
            raise misuse(errno.EINVAL)
        self._host, port = checked(address)
        self._bind(port)

    def listen(self, backlog: int = 0) -> None:
        end = self._open_end()
        if isinstance(end, (Mailbox, Connection)):
            raise misuse(errno.EOPNOTSUPP if isinstance(end, Mailbox) else errno.EINVAL)
        if not isinstance(end, Listener):
            self._become(Listener())
            self._bind(end.port)

    def accept(self) -> tuple["Socket", Address | None]:
        if isinstance(end := self._open_end(), Listener):
            self._wait(end.is_readable)
        if not isinstance(end, Listener) or end.is_shut:
            raise misuse(errno.EINVAL)
        accepted = Socket(self.family, self.type, self.proto)
        accepted._end = end.pending.pop(0)
        return accepted, accepted._end.remote

    def connect(self, address: Any) -> None:
        end = self._open_end()
        if isinstance(end, Mailbox):
            host, port = checked(address)
            end.remote = resolve(host, port), port
            return
        if isinstance(end, Connection) and not end.is_broken:
            raise misuse(errno.EALREADY if end.is_connecting else errno.EISCONN)
        self._become(self._dial(address))
        if self.timeout == 0 and self._end.is_connecting:
            raise misuse(errno.EINPROGRESS)
        self._wait(self._end.is_writable)
        self._end.raise_error()

    def connect_ex(self, address: Any) -> int:
        try:
            self.connect(address)
        except OSError as error:
            return error.errno or errno.EAGAIN
        return 0

    def send(self, data: Any, flags: int = 0) -> int:
        end, content = self._open_end(flags), bytes(memoryview(data))
        if not end.remote:
            raise misuse(errno.EDESTADDRREQ if isinstance(end, Mailbox) else errno.EPIPE)
        if isinstance(end, Mailbox):
            return self.sendto(content, end.remote)
        calls.need_thread()
        self._wait(end.is_writable, flags)
        end.write(content)
        return len(content)

    def sendall(self, data: Any, flags: int = 0) -> None:
        self.send(data, flags)

    def sendmsg(self, buffers: Iterable[Any], *more: object) -> int:
        return refuse_call(*NETWORK) if any(more) else self.send(b"".join(buffers))

    def sendto(self, data: Any, *flags_and_address: Any) -> int:
        *flags, address = flags_and_address
        if not isinstance(end := self._open_end(*flags), Mailbox):
            return self.send(data, *flags)
        end.send(content := bytes(memoryview(data)), checked(address))
        return len(content)

    def recvfrom(self, size: int, flags: int = 0) -> tuple[bytes, Address | None]:
        end, keeps = self._open_end(flags), bool(flags and flags & socket.MSG_PEEK)
        if not isinstance(end, (Mailbox, Connection)):
            raise misuse(errno.ENOTCONN)
        if size < 0:
            raise ValueError("negative buffersize in recv")
        if size:
            self._wait(end.is_readable, flags)
        if isinstance(end, Connection):
            data = end.read(size, keeps)
            if flags == socket.MSG_WAITALL and 0 < len(data) < size:
                data += self.recv(size - len(data), flags)
            return data, None
        if not end.arrived:
            return b"", None
        data, source = end.arrived[0] if keeps else end.arrived.pop(0)
        return data[:size], source

    def recv(self, size: int, flags: int = 0) -> bytes:
        return self.recvfrom(size, flags)[0]

    def recvfrom_into(self, buffer: Any, nbytes: int = 0, flags: int = 0) -> tuple[int, Any]:
        data, source = self.recvfrom(nbytes or memoryview(buffer).nbytes, flags)
        return copy_into(buffer, data), source

    def recv_into(self, buffer: Any, nbytes: int = 0, flags: int = 0) -> int:
        return self.recvfrom_into(buffer, nbytes, flags)[0]

    def makefile(self, mode: str = "r", buffering: int | None = None, **options: Any) -> Any:
        if "b" in mode and buffering != 0:
            return SocketFile(self, mode)
        return RealSocket.makefile(self, mode, buffering, **options)

    def shutdown(self, how: int) -> None:
        end = self._open_end()
        if isinstance(end, Connection):
            if end.is_broken or end.is_connecting:
                raise endpoints.failure(errno.ENOTCONN)
            if how != socket.SHUT_RD:
                end.shut()
            return end.take((), has_ended=how != socket.SHUT_WR)
        if how != socket.SHUT_WR:
            end.is_shut = True
            end.unbind()
            end.notify()
        if not (isinstance(end, Listener) or end.remote):
            raise misuse(errno.ENOTCONN)

    def close(self) -> None:
        self._closed = True
        if self._io_refs <= 0:
            self._release()

    def _release(self) -> None:
        if Network.descriptors.get(self._number) is self._end:
            del Network.descriptors[self._number]
        self._end.close()

    def _decref_socketios(self) -> None:
        self._io_refs -= 1
        if self._closed:
            self.close()

    def _is_connected(self) -> bool:
        return self._end in Network.connections and Scheduler.current is not Scheduler.outside

    def __del__(self) -> None:
        """Much code never closes a socket, and its peer still waits for the end."""
        if self._end and Scheduler.current is not Scheduler.outside:
            self._release()
        elif self._end in Network.connections or self._end in Network.ports.values():
            Network.unsettled.append(self._release)

    def __enter__(self) -> "Socket":
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def fileno(self) -> int:
        if self._end.is_closed:
            return -1
        if Network.descriptors.get(self._number) is not self._open_end():
            self._number = lowest_free(Network.descriptors)
            Network.descriptors[self._number] = self._end
            EarlySockets.note(self)
        return FIRST_SOCKET + self._number

    def getsockname(self) -> Address:
        if (end := self._open_end()).remote:
            return LOOPBACK if is_first_import() else addresses.own_address()[0], end.port
        return resolve(self._host or "0.0.0.0", end.port), end.port

    def getpeername(self) -> Any:
        if not (end := self._open_end()).remote or not end.is_writable():
            raise misuse(errno.ENOTCONN)
        return end.remote

    def settimeout(self, timeout: float | None) -> None:
        if type(timeout) in (int, float) and (timeout or 0) < 0:
            raise ValueError("Timeout value out of range")
        self.timeout = timeout

    def gettimeout(self) -> float | None:
        return self.timeout

    def setblocking(self, flag: bool) -> None:
        self.timeout = None if flag else 0.0

    def getblocking(self) -> bool:
        return self.timeout != 0

    def set_inheritable(self, inheritable: bool) -> None:
        """No node starts a process."""

    def setsockopt(self, level: int, option: int, value: Any) -> None:
        end = self._open_end()
        before, self._options[f"{level:d} {option:d}"] = self._keepalive_us(), value
        if self._keepalive_us() != before:
            end.set_keepalive(self._keepalive_us())
        if level == socket.SOL_SOCKET and option == socket.SO_RCVTIMEO:
            refuse_call("SO_RCVTIMEO is set", "use settimeout")
        elif level == socket.SOL_SOCKET and option == socket.SO_BROADCAST:
            end.may_broadcast = bool(value)
        elif level == socket.IPPROTO_IP and option == socket.IP_MULTICAST_LOOP:
            end.hears_own_multicast = any(value) if isinstance(value, bytes) else bool(value)
        elif level == socket.IPPROTO_IP and option == socket.IP_ADD_MEMBERSHIP:
            end.groups += (socket.inet_ntoa(value[:4]),)
        elif level == socket.IPPROTO_IP and option == socket.IP_DROP_MEMBERSHIP:
            end.groups = tuple(one for one in end.groups if one != socket.inet_ntoa(value[:4]))

    def getsockopt(self, level: int, option: int, buflen: int = 0) -> Any:
        end = self._open_end()
        if level == socket.SOL_SOCKET and option == socket.SO_ERROR:
            number, end.error = end.error, 0
            return number
        if level == socket.SOL_SOCKET and option == socket.SO_TYPE:
            return self.type
        return self._options.get(f"{level:d} {option:d}", bytes(buflen) or 0)


class Duplicate(Socket):
    """Lets a thread shut down a socket on which another one waits."""

    def __init__(self, fd: int, family: int, type: int, proto: int = 0) -> None:
        super().__init__(family, type, proto)
        if fd - FIRST_SOCKET not in Network.descriptors:
            raise misuse(errno.EBADF)
        self._end = Network.descriptors[fd - FIRST_SOCKET]

    def _release(self) -> None:
        """Only the original closes the connection."""

    recvfrom = send = sendto = accept = refusal("a copy of a socket is used", "use the original")


class EarlySockets:
    """Gives each start the ports and descriptors of its import; see server/imports.py."""

    noted: list[weakref.ref[Socket]] = []

    @classmethod
    def note(cls, sock: Socket) -> None:
        if Draws.is_importing:
            cls.noted.append(weakref.ref(sock))

    @classmethod
    def take(cls) -> list[Socket]:
        alive, cls.noted = [one() for one in cls.noted], []
        return [one for one in dict.fromkeys(alive) if one and not one._closed]

    @staticmethod
    def open(sockets: list[Socket]) -> None:
        for one in sockets:
            end = one._open_end()
            if one._number:
                Network.descriptors[one._number] = end


def is_first_import() -> bool:
    """The first import knows no addresses. If it asks for one, each node imports anew."""
    return Draws.is_importing and is_plain()


def resolve(host: str, port: int = 0) -> str:
    if addresses.NUMERIC.fullmatch(host):
        return host
    if host in addresses.THIS_MACHINE or is_first_import():
        return LOOPBACK
    return addresses.resolve(host, port)


def getaddrinfo(host: Any, port: Any, family: int = 0, type: int = 0, proto: int = 0,
                flags: int = 0) -> list[Any]:
    host, port = checked((host or ("0.0.0.0" if flags & socket.AI_PASSIVE else ""), int(port or 0)))
    kinds = {socket.SOCK_STREAM: socket.IPPROTO_TCP, socket.SOCK_DGRAM: socket.IPPROTO_UDP}
    return [(socket.AF_INET, kind, protocol, "", (resolve(host, port), port))
            for kind, protocol in kinds.items() if type in (0, kind)]


def socketpair(*arguments: Any) -> tuple[Any, ...]:
    """A whole client, such as kazoo, may wake its thread by a pair.

    A library's import may make a real pair, as it may make a real pipe.
    """
    if Draws.is_importing:
        return tuple(RealSocket(fileno=one.detach()) for one in _socket.socketpair(*arguments))
    is_stream = arguments[1:2] in ((), (socket.SOCK_STREAM,))
    if not (patching.RUNS_WHOLE_CLIENTS and is_stream):
        refuse_call("a pair of sockets is used", "use a queue or an Event",
                    search_only=Addresses.has_store and is_stream)
    first, second = Socket(socket.AF_UNIX), Socket(socket.AF_UNIX)
    first._end, second._end = PairEnd(), PairEnd()
    first._end.other, second._end.other = second._end, first._end
    return first, second


def set_default_timeout(real: Callable[[float | None], None]) -> Callable[[float | None], None]:
    def set_until_restart(timeout: float | None) -> None:
        if Scheduler.current is not Scheduler.outside:
            before = socket.getdefaulttimeout()
            Scheduler.cleanups.insert(0, lambda: real(before))
        real(timeout)
    return set_until_restart


def install() -> None:
    patching.replace(socket, "socket", Socket)
    patching.replace(socket, "fromfd", Duplicate)
    patching.replace(socket, "socketpair", socketpair)
    patching.replace(socket, "getaddrinfo", getaddrinfo)
    patching.replace(socket, "gethostbyname", resolve)
    patching.replace(socket, "gethostbyname_ex", lambda host: (host, [], [resolve(host)]))
    patching.wrap(socket, "setdefaulttimeout", set_default_timeout)
    for name in "wrap_socket", "wrap_bio":
        patching.replace(ssl.SSLContext, name, lambda *_, **__: refuse_call(
            *TLS, search_only=Addresses.has_store))
