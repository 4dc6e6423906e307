"""After one slow call, both nodes lead for ever."""
import sim.redis
import time
import redis


class Worker:
    def __init__(self, name):
        self.name, self.client, self.leads = name, redis.Redis(decode_responses=True), False

    def run(self):
        while True:
            try:
                if not self.leads:
                    self.leads = bool(self.client.set("boss", self.name, nx=True, ex=3))
                else:
                    self.client.expire("boss", 3)  # the bug: it never asks whose key this is
            except redis.RedisError:
                self.leads = False
            time.sleep(1)


def start(host):
    worker = Worker(host.name)
    return sim.Node(run=worker.run, leads=lambda: worker.leads)


sim.main("lease", start, store=sim.redis.Store(lease="boss"))
