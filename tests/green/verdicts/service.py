"""A correct lease of 6 s on redis-py. `mistake` plants a regression."""
import signal
import threading
import time

import sim.redis

import redis

TAKE = """local holder = redis.call('get', KEYS[1])
if holder and holder ~= ARGV[1] then return 0 end
redis.call('set', KEYS[1], ARGV[1], 'ex', ARGV[2])
return 1"""
FREE = "if redis.call('get', KEYS[1]) == ARGV[1] then redis.call('del', KEYS[1]) end"
MISTAKES = ["none", "trusts_longer", "long_lease", "keeps_lease", "polls", "leaks", "frees_first",
            "frees_any", "leads_at_first", "outlasts", "outlasts_far"]
TRUST = {"trusts_longer": 5.7, "outlasts": 8, "outlasts_far": 14}


class Elector:
    def __init__(self, name, mistake):
        self.name, self.mistake = name, mistake
        self.store = redis.Redis("redis", socket_timeout=1, socket_connect_timeout=1)
        self.until = time.monotonic() + 1 if mistake == "leads_at_first" else 0.0
        self.stopping = threading.Event()

    def leads(self):
        return time.monotonic() < self.until

    def attempt(self):
        begin, has_led = time.monotonic(), self.leads()
        ttl = 14 if self.mistake == "long_lease" else 6
        has_lease = self.store.eval(TAKE, 1, "leader", self.name, ttl)
        self.until = begin + TRUST.get(self.mistake, 4) if has_lease else 0
        if has_lease and not has_led and self.mistake == "leaks":
            threading.Thread(target=threading.Event().wait, daemon=True).start()

    def stop(self):
        if self.mistake != "frees_first":
            self.until = 0
        if self.mistake == "frees_any":
            self.store.delete("leader")
        elif self.mistake != "keeps_lease":
            self.store.eval(FREE, 1, "leader", self.name)
        time.sleep(3)

    def run(self):
        signal.signal(signal.SIGTERM, lambda *_: self.stopping.set())
        while not self.stopping.is_set():
            self.try_to(self.attempt)
            self.stopping.wait(0.2 if self.mistake == "polls" else 2)
        self.try_to(self.stop)

    @staticmethod
    def try_to(act):
        try:
            act()
        except redis.RedisError:
            pass


def start(host):
    elector = Elector(host.name, host.settings["mistake"])
    return sim.Node(run=elector.run, leads=elector.leads)


sim.main("service", start, store=sim.redis.Store(lease="leader"), may_exit=True,
         settings={"mistake": {"default": "none", "choices": MISTAKES}})
