"""Elects a leader through a recipe of kazoo."""
import threading
import time

from kazoo.client import KazooClient, KazooState
from kazoo.exceptions import KazooException
from kazoo.handlers.threading import KazooTimeoutError


class Elector:
    def __init__(self, name: str, hosts: str = "zookeeper:2181") -> None:
        self.name, self.hosts, self.is_leader = name, hosts, False
        self.lost = threading.Event()

    def on_state(self, state: str) -> None:
        if state != KazooState.CONNECTED:
            self.lost.set()

    def lead(self) -> None:
        if not self.lost.is_set():
            self.is_leader = True
            self.lost.wait()
            self.is_leader = False

    def run(self) -> None:
        """Each term has its own session, so a failed attempt leaves no znode."""
        while True:
            client = KazooClient(self.hosts, timeout=6)
            client.add_listener(self.on_state)
            self.lost.clear()
            try:
                client.start()
                client.Election("/leader", self.name).run(self.lead)
            except (KazooException, KazooTimeoutError):
                pass
            client.stop()
            client.close()
            time.sleep(1)
