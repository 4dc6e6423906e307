"""Lets redis-py's own parser read the server's replies, and the errors of a failed call."""
import functools
import importlib
import io
import re
import types
from typing import Any

import redis

from wire import Json

OK, QUEUED = b"+OK\r\n", b"+QUEUED\r\n"
ABORTED = b"-EXECABORT Transaction discarded because of previous errors.\r\n"
# A replica answers each write with READONLY, as after a failover. BUSY also affects reads.
REJECTIONS = {
    "read_only": b"-READONLY You can't write against a read only replica.\r\n",
    "busy": b"-BUSY Redis is busy running a script. You can only call SCRIPT KILL or "
            b"SHUTDOWN NOSAVE.\r\n"}
# A search runs these writes.
WRITES = frozenset("""
    APPEND BITFIELD BITOP DECR DECRBY DEL DELEX EXPIRE EXPIREAT FLUSHALL FLUSHDB GEOADD
    GEOSEARCHSTORE GETDEL GETEX GETSET HDEL HGETDEL HINCRBY HINCRBYFLOAT HMSET HSET HSETNX INCR
    INCRBY INCRBYFLOAT LINSERT LMOVE LMPOP LPOP LPUSH LPUSHX LREM LSET LTRIM MSET MSETEX MSETNX
    PERSIST PEXPIRE PEXPIREAT PFADD PFMERGE PSETEX RENAME RENAMENX RPOP RPOPLPUSH RPUSH RPUSHX SADD
    SDIFFSTORE SET SETBIT SETEX SETNX SETRANGE SINTERSTORE SMOVE SORT SREM SUNIONSTORE UNLINK ZADD
    ZDIFFSTORE ZINCRBY ZINTERSTORE ZMPOP ZPOPMAX ZPOPMIN ZRANGESTORE ZREM ZREMRANGEBYLEX
    ZREMRANGEBYRANK ZREMRANGEBYSCORE ZUNIONSTORE""".split())


def replies_to(body: Json, reply: bytes) -> list[bytes]:
    """A transaction is one call, but MULTI and each of its commands have a reply too."""
    first = [OK, *(QUEUED for _ in body["commands"])] if "commands" in body else []
    return [*first, reply]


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
