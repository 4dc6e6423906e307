"""Compares Go's simulated sockets and HTTP client with the real ones.

    sockets.py PLAIN_PROGRAM NODE_PROGRAM

Both programs talk to the server below. This script carries the bytes of the node program, and
moves its clock with the real one.
"""
import difflib
import json
import os
import select
import socket
import struct
import subprocess
import sys
import threading
import time
from typing import Any

CHUNKED = b"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nab\r\n"
REPLIES = {"greeting": b"hello", "empty": b"HTTP/1.1 204 No Content\r\n\r\n", "stream": CHUNKED,
           "chunks": CHUNKED + b"1\r\nc\r\n0\r\n\r\n", "cut": CHUNKED, "silence": b"", "end": b""}


def serve(connection: socket.socket) -> None:
    """Does what the path of each request says."""
    count, wish = 0, ""
    with connection, connection.makefile("rb") as lines:
        while wish not in ("end", "cut", "last", "then-end"):
            words = lines.readline().split()
            while lines.readline().strip():
                pass
            if len(words) < 2:
                return
            count, wish = count + 1, words[1][1:].decode()
            if wish == "reset":
                connection.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
            if wish == "reset" or wish == "drop-if-reused" and count > 1:
                return
            header = b"Connection: close\r\n" if wish == "last" else b""
            counted = b"HTTP/1.1 200 OK\r\n%sContent-Length: 1\r\n\r\n%d" % (header, count)
            connection.sendall(REPLIES.get(wish, counted))


def accept(listener: socket.socket) -> None:
    while True:
        threading.Thread(target=serve, args=(listener.accept()[0],), daemon=True).start()


class Relay:
    """Connects the sockets of one node to real ones."""

    def __init__(self, program: str) -> None:
        self.node = subprocess.Popen([program], stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        self.sockets: dict[int, socket.socket] = {}
        self.begin = time.monotonic()
        self.answer: dict[str, Any] = {}
        self.report = ""

    def now(self) -> int:
        return int((time.monotonic() - self.begin) * 1e6)

    def ask(self, **request: Any) -> None:
        assert self.node.stdin and self.node.stdout
        request.update(seed=1, now=self.now())
        self.node.stdin.write(json.dumps(request).encode() + b"\n")
        self.node.stdin.flush()
        self.answer = json.loads(self.node.stdout.readline())
        assert not self.answer.keys() & {"unsupported", "panic", "bound"}, self.answer
        self.report = self.answer.get("view", {}).get("report", self.report)
        for one in self.answer.get("sockets", []) if request["type"] != "hello" else []:
            self.carry(one["socket"], one)

    def carry(self, number: int, event: dict[str, Any]) -> None:
        if event["event"] == "dial":
            host, port = event["address"].split(":")
            try:
                self.sockets[number] = socket.create_connection((host, int(port)))
            except ConnectionRefusedError:
                self.ask(type="socket", socket=number, event="refused")
            else:
                self.ask(type="socket", socket=number, event="open")
        elif number in self.sockets and event["event"] == "data":
            self.sockets[number].sendall(bytes.fromhex(event["data"]))
        elif number in self.sockets:
            self.sockets.pop(number).close()

    def receive(self, number: int) -> None:
        try:
            data = self.sockets[number].recv(1 << 16)
            event = "data" if data else "end"
        except ConnectionResetError:
            data, event = b"", "reset"
        if not data:
            self.sockets.pop(number).close()
        self.ask(type="socket", socket=number, event=event, data=data.hex())

    def run(self) -> str:
        self.ask(type="hello", version=1, nodes=["n1", "n2"])
        self.ask(type="start", node="n1")
        self.ask(type="input", name="begin")
        while not self.report:
            wait = max(self.answer["next"] - self.now(), 0) / 1e6 if "next" in self.answer else 60
            ready = select.select(list(self.sockets.values()), [], [], wait)[0]
            if ready:
                self.receive(next(k for k, one in self.sockets.items() if one is ready[0]))
            else:
                self.ask(type="timer", timer=self.answer["timer"])
        self.node.communicate()
        return self.report


def main() -> None:
    with socket.create_server(("127.0.0.1", 0)) as listener, socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))
        os.environ["SERVER"] = "%s:%d" % listener.getsockname()
        os.environ["CLOSED"] = "%s:%d" % closed.getsockname()
        threading.Thread(target=accept, args=(listener,), daemon=True).start()
        plain = subprocess.Popen([sys.argv[1]], stdout=subprocess.PIPE, text=True)
        simulated = Relay(sys.argv[2]).run().splitlines()
        real = plain.communicate()[0].splitlines()
    print("\n".join(difflib.ndiff(real, simulated)))
    sys.exit(real != simulated or len(real) < 60)


main()
