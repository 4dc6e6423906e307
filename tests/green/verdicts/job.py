"""A job of 4 s under a lock of 20 s. `mistake` plants a fault."""
import sys
import threading
import time

import sim.redis

import redis

FREE = "if redis.call('get', KEYS[1]) == ARGV[1] then redis.call('del', KEYS[1]) end"
MISTAKES = ["none", "frees_any", "works_long", "wears_out", "breaks_down", "hangs"]


class Job:
    def __init__(self, name, mistake):
        self.name, self.mistake, self.is_working = name, mistake, False
        self.store = redis.Redis("redis", socket_timeout=1, socket_connect_timeout=1)
        if mistake == "hangs":
            self.store = redis.Redis("redis")

    def report(self):
        time.sleep(60)

    def attempt(self):
        if not self.store.set("lock", self.name, nx=True, ex=20):
            return
        self.is_working = True
        if self.mistake == "hangs":
            threading.Thread(target=self.report).start()
            time.sleep(2)
            self.store.get("invoices")
        time.sleep(26 if self.mistake == "works_long" else 4)
        self.is_working = False
        if self.mistake == "frees_any":
            self.store.delete("lock")
        else:
            self.store.eval(FREE, 1, "lock", self.name)

    def run(self):
        # No start resets this, and no real process would have it.
        sys.starts = getattr(sys, "starts", 0) + 1
        if self.mistake == "breaks_down" and sys.starts == 60:
            raise LookupError("too many starts")
        while True:
            try:
                if self.mistake != "wears_out" or sys.starts < 40:
                    self.attempt()
            except redis.RedisError:
                pass
            time.sleep(5)


def start(host):
    job = Job(host.name, host.settings["mistake"])
    return sim.Node(run=job.run, leads=lambda: job.is_working)


sim.main("job", start, store=sim.redis.Store(lease="lock"),
         settings={"mistake": {"default": "none", "choices": MISTAKES}})
