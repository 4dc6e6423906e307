"""A lease in Redis that outlasts the default memory. Its holder renews it after `wait` seconds."""
import sim.redis

import time

import redis

LEASE = 6
RENEW = f"return redis.call('get', 'leader') == ARGV[1] and redis.call('expire', 'leader', {LEASE})"


class Candidate:
    def __init__(self, name, wait):
        self.name, self.wait, self.until, self.server = name, wait, 0.0, redis.Redis()

    def leads(self):
        return time.monotonic() < self.until

    def run(self):
        while True:
            began = time.monotonic()
            try:
                if (self.server.eval(RENEW, 0, self.name) if self.leads()
                        else self.server.set("leader", self.name, nx=True, ex=LEASE)):
                    self.until = began + LEASE
            except redis.RedisError:
                pass
            time.sleep(self.wait)


def start(host):
    candidate = Candidate(host.name, host.settings["wait"])
    return sim.Node(run=candidate.run, leads=candidate.leads)


sim.main("long-lease", start, store=sim.redis.Store(lease="leader"), settings={"wait": 2})
