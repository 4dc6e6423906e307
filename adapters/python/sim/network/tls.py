"""Lets TLS pass plain bytes, since a store has no certificate. No file of keys is read."""
import functools
import ssl
from typing import Any

from ..base import patching
from ..standin.loggers import nothing
from .sockets import Socket


class Session:
    """Has what the sockets and the objects of `ssl` have in common."""

    context: ssl.SSLContext
    server_hostname: str | None
    server_side = session_reused = False
    do_handshake = selected_alpn_protocol = compression = get_channel_binding = nothing
    shared_ciphers = nothing

    def version(self) -> str:
        return "TLSv1.3"

    def cipher(self) -> tuple[str, str, int]:
        return "TLS_AES_256_GCM_SHA384", self.version(), 256

    def getpeercert(self, binary_form: bool = False) -> Any:
        name = self.server_hostname or "localhost"
        kind = "IP Address" if name.replace(".", "").isdigit() or ":" in name else "DNS"
        return b"certificate" if binary_form else {"subjectAltName": ((kind, name),)}

    def pending(self) -> int:
        return 0


class PlainSocket(Session, Socket):
    def unwrap(self) -> Socket:
        return self


class PlainObject(Session):
    """asyncio and anyio use this form, which works on two buffers."""

    unwrap = nothing

    def __init__(self, context: ssl.SSLContext, incoming: ssl.MemoryBIO, outgoing: ssl.MemoryBIO,
                 server_side: bool = False, server_hostname: Any = None, session: Any = None):
        self.context, self.incoming, self.outgoing = context, incoming, outgoing
        self.server_hostname = text_of(server_hostname)

    def read(self, size: int = 1024, buffer: Any = None) -> bytes | int:
        if not (self.incoming.pending or self.incoming.eof):
            raise ssl.SSLWantReadError(ssl.SSL_ERROR_WANT_READ, "The operation did not complete")
        data = self.incoming.read(size)
        if buffer is None:
            return data
        buffer[:len(data)] = data
        return len(data)

    def write(self, data: bytes) -> int:
        return self.outgoing.write(data)


def text_of(name: str | bytes | None) -> str | None:
    return name.decode() if isinstance(name, bytes) else name


def wrap_socket(context: ssl.SSLContext, sock: Any, *_: object, server_hostname: Any = None,
                **__: object) -> Any:
    sock.__class__ = PlainSocket
    sock.context, sock.server_hostname = context, text_of(server_hostname)
    return sock


@functools.cache
def install() -> None:
    for name in "load_cert_chain", "load_verify_locations", "set_default_verify_paths":
        patching.replace(ssl.SSLContext, name, nothing)
    patching.replace(ssl.SSLContext, "wrap_socket", wrap_socket)
    patching.replace(ssl.SSLContext, "wrap_bio",
                     lambda *arguments, **options: PlainObject(*arguments, **options))
