"""Reads and writes the messages of HTTP/1.1."""
import dataclasses
import functools
import re
from collections.abc import Iterable

from ..base.replacing import refuse_call

Headers = list[tuple[str, str]]
HEAD = re.compile(rb"(\S+ \S+[^\r\n]*)\r?\n((?:[^\r\n]+\r?\n)*)\r?\n")
CHUNK = re.compile(rb"([0-9a-fA-F]+)[^\r\n]*\r\n")


@dataclasses.dataclass
class HttpMessage:
    line: str
    headers: Headers
    body: bytes = b""

    @property
    def method(self) -> str:
        return self.line.split(" ")[0]

    @property
    def target(self) -> str:
        return self.line.split(" ")[1]

    @property
    def status(self) -> int:
        return int(self.target) if self.target.isdecimal() else 0

    def header(self, name: str) -> str:
        return next((value.lower() for key, value in self.headers if key.lower() == name), "")

    def without(self, *names: str) -> Headers:
        return [one for one in self.headers if one[0].lower() not in names]

    def encoded(self) -> bytes:
        """A body that came in chunks gets its length instead. No connection is used twice."""
        headers = [*self.without("transfer-encoding", "connection"), ("Connection", "close")]
        if (self.body or self.header("transfer-encoding")) and not self.header("content-length"):
            headers.append(("Content-Length", str(len(self.body))))
        lines = [self.line, *map(": ".join, headers), "", ""]
        return "\r\n".join(lines).encode("latin-1") + self.body


def as_texts(headers: Iterable[tuple[bytes, bytes]]) -> Headers:
    return [(name.decode("latin-1"), value.decode("latin-1")) for name, value in headers]


def as_bytes(headers: Headers) -> list[tuple[bytes, bytes]]:
    return [(name.lower().encode("latin-1"), value.encode("latin-1")) for name, value in headers]


def refuse_streaming(message: HttpMessage) -> None:
    if message.header("upgrade") or message.header("expect") or (
            message.header("content-type").startswith("text/event-stream")):
        refuse_call("HTTP is used for more than one request and its response",
                    "replace the WebSocket, the stream of events or the header Expect")


def joined_chunks(data: bytes) -> bytes | None:
    body, at = b"", 0
    while chunk := CHUNK.match(data, at):
        if not (size := int(chunk[1], 16)):
            return body if data.endswith(b"\r\n\r\n") else None
        body, at = body + data[chunk.end():chunk.end() + size], chunk.end() + size + 2
    return None


@functools.lru_cache(maxsize=256)  # Most messages are heartbeats. Nobody may change the result.
def parse(data: bytes, answers: str = "", has_ended: bool = False) -> HttpMessage | None:
    """Returns a message once it is complete. A response `answers` a request of that method."""
    if not (head := HEAD.match(data)):
        return None
    fields = (line.partition(b":") for line in head[2].splitlines())
    message = HttpMessage(head[1].decode("latin-1"),
                          as_texts((name, value.strip()) for name, _, value in fields))
    refuse_streaming(message)
    rest, length = data[head.end():], message.header("content-length")
    body: bytes | None = b""
    if answers == "HEAD" or answers and message.status in (204, 304):
        return message
    if "chunked" in message.header("transfer-encoding"):
        body = joined_chunks(rest)
    elif length.isdecimal():
        body = rest[:int(length)] if len(rest) >= int(length) else None
    elif answers:
        body = rest if has_ended else None
    return None if body is None else HttpMessage(message.line, message.headers, body)


def without_date(data: bytes) -> bytes:
    head, gap, body = data.partition(b"\r\n\r\n")
    return re.sub(rb"(?i)\r\ndate:[^\r]* GMT", b"", head) + gap + body
