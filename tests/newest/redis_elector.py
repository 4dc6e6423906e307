"""Small leases on redis-py. The setting `case` names one, and `retries` replaces the default."""
import sim.redis

import asyncio
import time

import redis
import redis.asyncio
from redis.backoff import NoBackoff
from redis.retry import Retry

RENEW = "return redis.call('get', KEYS[1]) == ARGV[1] and redis.call('expire', KEYS[1], 4) or 0"
SHARED = redis.Redis(retry=None, max_connections=1)


class Elector:
    def __init__(self, name, retries):
        self.name, self.leads = name, False
        options = {} if retries == "default" else {"retry": Retry(NoBackoff(), 0)}
        self.client = redis.Redis(socket_timeout=1, decode_responses=True, **options)

    def attempt(self, client):
        if self.leads:
            return client.eval(RENEW, 1, "leader", self.name)
        return client.set("leader", self.name, nx=True, ex=4)

    def repeat(self, attempt, errors=redis.RedisError):
        while True:
            try:
                self.leads = bool(attempt())
            except errors:
                self.leads = False
            time.sleep(1)

    def flag(self):
        self.repeat(lambda: self.attempt(self.client))

    def global_client(self):
        self.repeat(lambda: self.attempt(SHARED))

    def reads_a_hash(self):
        self.repeat(lambda: not self.client.hgetall("config").get("paused")
                    and self.attempt(self.client))

    def compares(self):
        self.repeat(lambda: self.client.set(
            "leader", self.name, ex=4, **({"ifeq": self.name} if self.leads else {"nx": True})))

    def compares_wrongly(self):
        self.repeat(lambda: self.client.set("leader", self.name, ex=4, ifne=self.name))

    def catches_too_little(self):
        self.repeat(lambda: self.attempt(self.client), (redis.ConnectionError, redis.TimeoutError))

    def takes_an_error_for_success(self):
        self.repeat(lambda: self.attempt(self.client.pipeline(False)).execute(False)[0])

    async def task(self):
        client = redis.asyncio.Redis()
        while True:
            try:
                self.leads = bool(await self.attempt(client))
            except redis.RedisError:
                self.leads = False
            await asyncio.sleep(1)


def start(host):
    node = Elector(host.name, host.settings["retries"])
    return sim.Node(run=getattr(node, host.settings["case"]), leads=lambda: node.leads)


CASES = ("flag global_client reads_a_hash compares compares_wrongly catches_too_little "
         "takes_an_error_for_success task").split()
sim.main("elector", start, store=sim.redis.Store(lease="leader"),
         settings={"case": {"default": "flag", "choices": CASES},
                   "retries": {"default": "off", "choices": ["off", "default"]}})
