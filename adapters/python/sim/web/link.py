"""Turns each request to an address that no node has into a call of the store.

Versions and times stay as they are, so no state repeats, and only a simulation runs this. A store
only answers, so a watch asks it once in each tick.
"""
import errno
import http
import json
import time
import urllib.parse
from collections.abc import Sequence

from wire import Json

from .. import store
from ..base import remarks
from ..base.failures import refuse
from ..clock.interface import Time
from ..network import addresses, http_format, tls
from ..network.endpoints import Connection
from ..sched import scheduler
from ..sched.exits import Incarnation
from ..stores import calls


def response(status: int, *parts: object, **more: object) -> Json:
    """A reply with `after` is the start of a stream. The next poll brings that value back."""
    return {"type": "Reply", "status": status, **more,
            "parts": [json.dumps(one, separators=(",", ":")) + "\n" for one in parts]}


def allow_only(given: Json, known: str, where: str) -> None:
    for name in sorted(given.keys() - set(known.split())):
        raise store.Unsupported(f"{where} has `{name}`", "the fake lacks that")


class WebStore(store.Store):
    hides = ("method", "query", "text", "format", "headers", "parts", "after")
    read_types = ("GET", "Poll", "Range")

    def __init__(self) -> None:
        remarks.rely_on("the news of a watch may take a tick")

    def label(self, request: Json) -> Json:
        """Returns what a trace shows of a request."""
        return {"type": request["method"]}

    def overload(self, request: Json) -> Json:
        """Returns the server's own error for a call that has taken too long."""
        raise NotImplementedError

    def dial_by_http(self, port: int) -> Connection:
        return HttpExchange(port)


class Exchange(Connection):
    """Carries one request. `arrived` gets the parts of its replies."""

    reply: Json = {}
    number = 0

    def __init__(self, port: int = 0) -> None:
        if not Time.clock.has_shared_epoch:
            refuse("the store is called", "only a simulation can run this store", search_only=True)
        super().__init__(addresses.own_number(), addresses.FIRST_CLIENT_PORT, port)
        self.remote, self.store = (addresses.STORE, port), calls.need_store(WebStore)

    def ask(self, request: Json) -> None:
        self.request = request | self.store.label(request)
        self.number = calls.begin_call(self.request, self)

    def done(self) -> bool:
        """To `calls`, an exchange looks like a future."""
        return False

    def set_result(self, reply: Json | None) -> None:
        self.end_call(has_failed=reply is None)
        if reply:
            self.take_reply(reply)
        if not reply or "after" in reply:
            strand = scheduler.spawn(self.poll if reply else self.break_off, "call")
            strand.is_daemon = True
            scheduler.Scheduler.woken.remove(strand)  # A late reply covers its delays.

    def take_reply(self, reply: Json) -> None:
        texts = self.texts_of(reply) if "parts" in reply else ()
        self.reply = reply
        self.take(texts, has_ended="after" not in reply)

    def texts_of(self, reply: Json) -> Sequence[str]:
        return list(reply["parts"])

    def poll(self) -> None:
        time.sleep(Time.tick_s)
        if not self.is_shut:
            self.number = calls.begin_call(
                {**self.request, "type": "Poll", "after": self.reply["after"]}, self)

    def break_off(self) -> None:
        if self.reply or scheduler.pick("connection_reset", "http_error") != "http_error":
            self.fail(errno.ECONNRESET)
        else:
            self.take_reply(self.store.overload(self.request))

    def end_call(self, has_failed: bool) -> None:
        if calls.Calls.open.get(self.number) is self:
            del calls.Calls.open[self.number]
            Incarnation.note_call(has_failed)

    def transmit(self, data: bytes) -> None:
        self.end_call(has_failed=True)

    def read(self, size: int | None = None, keeps: bool = False) -> bytes:
        if calls.REFUSED in self.reply:  # Only the reader knows the user's line.
            calls.refuse_reply(self.reply, self.request)
        return super().read(size, keeps)


class HttpExchange(Exchange):
    written = b""

    def transmit(self, data: bytes) -> None:
        self.written += data
        if not data:
            super().transmit(data)
        elif request := http_format.parse(self.written):
            url = urllib.parse.urlsplit(request.target)
            self.ask({"method": request.method, "path": urllib.parse.unquote(url.path),
                      "query": dict(urllib.parse.parse_qsl(url.query, keep_blank_values=True)),
                      "format": request.header("content-type").partition(";")[0],
                      "text": request.body.decode(errors="replace")})

    def texts_of(self, reply: Json) -> Sequence[str]:
        headers = {"Content-Type": "application/json", "Transfer-Encoding": "chunked",
                   "Connection": "close", **reply.get("headers", {})}
        head = [f"HTTP/1.1 {reply['status']} {http.HTTPStatus(reply['status']).phrase}",
                *map(": ".join, headers.items()), ""]
        parts = reply["parts"] + [""] * ("after" not in reply)  # An empty chunk ends the body.
        chunks = [f"{len(one):x}\r\n{one}" for one in parts]
        return ["".join(one + "\r\n" for one in head * (not self.reply) + chunks)]


ignore_tls = tls.install
