"""A Redis server as the store. Importing this file connects every client of redis-py to it.

redis_connection.py is the side of the client, and this file is the side of the server.
redis_commands.py and redis_scripts.py run a call, but the keys and their expiry are kept here.
Redis keeps a key at its last instant. There that is a millisecond; here it would be a whole tick.
"""
import functools
import re
from collections.abc import Sequence
from typing import Any, NamedTuple

from wire import Json, WireStep

from . import redis_scripts, store
from .clock import Clock, whole_ticks
from .redis_commands import INTEGER, NO_SCRIPT, Error, Session, ask, engine, pairs_of, parts_of
from .redis_connection import connect_clients
from .redis_watches import Watches
from .store import Calls

# How to read and write each type of value.
ACCESS = {"string": (["GET"], "SET"), "hash": (["HGETALL"], "HSET"), "set": (["SMEMBERS"], "SADD"),
          "list": (["LRANGE", "0", "-1"], "RPUSH"),
          "zset": (["ZRANGE", "0", "-1", "WITHSCORES"], "ZADD")}
# Whether these spoil a watch on a key that exists and stays as it is. fakeredis gets that wrong.
IDLE_WRITES = {"SADD": False, "SETBIT": False, "SMOVE": False, "LTRIM": True, "SDIFFSTORE": True,
               "SINTERSTORE": True, "SUNIONSTORE": True}
# A key's name, type and contents, the ms that it has left or -1, and the most that TTL may show.
Key = tuple[str, str, tuple[str, ...], int, int]


class Store(store.Store):
    """`lease` is the key that the view shows. With `protects`, writes to that key are fenced."""

    hides = ("script", "rounds")
    tells_renewals = True
    settings = store.ERROR_SETTINGS

    def __init__(self, lease: str, protects: str | None = None) -> None:
        self.lease, self.protects, self.is_fenced = lease, protects, protects is not None
        engine(), redis_scripts.lua()  # they may do at this time what a node may not

    def assumes(self, settings: Json) -> list[str]:
        return ["all clients reach one database of one Redis server, which never loses a write",
                "to connect, to check a connection's health and to load a script take no time",
                store.assumption_on_errors(settings, "READONLY or BUSY")]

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


connect_clients(Store)
