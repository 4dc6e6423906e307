"""Simulates a Redis server. Importing this module connects every client of redis-py to it.

This module keeps the keys and lets them expire. stores/redis executes the commands and patches the
client. Real Redis still has a key in the millisecond of its expiry. We drop it then, since it would
otherwise last a whole tick longer.
"""
from collections.abc import Sequence
from typing import Any

from wire import Json, WireStep

from . import store
from .clock.interface import Time, tick_ms
from .clock.readings import wall
from .stores import calls
from .stores.redis import lua_scripts, polling
from .stores.redis.connection import connect_clients
from .stores.redis.keyspace import Key, execute, touches, with_sorted_fields
from .stores.redis.link import POLL
from .stores.redis.session import INTEGER, engine, pairs_of, parts_of
from .stores.redis.watches import Watches


class Store(store.Store):
    """`lease` is the key that the view shows. With `protects`, writes to that key are fenced.

    Without `lease`, the view shows the first key that expires.
    """

    hides = ("script", "rounds", "reads_clock")
    lacked_methods = (r"x(add|read|readgroup|group_create|range)|b?zpop(min|max)|brpoplpush|blmove|"
                      r"spop|srandmember|config_[gs]et|client_list")
    tells_renewals = True
    settings = calls.ERROR_SETTINGS

    def __init__(self, lease: str = "", protects: str | None = None) -> None:
        if protects and not lease:
            raise SystemExit("sim.redis.Store: protects needs the key of the lease")
        self.lease, self.protects, self.is_fenced = lease, protects, protects is not None
        engine(), lua_scripts.lua()  # Create both now, before real sockets and files are refused.

    def assumes(self, settings: Json) -> list[str]:
        return ["all clients reach one database of one Redis server, which never loses a write",
                "to connect, to check a connection's health and to load a script take no time",
                calls.assumption_on_errors(settings, "READONLY or BUSY")]

    def start(self) -> None:
        self.data = {"keys": (), "holder": None}

    def trim_caches(self) -> None:
        if execute.cache_info().currsize > store.TRIMMED_CACHE_MAX:
            execute.cache_clear()

    def entry(self) -> Key | None:
        return next((key for key in self.data["keys"]
                     if (key[0] == self.lease if self.lease else key[3] > 0)), None)

    def grant(self) -> Any:
        entry = self.entry()
        return entry and with_sorted_fields(entry)[2]

    def tick(self) -> None:
        if "watches" in self.data:
            expired = {key[0] for key in self.data["keys"] if 0 <= key[3] <= tick_ms()}
            Watches(self.data).invalidate(expired.__contains__)
        self.data["keys"] = tuple((*key[:3], key[3] - tick_ms(), key[4]) if key[3] > 0 else key
                                  for key in self.data["keys"] if not 0 <= key[3] <= tick_ms())
        self.data["holder"] = self.grant() and self.data["holder"]

    def serve(self, src: str, body: Json) -> Json:
        if body["type"] == POLL:
            channels = self.data.setdefault("channels", polling.Channels())
            return {"type": "Reply", "value": channels.poll(src, *body["args"])}
        if "watch" not in body:
            return self.run(src, body)
        watches, name = Watches(self.data), f"{src} {body['watch']}"
        reply: Json = {"type": "Reply", "value": "OK"}
        if body["type"] == "WATCH":
            (watches.extend if "extends" in body else watches.begin)(name, body["args"])
            return reply
        if body["type"] == "EXEC" and watches.is_valid(name):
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
        rounds = next((one["rounds"] for one in parts_of(body) if "rounds" in one), None)
        shift_ms = None
        # The shift is less than a tick, and at most enough to change the rounded second.
        if rounds is not None:
            shift_ms = rounds * min(tick_ms() - 1, 500 + (rounds < 0))
        grant, entry, holder = self.grant(), self.entry(), self.data["holder"]
        now_s = wall() if any("reads_clock" in one for one in parts_of(body)) else 0
        result = execute(self.data["keys"], commands, self.protects, shift_ms, now_s)
        for key in result.keys:
            Time.clock.whole_ticks(max(key[3], 0) / 1000, f"the key {key[0]}'s lifetime")
        if "watches" in self.data:
            before = self.data["keys"]
            Watches(self.data).invalidate(
                lambda key: touches(before, commands, key, shift_ms, now_s))
        self.data["keys"] = result.keys
        if self.grant() != grant:
            self.data["holder"] = self.grant() and src
        WireStep.notes += result.notes
        value = result.values if body["type"] == "EXEC" else result.values[0]
        if result.published and "channels" in self.data:
            count = self.data["channels"].publish(result.published)
            value = count if body["type"] == "PUBLISH" else value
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
                "ttl": -(-entry[3] // tick_ms()) if entry else 0}


connect_clients(Store)
polling.install()
