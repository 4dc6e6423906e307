"""A Redis server as the store. Importing this file connects every client of redis-py to it.

redis_commands.py and redis_scripts.py run a call, but the keys and their expiry are kept here.
Redis keeps a key at its last instant. There that is a millisecond; here it would be a whole tick.
"""
import functools
import hashlib
import re
from collections.abc import Sequence
from typing import Any, NamedTuple

import redis
import redis.asyncio

from wire import Json, WireStep

from . import jitter, redis_scripts, store
from .clock import Clock, whole_ticks
from .gaps import refusal
from .places import refuse
from .redis_commands import INTEGER, SEE_LIST, SHAPES, Error, Session, ask, engine
from .redis_watches import Watches
from .scheduler import Scheduler
from .state import make_opaque
from .store import Calls

# How to read and write each type of value.
ACCESS = {"string": (["GET"], "SET"), "hash": (["HGETALL"], "HSET"), "set": (["SMEMBERS"], "SADD"),
          "list": (["LRANGE", "0", "-1"], "RPUSH"),
          "zset": (["ZRANGE", "0", "-1", "WITHSCORES"], "ZADD")}
ROUNDINGS = {"ttl_is_exact": 0, "ttl_rounds_up": 1, "ttl_rounds_down": -1}
# Whether these spoil a watch on a key that exists and stays as it is. fakeredis gets that wrong.
IDLE_WRITES = {"SADD": False, "SETBIT": False, "SMOVE": False, "LTRIM": True, "SDIFFSTORE": True,
               "SINTERSTORE": True, "SUNIONSTORE": True}
NO_SCRIPT = "No matching script. Please use EVAL."
# A key's name, type and contents, the ms that it has left or -1, and the most that TTL may show.
Key = tuple[str, str, tuple[str, ...], int, int]
imported_scripts: dict[str, str] = {}  # by their hashes


class Store(store.Store):
    """`lease` is the key that the view shows. With `protects`, writes to that key are fenced."""

    hides = ("script", "rounds")
    tells_renewals = True

    def __init__(self, lease: str, protects: str | None = None) -> None:
        self.lease, self.protects, self.is_fenced = lease, protects, protects is not None
        engine(), redis_scripts.lua()  # they may do at this time what a node may not

    def assumes(self, settings: Json) -> list[str]:
        return ["all clients reach one database of one Redis server, which never loses a write",
                "redis-py does not repeat a failed command by itself"]

    def start(self) -> None:
        self.data = {"keys": (), "holder": None}

    def entry(self) -> Key | None:
        return next((key for key in self.data["keys"] if key[0] == self.lease), None)

    def grant(self) -> Any:
        entry = self.entry()
        return entry and with_sorted_fields(entry)[2]

    def tick(self) -> None:
        tick_ms = round(Clock.tick_s * 1000)
        if "watches" in self.data:
            expired = {key[0] for key in self.data["keys"] if 0 <= key[3] <= tick_ms}
            Watches(self.data).spoil(expired.__contains__)
        self.data["keys"] = tuple((*key[:3], key[3] - tick_ms, key[4]) if key[3] > 0 else key
                                  for key in self.data["keys"] if not 0 <= key[3] <= tick_ms)
        self.data["holder"] = self.grant() and self.data["holder"]

    def serve(self, src: str, body: Json) -> Json:
        if "watch" not in body:
            return self.run(src, body)
        watches, name = Watches(self.data), f"{src} {body['watch']}"
        reply: Json = {"type": "Reply", "value": "OK"}
        if body["type"] == "WATCH":
            (watches.extend if "extends" in body else watches.begin)(name, body["args"])
            return reply
        if body["type"] == "EXEC" and watches.is_good(name):
            reply = self.run(src, body)
        elif body["type"] == "EXEC":
            WireStep.notes.append("a watched key has changed, so the transaction does nothing")
            reply["value"] = None
            if any(self.protects in one["args"] for one in parts_of(body)):
                reply["write"] = False
        watches.end(name)
        return reply

    def run(self, src: str, body: Json) -> Json:
        commands = tuple((one["type"], *([one["script"]] if "script" in one else []), *one["args"])
                         for one in parts_of(body))
        picked = next((one["rounds"] for one in parts_of(body) if "rounds" in one), None)
        rounds, shift_ms = 0 if Calls.is_first_edition else picked, None
        if rounds is not None:  # by less than a tick, and by at most what changes the second
            shift_ms = rounds * min(round(Clock.tick_s * 1000) - 1, 500 + (rounds < 0))
        grant, entry, holder = self.grant(), self.entry(), self.data["holder"]
        result = execute(self.data["keys"], commands, self.protects, shift_ms)
        for key in result.keys:
            whole_ticks(max(key[3], 0) / 1000, f"the key {key[0]}'s lifetime")
        if "watches" in self.data:
            before = self.data["keys"]
            Watches(self.data).spoil(lambda key: touches(before, commands, key, shift_ms))
        self.data["keys"] = result.keys
        if Calls.is_first_edition:
            self.data["keys"] = tuple(map(with_sorted_fields, result.keys))
        if self.grant() != grant:
            self.data["holder"] = self.grant() and src
        WireStep.notes += result.notes
        value = result.values if body["type"] == "EXEC" else result.values[0]
        reply: Json = {"type": "Reply", "value": value}
        if result.has_written or any(self.protects in one for one in commands):
            reply["write"] = result.has_written
        after = self.entry()
        if entry and after and 0 < entry[3] < after[3] and holder == self.data["holder"]:
            reply["renews"] = True
        return reply

    def counters(self) -> dict[str, int]:
        places = {f"{name} {field}": value for name, kind, parts, _, _ in self.data["keys"]
                  if name != self.protects and kind in ("string", "hash")
                  for field, value in pairs_of(parts if kind == "hash" else ("", *parts))}
        return {place: int(value) for place, value in places.items()
                if len(value) < 10 and INTEGER.fullmatch(value)}

    def is_about_lease(self, body: Json) -> bool:
        return body["type"] != "WATCH" and any(
            self.lease in one["args"] or self.lease in one.get("script", "")
            for one in parts_of(body))

    def values_in(self, body: Json) -> Sequence[Any]:
        # The first argument is a key, or the number of keys.
        return [value for one in parts_of(body)
                for value in one["args"][1:2 if one["type"] == "SET" else None]]

    def view(self) -> Json:
        entry = self.entry()
        return {"holder": self.data["holder"],
                "ttl": -(-entry[3] // round(Clock.tick_s * 1000)) if entry else 0}


def parts_of(body: Json) -> list[Json]:
    """Returns the commands of a transaction, or else the one command."""
    parts: list[Json] = body.get("commands", [body])
    return parts


def pairs_of(parts: Sequence[str]) -> list[tuple[str, str]]:
    return list(zip(parts[::2], parts[1::2]))


def with_sorted_fields(key: Key) -> Key:
    """Redis shows the fields of a small hash in the order of their arrival."""
    if key[1] != "hash":
        return key
    return key[0], key[1], sum(sorted(pairs_of(key[2])), tuple[str, ...]()), key[3], key[4]


def read_key(name: str, session: Session) -> Key:
    kind = ask("TYPE", name)
    command, *options = ACCESS[kind][0]
    parts = ask(command, name, *options)
    if kind == "zset":
        parts = [part for pair in sorted(pairs_of(parts)) for part in pair[::-1]]
    parts = [parts] if kind == "string" else sorted(parts) if kind == "set" else parts
    left_ms = ask("PTTL", name)
    return name, kind, tuple(map(str, parts)), left_ms, session.ceilings[name] if left_ms > 0 else 0


class Result(NamedTuple):
    keys: tuple[Key, ...]
    values: list[Any]  # one for each command
    has_written: bool  # to the watched key
    notes: list[str]


@functools.lru_cache(maxsize=100_000)  # a script takes a millisecond, and replays repeat it
def execute(keys: tuple[Key, ...], commands: tuple[tuple[str, ...], ...], watched: str | None,
            shift_ms: int | None) -> Result:
    ticks, Clock.ticks = Clock.ticks, 0  # the result must not depend on the time
    try:
        ask("UNWATCH", line=1)
        ask("FLUSHALL")
        for name, kind, parts, left_ms, _ in keys:
            ask(ACCESS[kind][1], name, *parts)
            if left_ms > 0:
                ask("PEXPIRE", name, str(left_ms))
        ask("WATCH", watched or "", line=1)
        session = Session({key[0]: key[4] for key in keys}, shift_ms)
        values = [reply_to(session, *command) for command in commands]
        ask("MULTI", line=1)
        has_written = ask("EXEC", line=1) is None
        after = (read_key(name, session) for name in sorted(ask("KEYS", "*")))
        return Result(tuple(after), values, has_written, session.notes)
    finally:
        Clock.ticks = ticks


def touches(keys: tuple[Key, ...], commands: tuple[tuple[str, ...], ...], name: str,
            shift_ms: int | None) -> bool:
    """Says whether the commands spoil a watch on the key of this name."""
    for command in commands:
        result = execute(keys, (command,), name, shift_ms)
        before, after = ([key[:4] for key in some if key[0] == name]
                         for some in (keys, result.keys))
        keys, is_touched = result.keys, result.has_written
        if before != after:
            return True
        if command[0] in IDLE_WRITES:
            is_touched = (IDLE_WRITES[command[0]] and bool(before) and command[1] == name
                          and not isinstance(result.values[0], dict))
        elif command[0] == "EVAL" and (is_touched or before and before[0][1] == "list"):
            if found := re.search("|".join(IDLE_WRITES), command[1].upper()):
                raise store.Unsupported(f"a script with {found[0]} leaves a watched key as it is",
                                        "send that command outside the script")
        if is_touched:
            return True
    return False


def reply_to(session: Session, name: str, *words: str) -> Any:
    try:
        if name == "EVALSHA":  # the client has not found the script, and the server keeps none
            raise Error(NO_SCRIPT)
        value = (redis_scripts.evaluate(session, *words) if name == "EVAL"
                 else session.run(name, *words))
    except Error as error:
        return {"error": str(error)}
    return str(value) if isinstance(value, str) else value


def with_whole_ticks(arguments: Sequence[Any]) -> list[Any]:
    """A random lifetime takes each whole tick of its range."""
    words = list(arguments)
    for place, one in enumerate(words):
        if isinstance(one, jitter.Drawn):
            unit = str(words[place - 1 if words[0] in ("SET", "GETEX") else 0])
            if unit in ("EX", "PX") or place == 2 and re.fullmatch("P?(EXPIRE|SETEX)", unit):
                words[place] = round(jitter.in_ticks(one, 1000 if unit[0] == "P" else 1))
    return words


def body_of(client: Any, arguments: Sequence[Any]) -> Json:
    store.need_store(Store)
    encoder = client.get_encoder()
    command, rest = arguments[0], with_whole_ticks(arguments)[1:]
    texts: list[str] = (command.decode() if isinstance(command, bytes) else command).split()
    name, *words = texts + [bytes(encoder.encode(one)).decode("latin-1") for one in rest]
    body: Json = {"type": name.upper(), "args": words}
    if body["type"] == "EVALSHA" and words and (script := script_of(words[0])):
        body["type"], words[0] = "EVAL", script
    used = [] if body["type"] in ("EVALSHA", "SCRIPT") else [body["type"]]
    if body["type"] == "EVAL" and words:
        used = re.findall(r"""redis\.p?call\(\s*["'](\w+)["']\s*[,)]""", words[0])
        body.update(script=words.pop(0), calls=" ".join(dict.fromkeys(used)))
    for one in used:
        if one.upper() not in SHAPES:
            refuse(f"the Redis command {one.upper()} is used", SEE_LIST)
    reads_ttl = body["type"] == "TTL" or re.search("""["']ttl["']""", body.get("script", ""), re.I)
    if reads_ttl and not Calls.is_first_edition:
        body["rounds"] = ROUNDINGS[store.pick_before_call(*ROUNDINGS)]
    return body


def script_of(digest: str) -> str | None:
    """Scripts travel with each call, so only their node must remember them."""
    return imported_scripts.get(digest.lower()) or Calls.kept.get(f"script {digest.lower()}")


def answer_locally(body: Json) -> Any:
    """Returns the reply to SCRIPT."""
    verb, *words = body["args"] or [""]
    if verb.upper() == "EXISTS" and words:
        return [int(script_of(digest) is not None) for digest in words]
    if verb.upper() != "LOAD" or len(words) != 1:
        refuse(f"the Redis command SCRIPT {verb.upper()} is used", SEE_LIST)
    digest = hashlib.sha1(words[0].encode("latin-1")).hexdigest()
    if Scheduler.current is Scheduler.outside:
        imported_scripts[digest] = words[0]
    else:
        Calls.kept[f"script {digest}"] = words[0]
    return digest


def result_of(client: Any, command: str, value: Any, options: Json) -> Any:
    def raw(part: Any) -> Any:
        if isinstance(part, dict):
            kind = redis.exceptions.NoScriptError if part["error"] == NO_SCRIPT else None
            return (kind or redis.ResponseError)(part["error"])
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
    if "EMPTY_RESPONSE" in options:  # MGET without keys, whose error redis-py hides
        return options["EMPTY_RESPONSE"]
    body, command = body_of(client, arguments), arguments[0]
    try:
        value = (answer_locally(body) if body["type"] == "SCRIPT"
                 else store.call(body, timeout_of(client))["value"])
    except OSError as error:
        raise failure_of(error) from None
    return result_of(client, command, value, options)


async def execute_async(client: Any, *arguments: Any, **options: Any) -> Any:
    if "EMPTY_RESPONSE" in options:
        return options["EMPTY_RESPONSE"]
    body, command = body_of(client, arguments), arguments[0]
    try:
        value = (answer_locally(body) if body["type"] == "SCRIPT"
                 else (await store.acall(body, timeout_of(client)))["value"])
    except OSError as error:
        raise failure_of(error) from None
    return result_of(client, command, value, options)


def run_script(script: Any, keys: Any = None, args: Any = None, client: Any = None) -> Any:
    client = script.registered_client if client is None else client
    return client.eval(script.script, len(keys or ()), *keys or (), *args or ())


def connect_clients() -> None:
    from .redis_pipelines import pipeline  # it builds on the functions above

    for module, method in ((redis, execute_command), (redis.asyncio, execute_async)):
        setattr(module.Redis, "execute_command", method)
        setattr(module.Redis, "pipeline", pipeline)
        for name in ("pubsub", "monitor"):
            setattr(module.Redis, name, refusal(
                "a subscription or a connection of Redis is used",
                "the fake takes commands, scripts and transactions"))
        make_opaque(module.Redis, module.ConnectionPool)
    for name in ("Script", "AsyncScript"):
        setattr(getattr(redis.commands.core, name), "__call__", run_script)


connect_clients()
