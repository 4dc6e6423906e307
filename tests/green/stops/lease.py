"""A lease in Redis. The setting `stop` says what a node does at SIGTERM."""
import sim.redis

import signal
import threading
import time

import redis

IF_OWN = "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call({}) end"
RENEW, DELETE = IF_OWN.format("'expire', KEYS[1], 3"), IF_OWN.format("'del', KEYS[1]")
BLANK = IF_OWN.format("'set', KEYS[1], ''")  # A plain SET drops the ttl, so nobody leads again.


class Elector:
    def __init__(self, name, stop):
        self.client, self.name, self.stop = redis.Redis(), name, stop
        self.until, self.stopped = 0.0, threading.Event()

    def leads(self):
        return time.monotonic() < self.until

    def run(self):
        signal.signal(signal.SIGTERM, lambda *_: self.stopped.set())
        while not self.stopped.is_set():
            until = time.monotonic() + 2
            try:
                has_key = (self.client.eval(RENEW, 1, "leader", self.name) if self.leads() else
                           self.client.set("leader", self.name, nx=True, ex=3))
                self.until = until if has_key else 0.0
            except redis.RedisError:
                pass
            self.stopped.wait(1)
        self.until = 0.0
        try:
            self.client.eval(BLANK if "blanks" in self.stop else DELETE, 1, "leader", self.name)
        except redis.RedisError:
            pass
        if "lingers" in self.stop:
            threading.Event().wait()
        raise SystemExit(0)


def start(host):
    node = Elector(host.name, host.settings["stop"])
    return sim.Node(run=node.run, leads=node.leads)


sim.main("stops", start, store=sim.redis.Store(lease="leader"), settings={
    "stop": {"default": "deletes", "choices": ["deletes", "lingers", "blanks", "blanks-lingers"]}})
