"""A Redis server as the store. Importing this file connects every client of redis-py to it.

fakeredis runs the commands and the scripts, but the keys and their expiry are kept here. fakeredis
keeps a key at its last instant. In Redis that is a millisecond; here it would be a whole tick.
"""
import functools
import hashlib
import importlib.util
import re
import sys
from collections.abc import Sequence
from typing import Any

import redis
import redis.asyncio

from wire import Json

from . import store
from .clock import Clock, whole_ticks
from .places import refuse
from .state import make_opaque

# How to read and write each type of value.
ACCESS = {"string": (["GET"], "SET"), "hash": (["HGETALL"], "HSET"), "set": (["SMEMBERS"], "SADD"),
          "list": (["LRANGE", "0", "-1"], "RPUSH"),
          "zset": (["ZRANGE", "0", "-1", "WITHSCORES"], "ZADD")}
UNSUPPORTED = re.compile(r"WATCH|MULTI|SELECT|TIME|WAIT|P?EXPIRE(AT|TIME)|[PS]?SUBSCRIBE|"
                         r"B[LRZ]M?(POP|MOVE).*")
Key = tuple[str, str, tuple[str, ...], int]  # name, type, contents, ms left or -1
scripts: dict[str, str] = {}  # by their hashes


class Store(store.Store):
    """`lease` is the key that the view shows. With `protects`, writes to that key are fenced."""

    hides = ("script",)

    def __init__(self, lease: str, protects: str | None = None) -> None:
        self.lease, self.protects, self.is_fenced = lease, protects, protects is not None
        engine()  # it may do at this time what a node may not

    def assumes(self, settings: Json) -> list[str]:
        return ["all clients reach one database of one Redis server, which never loses a write",
                "redis-py does not repeat a failed command by itself"]

    def start(self) -> None:
        self.data = {"keys": (), "holder": None}

    def entry(self) -> Key | None:
        return next((key for key in self.data["keys"] if key[0] == self.lease), None)

    def grant(self) -> Any:
        entry = self.entry()
        return entry and entry[2]

    def tick(self) -> None:
        tick_ms = round(Clock.tick_s * 1000)
        self.data["keys"] = tuple((*key[:3], key[3] - tick_ms) if key[3] > 0 else key
                                  for key in self.data["keys"] if not 0 <= key[3] <= tick_ms)
        self.data["holder"] = self.grant() and self.data["holder"]

    def serve(self, src: str, body: Json) -> Json:
        command = (body["type"], *([body["script"]] if "script" in body else []), *body["args"])
        before = self.grant()
        self.data["keys"], value, has_written = execute(self.data["keys"], command, self.protects)
        for key in self.data["keys"]:
            whole_ticks(max(key[3], 0) / 1000, f"the key {key[0]}'s lifetime")
        if self.grant() != before:
            self.data["holder"] = self.grant() and src
        reply = {"type": "Reply", "value": value}
        if has_written or self.protects in command:
            reply["write"] = has_written
        return reply

    def view(self) -> Json:
        entry = self.entry()
        return {"holder": self.data["holder"],
                "ttl": -(-entry[3] // round(Clock.tick_s * 1000)) if entry else 0}


@functools.cache
def engine() -> Any:
    try:
        import lupa
        # fakeredis runs scripts with this module, but Debian's lupa has only one Lua.
        if importlib.util.find_spec("lupa.lua51") is None:
            sys.modules["lupa.lua51"] = lupa
        import fakeredis
    except ImportError as error:
        raise SystemExit(f"sim.redis: {error}; install fakeredis and lupa") from None
    pool = fakeredis.FakeStrictRedis(server=fakeredis.FakeServer()).connection_pool
    connections = pool.make_connection(), pool.make_connection()
    for connection in connections:
        connection.connect()
    return connections


def ask(*words: str, line: int = 0) -> Any:
    connection = engine()[line]
    connection.send_command(*(word.encode("latin-1") for word in words))
    try:
        return as_json(connection.read_response())
    except redis.ResponseError as error:
        if "unknown command" in str(error).lower():
            refuse(f"fakeredis does not know a command ({error})", "try a newer fakeredis")
        return as_json(error)


def as_json(value: Any) -> Any:
    if isinstance(value, dict):
        value = [part for pair in value.items() for part in pair]
    if isinstance(value, (list, set, tuple)):
        return [as_json(part) for part in value]
    if isinstance(value, Exception):
        return {"error": str(value)}
    return value.decode("latin-1") if isinstance(value, bytes) else value


def read_key(name: str) -> Key:
    kind = ask("TYPE", name)
    if kind not in ACCESS:
        refuse(f"the key {name} is a {kind}", f"the fake keeps only these: {', '.join(ACCESS)}")
    command, *options = ACCESS[kind][0]
    parts = ask(command, name, *options)
    if kind in ("hash", "zset"):
        pairs = sorted(zip(parts[::2], parts[1::2]))
        parts = [part for pair in pairs for part in (pair if kind == "hash" else pair[::-1])]
    parts = [parts] if kind == "string" else sorted(parts) if kind == "set" else parts
    return name, kind, tuple(map(str, parts)), ask("PTTL", name)


@functools.lru_cache(maxsize=100_000)  # a script takes a millisecond, and replays repeat it
def execute(keys: tuple[Key, ...], command: tuple[str, ...],
            watched: str | None) -> tuple[tuple[Key, ...], Any, bool]:
    """Returns the keys after the command, its reply, and whether `watched` was written."""
    ticks, Clock.ticks = Clock.ticks, 0  # the result must not depend on the time
    try:
        ask("FLUSHALL")
        for name, kind, parts, left_ms in keys:
            ask(ACCESS[kind][1], name, *parts)
            if left_ms > 0:
                ask("PEXPIRE", name, str(left_ms))
        ask("WATCH", watched or "", line=1)
        reply = ask(*command)
        ask("MULTI", line=1)
        has_written = ask("EXEC", line=1) is None
        after = map(read_key, sorted(ask("KEYS", "*")))
        return tuple(key for key in after if key[3] not in (0, -2)), reply, has_written
    finally:
        Clock.ticks = ticks


def body_of(client: Any, arguments: Sequence[Any]) -> Json:
    store.need_store(Store)
    encoder = client.get_encoder()
    command, rest = arguments[0], arguments[1:]
    texts: list[str] = command.split()
    name, *words = texts + [bytes(encoder.encode(one)).decode("latin-1") for one in rest]
    body: Json = {"type": name.upper(), "args": words}
    if body["type"] == "EVALSHA" and words[0] in scripts:
        body["type"], words[0] = "EVAL", scripts[words[0]]
    used = [body["type"]]
    if body["type"] == "EVAL":
        used = re.findall(r"""redis\.p?call\(\s*["'](\w+)""", words[0])
        body.update(script=words.pop(0), calls=" ".join(dict.fromkeys(used)))
    for one in used:
        if UNSUPPORTED.fullmatch(one.upper()):
            refuse(f"the Redis command {one.upper()} is used", "the fake does not have it")
    return body


def loaded_script(body: Json) -> str | None:
    """Scripts travel with each call, so the server's cache of them is no part of the state."""
    if body["type"] != "SCRIPT" or body["args"][0].upper() != "LOAD":
        return None
    digest = hashlib.sha1(body["args"][1].encode("latin-1")).hexdigest()
    scripts[digest] = body["args"][1]
    return digest


def result_of(client: Any, command: str, value: Any, options: Json) -> Any:
    def raw(part: Any) -> Any:
        if isinstance(part, dict):
            return redis.ResponseError(part["error"])
        if isinstance(part, str):
            return client.get_encoder().decode(part.encode("latin-1"))
        return [raw(one) for one in part] if isinstance(part, list) else part

    result = raw(value)
    if isinstance(result, Exception):
        raise result
    callback = client.response_callbacks.get(command)
    options = {name: one for name, one in options.items() if name != "keys"}
    return callback(result, **options) if callback else result


def timeout_of(client: Any) -> Any:
    return client.connection_pool.connection_kwargs.get("socket_timeout")


def failure_of(error: OSError) -> Any:
    return (redis.TimeoutError if isinstance(error, TimeoutError) else redis.ConnectionError)(error)


def execute_command(client: Any, *arguments: Any, **options: Any) -> Any:
    body, command = body_of(client, arguments), arguments[0]
    try:
        return loaded_script(body) or result_of(
            client, command, store.call(body, timeout_of(client))["value"], options)
    except OSError as error:
        raise failure_of(error) from None


async def execute_async(client: Any, *arguments: Any, **options: Any) -> Any:
    body, command = body_of(client, arguments), arguments[0]
    try:
        return loaded_script(body) or result_of(
            client, command, (await store.acall(body, timeout_of(client)))["value"], options)
    except OSError as error:
        raise failure_of(error) from None


def run_script(script: Any, keys: Any = None, args: Any = None, client: Any = None) -> Any:
    client = script.registered_client if client is None else client
    return client.eval(script.script, len(keys or ()), *keys or (), *args or ())


def refuse_connection(*_: object, **__: object) -> None:
    refuse("a pipeline, a subscription or a connection of Redis is used",
           "the fake takes single commands and scripts")


def connect_clients() -> None:
    for module, method in ((redis, execute_command), (redis.asyncio, execute_async)):
        setattr(module.Redis, "execute_command", method)
        for name in ("pipeline", "pubsub", "monitor"):
            setattr(module.Redis, name, refuse_connection)
        make_opaque(module.Redis, module.ConnectionPool)
    for name in ("Script", "AsyncScript"):
        setattr(getattr(redis.commands.core, name), "__call__", run_script)


connect_clients()
