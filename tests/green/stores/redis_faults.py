"""Elections whose fate depends on how Redis itself fails. The setting `case` names a method."""
import contextlib
import time

import sim.redis

import redis
from redis.backoff import NoBackoff
from redis.retry import Retry

TAKE = """local holder = redis.call('get', KEYS[1])
if holder and holder ~= ARGV[1] then return 0 end
redis.call('set', KEYS[1], ARGV[1], 'ex', 2)
return 1"""
CASES = ["loads_once", "loads_again", "trusts_rejection", "trusts_any_error", "listens", "redlock",
         "sentinel", "cluster"]
RELEASE = "if redis.call('get', KEYS[1]) == ARGV[1] then redis.call('del', KEYS[1]) end"


class Elector:
    def __init__(self, name: str) -> None:
        self.name, self.until, self.digest = name, 0.0, ""
        self.client = redis.Redis("redis", db=2, password="any", retry=Retry(NoBackoff(), 0))

    def run(self, case: str) -> None:
        while True:
            with contextlib.suppress(redis.RedisError):
                getattr(self, case)(time.monotonic() + 2)
            time.sleep(1)

    def loads_once(self, until: float) -> None:
        self.digest = self.digest or self.client.script_load(TAKE)
        if self.client.evalsha(self.digest, 1, "leader", self.name):
            self.until = until

    def loads_again(self, until: float) -> None:
        if self.client.register_script(TAKE)(["leader"], [self.name]):
            self.until = until

    def trusts_rejection(self, until: float, error: type = redis.ReadOnlyError) -> None:
        if self.client.set("leader", self.name, nx=True, ex=2):
            self.until = until
            time.sleep(1)
            self.until = 0.0
            try:
                self.client.eval(RELEASE, 1, "leader", self.name)
            except error:
                self.until = until

    def trusts_any_error(self, until: float) -> None:
        self.trusts_rejection(until, redis.RedisError)

    def listens(self, until: float) -> None:
        with self.client.pubsub(ignore_subscribe_messages=True) as events:
            self.client.config_set("notify-keyspace-events", "Ex")
            events.subscribe("__keyevent@2__:expired")
            while not self.client.eval(TAKE, 1, "leader", self.name):
                events.get_message(timeout=5)
                until = time.monotonic() + 2
            self.until = until

    def redlock(self, _: float) -> None:
        for host in "abc":
            redis.Redis(host).set("leader", self.name, nx=True, ex=2)

    def sentinel(self, _: float) -> None:
        redis.Sentinel([("sentinel", 26379)]).master_for("main").ping()

    def cluster(self, _: float) -> None:
        redis.RedisCluster("redis").ping()


def start(host: sim.Host) -> sim.Node:
    elector = Elector(host.name)
    return sim.Node(run=lambda: elector.run(host.settings["case"]),
                    leads=lambda: time.monotonic() < elector.until)


sim.main("redis-faults", start, store=sim.redis.Store(lease="leader"),
         settings={"case": {"default": "loads_again", "choices": CASES}})
