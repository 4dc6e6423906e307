"""Writes the store's replies as a Redis server does, so that redis-py's own parser reads them.

The store answers in the shapes of RESP2, whatever the client speaks. RESP3 has other shapes for a
few commands.
"""
import functools
import importlib
import io
import re
import types
from typing import Any

import redis

from wire import Json

from ...redis_commands import WRITES
from .session import NO_SCRIPT, pairs_of, parts_of

OK, QUEUED = b"+OK\r\n", b"+QUEUED\r\n"
ABORTED = b"-EXECABORT Transaction discarded because of previous errors.\r\n"
# A replica answers each write with READONLY, as after a failover. BUSY also affects reads.
REJECTIONS = {
    "read_only": b"-READONLY You can't write against a read only replica.\r\n",
    "busy": b"-BUSY Redis is busy running a script. You can only call SCRIPT KILL or "
            b"SHUTDOWN NOSAVE.\r\n"}


def aggregate(sign: bytes, parts: list[bytes]) -> bytes:
    return b"%b%d\r\n%b" % (sign, len(parts), b"".join(parts))


def double(value: Any) -> bytes:
    return f",{value}\r\n".encode()


def plain(value: Any, protocol: int) -> bytes:
    if value is None:
        return b"_\r\n" if protocol == 3 else b"$-1\r\n"
    if isinstance(value, list):
        return aggregate(b"*", [plain(part, protocol) for part in value])
    if isinstance(value, dict):
        text = re.sub("[\r\n]", " ", value["error"])
        code = "NOSCRIPT " if text == NO_SCRIPT else "" if re.match("[A-Z]+ ", text) else "ERR "
        return f"-{code}{text}\r\n".encode("latin-1")
    if isinstance(value, int):
        return b":%d\r\n" % value
    return f"${len(str(value))}\r\n{value}\r\n".encode("latin-1")


def reply_to(body: Json, value: Any, protocol: int) -> bytes:
    name = body["type"]
    if protocol == 2 or value is None or isinstance(value, dict):
        return plain(value, protocol)
    if name == "EXEC":
        return aggregate(b"*", [reply_to(one, part, 3) for one, part in zip(parts_of(body), value)])
    if name == "HGETALL":
        return aggregate(b"%", [plain(key, 3) + plain(part, 3) for key, part in pairs_of(value)])
    if name in ("SMEMBERS", "SDIFF", "SINTER", "SUNION"):
        return aggregate(b"~", [plain(part, 3) for part in value])
    if name in ("ZSCORE", "ZINCRBY"):
        return double(value)
    if re.match("Z(REV)?RANGE", name) and "WITHSCORES" in map(str.upper, body["args"][3:]):
        return aggregate(b"*", [aggregate(b"*", [plain(member, 3), double(score)])
                                for member, score in pairs_of(value)])
    return plain(value, 3)


def replies_to(body: Json, value: Any, protocol: int) -> list[bytes]:
    """A transaction is one call, but MULTI and each of its commands have a reply too."""
    first = [OK, *(QUEUED for _ in body["commands"])] if "commands" in body else []
    return [*first, reply_to(body, value, protocol)]


def is_rejected(body: Json, kind: str) -> bool:
    if kind == "busy":
        return body["type"] not in ("WATCH", "UNWATCH")
    return body["type"] in WRITES


def rejection_of(body: Json, kind: str) -> list[bytes]:
    """Returns the replies for a key of REJECTIONS, or [] if the server would serve the call."""
    error = REJECTIONS[kind]
    if "commands" in body:
        queued = [error if is_rejected(one, kind) else QUEUED for one in body["commands"]]
        return [OK, *queued, ABORTED] if error in queued else []
    # With redis.pcall, the script would get the error and go on.
    called = re.findall(r"""REDIS\.CALL\(\s*["'](\w+)""", body.get("script", "").upper())
    return [error] if is_rejected(body, kind) or WRITES.intersection(called) else []


@functools.cache
def parser_class(protocol: int) -> Any:
    if redis.VERSION[0] < 5:
        return redis.connection.PythonParser
    return getattr(importlib.import_module("redis._parsers"), f"_RESP{protocol}Parser")


def parsed(reply: bytes, protocol: int, encoder: Any, disable_decoding: bool) -> Any:
    """The whole reply is there, so the parser for threads serves asyncio too."""
    parser = parser_class(protocol)(len(reply))
    socket = types.SimpleNamespace(recv=io.BytesIO(reply).read)
    parser.on_connect(types.SimpleNamespace(_sock=socket, socket_timeout=None, encoder=encoder))
    return parser.read_response(disable_decoding=disable_decoding)
