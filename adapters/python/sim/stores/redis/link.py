"""Turns the commands that a connection of redis-py sends into calls to the store.

Each command is one call, and so is a whole transaction. A script travels with each call.
"""
import asyncio
import contextlib
import hashlib
import re
from collections.abc import Sequence
from typing import Any

from wire import Json

from ...base.replacing import refuse_call
from ...clock import timestamps
from ...clock.interface import Time
from ...sched.scheduler import Scheduler
from ...standin import jitter
from ...standin.chance.sources import Draws
from .. import calls
from ..calls import Calls
from .replies import OK, replies_to

IN_HEX = "hex:"
ROUNDINGS = {"ttl_is_exact": 0, "ttl_rounds_up": 1, "ttl_rounds_down": -1}
imported_scripts: dict[str, str] = {}  # Imports have loaded these scripts. The keys are hashes.


def with_whole_ticks(arguments: Sequence[Any]) -> list[Any]:
    """A random lifetime takes each whole tick of its range."""
    words = list(arguments)
    for place, one in enumerate(words):
        if isinstance(one, jitter.Drawn):
            unit = str(words[place - 1 if words[0] in ("SET", "GETEX") else 0])
            if unit in ("EX", "PX") or place == 2 and re.fullmatch("P?(EXPIRE|SETEX)", unit):
                words[place] = round(jitter.in_ticks(one, 1000 if unit[0] == "P" else 1))
    return words


def escaped(word: bytes) -> str:
    """JSON carries only texts, so other bytes travel as their digits."""
    with contextlib.suppress(UnicodeDecodeError):
        if not (text := word.decode()).startswith(IN_HEX):
            return text
    timestamps.to_wire(word.decode("latin-1"), False, "a call")  # The digits would hide one.
    return IN_HEX + word.hex()


def unescaped(text: str) -> bytes:
    return bytes.fromhex(text[len(IN_HEX):]) if text.startswith(IN_HEX) else text.encode()


def body_of(encoder: Any, arguments: Sequence[Any]) -> Json:
    command, rest = arguments[0], with_whole_ticks(arguments)[1:]
    texts: list[str] = (command.decode() if isinstance(command, bytes) else command).split()
    name, *words = texts + [escaped(bytes(encoder.encode(one))) for one in rest]
    body: Json = {"type": name.upper(), "args": words}
    if body["type"] == "EVALSHA" and words and (script := script_of(words[0])):
        body["type"], words[0] = "EVAL", script
    if body["type"] == "EVAL" and words:
        used = re.findall(r"""redis\.p?call\(\s*["'](\w+)["']\s*[,)]""", words[0])
        body.update(script=words.pop(0), calls=" ".join(dict.fromkeys(used)))
    return body


def with_rounding(body: Json) -> Json:
    """A real call falls between two ticks, so TTL may round either way."""
    if any(one["type"] == "TTL" or re.search("""["']ttl["']""", one.get("script", ""), re.I)
           for one in body.get("commands", [body])):
        body["rounds"] = ROUNDINGS[calls.pick_before_call(*ROUNDINGS)]
    return body


def script_of(digest: str) -> str | None:
    """Scripts travel with each call, so only their node must remember them."""
    return imported_scripts.get(digest.lower()) or Calls.kept.get(f"script {digest.lower()}")


def answer_locally(body: Json) -> bytes:
    """Returns the reply to SCRIPT."""
    verb, *words = body["args"] or [""]
    if verb.upper() == "EXISTS" and words:
        answers = [b":%d\r\n" % (script_of(digest) is not None) for digest in words]
        return b"*%d\r\n%b" % (len(answers), b"".join(answers))
    if verb.upper() != "LOAD" or len(words) != 1:
        refuse_call(f"the Redis command SCRIPT {verb.upper()} is used",
                    "a search has no state for it")
    digest = hashlib.sha1(unescaped(words[0])).hexdigest()
    if Scheduler.current is Scheduler.outside:
        imported_scripts[digest] = words[0]
    else:
        Calls.kept[f"script {digest}"] = words[0]
    return f"$40\r\n{digest}\r\n".encode()


def bodies_of(encoder: Any, commands: Sequence[Sequence[Any]]) -> list[Json]:
    if len(commands) < 2 or (commands[0][0], commands[-1][0]) != ("MULTI", "EXEC"):
        return [with_rounding(body_of(encoder, one)) for one in commands]
    queued = [body_of(encoder, one) for one in commands[1:-1]]
    return [with_rounding({"type": "EXEC", "commands": queued})]


def owner_name() -> str:
    task = asyncio._get_running_loop() and asyncio.current_task()
    return f"t{Scheduler.current.number}" + (f".{hash(task)}" if task else "")


class Link:
    """Holds the state of one connection, which is empty while the connection is idle."""

    def __init__(self, connection: Any) -> None:
        server = getattr(connection, "path", "") or f"{connection.host}:{connection.port}"
        # Each call has these members.
        self.target: Json = {"server": server, "db": int(connection.db or 0),
                             "protocol": int(getattr(connection, "protocol", None) or 2)}
        self.bodies: list[Json] = []  # Each becomes a call once the client waits for its reply.
        self.replies: list[bytes] = []
        self.watch = ""  # A watch has the name of its thread or task, and a token.

    def next_call(self) -> Json | None:
        """Returns the call that brings the next reply, or None if that reply is there."""
        if self.replies:
            return None
        if not self.bodies:
            refuse_call("a connection of Redis is read without a command",
                        "in a search the store only answers")
        body = self.bodies.pop(0)
        if body["type"] == "SCRIPT":
            self.end_call(body, [answer_locally(body)])
        elif body["type"] == "UNWATCH" and (not self.watch or Scheduler.is_dropping):
            self.end_call(body, [OK])
        elif body["type"] == "WATCH" and not body["args"]:
            self.end_call(body, [b"-ERR wrong number of arguments for 'watch' command\r\n"])
        else:
            return {**self.with_watch(body), **self.target}
        return None

    def with_watch(self, body: Json) -> Json:
        if body["type"] == "WATCH":
            if self.watch:
                return {**body, "watch": self.watch, "extends": True}
            return {**body, "watch": f"{owner_name()} {Draws.source.unique_bytes(4).hex()}"}
        if not self.watch or body["type"] not in ("EXEC", "UNWATCH"):
            return body
        if body["type"] == "EXEC" and Calls.kept.get(self.owner()) != self.watch:
            refuse_call("one thread or task has two pipelines that watch",
                        "watch all keys with one")
        return {**body, "watch": self.watch}

    def take(self, body: Json, reply: Json) -> None:
        if "ttl" in reply:
            Time.clock.whole_ticks(reply["ttl"] / 1000, f"the key {reply['key']}'s lifetime")
        if reply["type"] == "Refused":
            refuse_call(reply["what"], reply["advice"])
        self.end_call(body, replies_to(body, unescaped(reply["resp"])))

    def end_call(self, body: Json, replies: list[bytes]) -> None:
        self.replies = replies
        if body["type"] in ("EXEC", "UNWATCH"):
            self.end_watch()
        elif "watch" in body and not self.watch:
            self.watch = body["watch"]
            Calls.kept[self.owner()] = self.watch

    def owner(self) -> str:
        return "watch of " + self.watch.partition(" ")[0]

    def end_watch(self) -> None:
        if Calls.kept.get(self.owner()) == self.watch:
            del Calls.kept[self.owner()]
        self.watch = ""

    def close(self) -> None:
        self.bodies, self.replies = [], []
        self.end_watch()
