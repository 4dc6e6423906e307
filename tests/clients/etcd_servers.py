"""Starts a real etcd or ours, and lets nodes reach ours on their simulated sockets."""
import contextlib
import functools
import os
import select
import socket
import subprocess
import time
import urllib.request
from collections.abc import Callable
from typing import Any
from unittest import mock

from driver import Driver
from kubernetes_calls import free_port
from servers import SECOND, OurServer, RealServer, our_store

os.environ["no_proxy"] = "127.0.0.1"


class RealEtcd(RealServer):
    def __init__(self) -> None:
        self.port, self.peers = free_port(), f"http://127.0.0.1:{free_port()}"

    def start(self, folder: str) -> None:
        url = f"http://127.0.0.1:{self.port}"
        self.process = subprocess.Popen(
            ["etcd", "--enable-v2", "--listen-client-urls", url, "--advertise-client-urls", url,
             "--listen-peer-urls", self.peers],
            cwd=folder, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        while self.process.poll() is None:
            with contextlib.suppress(OSError), urllib.request.urlopen(url + "/version") as reply:
                if b"not_decided" not in reply.read():
                    return
            time.sleep(0.05)
        raise AssertionError("etcd has ended")


our_server = functools.partial(our_store, "etcd")


class WholeClient(Driver):
    """A node that runs its whole client. While it is silent, no bytes travel."""

    def __init__(self, program: Any, server: OurServer) -> None:
        with mock.patch.dict(os.environ, SCRUTINEER_SOCKETS="1"):
            super().__init__(program)
        self.server, self.is_silent, self.now = server, False, 0
        self.sockets: dict[int, socket.socket] = {}
        self.events: list[dict[str, Any]] = []
        self.view: dict[str, Any] = {}

    def begin(self, case: str, node: str = "n1", **settings: Any) -> None:
        self.hello(case=case, **settings)
        self.name = node
        self.step("start", node=node)
        if "begin" in self.last.get("inputs", ()):
            self.step("input", name="begin")

    def step(self, kind: str, **members: Any) -> None:
        answer = self.ask(kind, seed=self.now + 1, now=self.now, **members)
        assert not answer.keys() & {"panic", "unsupported", "bound", "exit"}, answer
        self.view = answer.get("view", self.view)
        self.events += answer.get("sockets", ())

    def reset(self) -> None:
        while self.sockets:
            number, one = self.sockets.popitem()
            one.close()
            self.step("socket", socket=number, event="reset")

    def carry(self, event: dict[str, Any]) -> None:
        number, kind = event["socket"], event["event"]
        if kind == "dial":
            self.sockets[number] = socket.create_connection(
                ("127.0.0.1", self.server.port), source_address=(f"127.0.0.{self.name[1]}", 0))
            self.sockets[number].setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            self.step("socket", socket=number, event="open")
        elif kind == "data" and number in self.sockets:
            self.sockets[number].sendall(bytes.fromhex(event["data"]))
        elif kind == "end" and number in self.sockets:
            self.sockets.pop(number).close()

    def moves(self) -> bool:
        """Carries waiting bytes, or fires a timer that is due. Says whether it has done so."""
        if not self.is_silent:
            if self.events:
                self.carry(self.events.pop(0))
                self.server.command("holder")  # The store has then read the bytes.
                return True
            for number, one in self.sockets.items():
                # The store holds back its next bytes until those before are acknowledged.
                one.setsockopt(socket.IPPROTO_TCP, socket.TCP_QUICKACK, 1)
                if select.select([one], [], [], 0)[0]:
                    self.step("socket", socket=number, event="data", data=one.recv(1 << 20).hex())
                    return True
        if is_due := self.last.get("next", self.now + 1) <= self.now:
            self.step("timer", timer=self.last["timer"])
        return is_due

    def close(self) -> None:
        for one in self.sockets.values():
            one.close()
        super().close()


def run_until(nodes: list[WholeClient], holds: Callable[[], object], most_s: float = 100) -> float:
    """Returns the seconds that have passed."""
    first = now = nodes[0].now
    while not holds() and now - first < most_s * SECOND:
        if not any(one.moves() for one in nodes):
            later = min(now + SECOND // 20, *(one.last.get("next", now + SECOND) for one in nodes))
            nodes[0].server.sleep((later - now) / SECOND)
            now = later
            for one in nodes:
                one.now = now
    return (now - first) / SECOND
