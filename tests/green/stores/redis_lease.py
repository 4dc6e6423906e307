"""A lease of 2 s in Redis, whose client catches every error. CLIENT names its way to renew."""
import sim.redis

import os
import time

import redis

CLIENT = os.environ["CLIENT"]
RENEW = "return redis.call('get', 'leader') == ARGV[1] and redis.call('expire', 'leader', 2, 'xx')"
LEFT = "return redis.call('get', 'leader') == ARGV[1] and redis.call('%s', 'leader')"
# Each returns the seconds for which the client may go on leading.
RENEWALS = {
    "blind": lambda server, _: 2 * server.expire("leader", 2, xx=True),
    "careful": lambda server, name: 2 * server.eval(RENEW, 0, name),
    "ttl": lambda server, name: server.eval(LEFT % "ttl", 0, name),
    "ttl_with_margin": lambda server, name: server.eval(LEFT % "ttl", 0, name) - 1,
}


class Candidate:
    def __init__(self, name):
        self.name, self.until, self.server = name, 0.0, redis.Redis()

    def run(self):
        while True:
            began = time.monotonic()
            try:
                seconds = (RENEWALS[CLIENT](self.server, self.name) if self.until
                           else 2 * self.server.set("leader", self.name, nx=True, ex=2))
                self.until = began + seconds if seconds > 0 else 0.0
            except Exception:
                self.until = 0.0
            time.sleep(1)


def start(host):
    candidate = Candidate(host.name)
    return sim.Node(run=candidate.run, leads=lambda: time.monotonic() < candidate.until)


sim.main("redis-lease", start, store=sim.redis.Store(lease="leader"))
