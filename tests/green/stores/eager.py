"""The standbys ask a hundred times a second, so one lease takes thousands of steps."""
import time

import sim.redis

import redis
from redis.backoff import NoBackoff
from redis.retry import Retry

RENEW = "return redis.call('get', KEYS[1]) == ARGV[1] and redis.call('expire', KEYS[1], 8)"


class Elector:
    def __init__(self, name: str) -> None:
        self.name, self.until = name, 0.0
        self.client = redis.Redis(socket_timeout=1, retry=Retry(NoBackoff(), 0))

    def run(self, trust: int) -> None:
        while True:
            asked = time.monotonic()
            try:
                if (self.client.eval(RENEW, 1, "leader", self.name) if asked < self.until
                        else self.client.set("leader", self.name, nx=True, ex=8)):
                    self.until = asked + trust
                    time.sleep(2)
            except redis.RedisError:
                time.sleep(1)
            time.sleep(0.01)


def start(host: sim.Host) -> sim.Node:
    elector = Elector(host.name)
    return sim.Node(run=lambda: elector.run(host.settings["trust"]),
                    leads=lambda: time.monotonic() < elector.until)


sim.main("eager", start, store=sim.redis.Store(lease="leader"), settings={"trust": {"default": 6}})
