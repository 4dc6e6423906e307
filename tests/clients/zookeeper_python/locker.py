"""Elects a leader through the Lock of kazoo. One client serves all terms, and reconnects."""
import threading
import time

from kazoo.client import KazooClient, KazooState
from kazoo.exceptions import KazooException


class Locker:
    def __init__(self, name: str) -> None:
        self.name, self.is_leader = name, False
        self.lost = threading.Event()
        self.client = KazooClient("zookeeper:2181", timeout=6,
                                  connection_retry={"max_tries": -1, "max_delay": 2})
        self.client.add_listener(self.on_state)

    def on_state(self, state: str) -> None:
        if state != KazooState.CONNECTED:
            self.lost.set()

    def run(self) -> None:
        self.client.start_async().wait()
        while True:
            self.lost.clear()
            lock = self.client.Lock("/leader", self.name)
            try:
                if lock.acquire() and not self.lost.is_set():
                    self.is_leader = True
                    self.lost.wait()
                    self.is_leader = False
            except KazooException:
                pass
            self.remove_own_znodes(lock.prefix)

    def remove_own_znodes(self, prefix: str) -> None:
        """The session may have outlived its connection, so its znode would block all others."""
        while True:
            try:
                self.client.ensure_path("/leader")
                for child in self.client.get_children("/leader"):
                    if child.startswith(prefix):
                        self.client.delete(f"/leader/{child}")
                return
            except KazooException:
                time.sleep(1)
