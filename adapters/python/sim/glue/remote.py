"""Calls a peer's method over the simulated network, for a transport that waits for its replies."""
import asyncio
import inspect
import json
import socket
import threading
from typing import Any

from ..base.failures import refuse
from ..sched.scheduler import Scheduler
from ..server.node import Host
from .bodies import decoded, encoded


def address_of(node: str) -> tuple[str, int]:
    host = Host(Scheduler.host)
    name, _, port = dict(zip(host.nodes, host.addresses)).get(node, node).rpartition(":")
    return name, int(port)


def line_of(kind: str, value: object) -> bytes:
    return json.dumps({"type": kind, "value": encoded(value)}).encode() + b"\n"


def value_in(line: bytes) -> Any:
    if not line.endswith(b"\n"):
        raise ConnectionResetError("the peer has closed the connection")
    return decoded(json.loads(line)["value"])


def method_for(line: bytes, target: object) -> Any:
    name = json.loads(line)["type"]
    if not hasattr(target, name):
        refuse(f"a peer calls `{name}`, which the served {type(target).__name__} lacks",
               "let the adapter serve the object that has this method")
    return getattr(target, name)


def call_peer(node: str, method: str, *args: object, timeout: float = 1) -> Any:
    """Returns the result of a method that the peer serves. A failed call raises an OSError."""
    with socket.create_connection(address_of(node), timeout) as link, link.makefile("rb") as file:
        link.sendall(line_of(method, list(args)))
        return value_in(file.readline())


async def acall_peer(node: str, method: str, *args: object, timeout: float = 1) -> Any:
    async with asyncio.timeout(timeout):
        reader, writer = await asyncio.open_connection(*address_of(node))
        try:
            writer.write(line_of(method, list(args)))
            return value_in(await reader.readline())
        finally:
            writer.close()


def serve_peers(target: object) -> None:
    """Lets peers call the methods of `target`, each call in a thread. It returns at once."""
    listener = socket.create_server(address_of(Scheduler.host.name))

    def answer(link: socket.socket) -> None:
        with link, link.makefile("rb") as file:
            try:
                args = value_in(line := file.readline())
            except OSError:
                return
            result = method_for(line, target)(*args)
            try:
                link.sendall(line_of("reply", result))
            except OSError:
                return

    def accept() -> None:
        while True:
            threading.Thread(target=answer, args=[listener.accept()[0]], daemon=True).start()

    threading.Thread(target=accept, daemon=True).start()


async def aserve_peers(target: object) -> None:
    async def answer(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        try:
            args = value_in(line := await reader.readline())
        except OSError:
            return writer.close()
        result = method_for(line, target)(*args)
        writer.write(line_of("reply", await result if inspect.isawaitable(result) else result))
        writer.close()

    await asyncio.start_server(answer, *address_of(Scheduler.host.name))
