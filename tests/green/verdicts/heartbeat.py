"""A key names the holder for ever. Its renewal trusts the node's clock, and asks nobody."""
import time

import sim.redis

import redis

BEAT = "redis.call('set', KEYS[1], ARGV[1]) return redis.call('set', KEYS[2], ARGV[1], 'ex', 6)"
TAKE = "if redis.call('exists', KEYS[2]) == 1 then return false end " + BEAT


class Candidate:
    def __init__(self, name, trust):
        self.name, self.trust, self.until = name, trust, 0
        self.store = redis.Redis("redis", retry=None, socket_timeout=1, socket_connect_timeout=1)

    def leads(self):
        return time.monotonic() < self.until

    def bill(self):
        self.store.get("invoices")

    def run(self):
        while True:
            until = time.monotonic() + self.trust
            try:
                if self.store.eval(BEAT if self.leads() else TAKE, 2, "holder", "beat", self.name):
                    self.until = until
                if self.leads():
                    self.bill()
            except redis.RedisError:
                pass
            time.sleep(1)


def start(host):
    one = Candidate(host.name, host.settings["trust"])
    return sim.Node(run=one.run, leads=one.leads, work=[one.bill] * host.settings["has_job"])


sim.main("heartbeat", start, store=sim.redis.Store(lease="holder"),
         settings={"trust": 3, "has_job": False})
