"""A leader on redis-py that keeps its flag until a renewal fails, and notes how it has failed."""
import time

import redis
from redis.backoff import NoBackoff
from redis.retry import Retry

TIMEOUT = 0.25
TAKE = """local holder = redis.call('get', KEYS[1])
if holder and holder ~= ARGV[1] then return 0 end
redis.call('set', KEYS[1], ARGV[1], 'ex', 3)
return 1"""


class Elector:
    def __init__(self, name: str, port: int = 6379) -> None:
        self.name, self.leads, self.dials, self.ending, self.timeouts = name, False, 0, "", 0
        elector = self

        class Counting(redis.Connection):
            def _connect(self) -> object:
                elector.dials += 1
                return super()._connect()

        self.client = redis.Redis(connection_pool=redis.ConnectionPool(
            connection_class=Counting, host="127.0.0.1", port=port, socket_timeout=TIMEOUT,
            socket_connect_timeout=TIMEOUT, retry=Retry(NoBackoff(), 2), retry_on_timeout=True))

    def attempt(self) -> None:
        began, self.dials = time.monotonic(), 0
        try:
            self.leads = self.client.eval(TAKE, 1, "leader", self.name) == 1
        except redis.RedisError as error:
            if self.leads:
                self.ending = f"{type(error).__name__} after {self.dials} dials"
                self.timeouts = int((time.monotonic() - began) / TIMEOUT + 0.5)
            self.leads = False
