"""A renewal that does not ask whose key it is. It does harm only just before its timeout of 5 s."""
import sim.redis
import logging
import socket
import threading
import time

import redis

log = logging.getLogger(__name__)
TTL, RENEW_EVERY, TRUST = 10, 3, 8


class LeaderElector:
    def __init__(self, client: redis.Redis, key: str = "scheduler:leader"):
        self.client, self.key = client, key
        self.id = socket.gethostname()
        self.valid_until = 0.0
        self.stopped = threading.Event()

    @property
    def is_leader(self) -> bool:
        return time.monotonic() < self.valid_until

    def attempt(self) -> bool:
        if self.is_leader:
            return bool(self.client.expire(self.key, TTL))  # the bug: whose key is it?
        return bool(self.client.set(self.key, self.id, nx=True, ex=TTL))

    def run(self) -> None:
        while not self.stopped.is_set():
            began = time.monotonic()
            try:
                self.valid_until = began + TRUST if self.attempt() else 0.0
            except redis.RedisError as error:
                log.warning("redis: %s", error)
            self.stopped.wait(RENEW_EVERY)


def start(host):
    node = LeaderElector(redis.Redis(socket_timeout=5))
    return sim.Node(run=node.run, leads=lambda: node.is_leader)


sim.main("leader", start, store=sim.redis.Store(lease="scheduler:leader"))
