"""Compares WATCH and MULTI with a real redis-server, and the pipelines with those of redis-py."""
import asyncio
import random
import time
import unittest

import redis
import redis.asyncio

import stores_test
from expiry_test import start_server
from redis_cases import FIRST, FORMS, KEYS, command_of

ROUNDS = 2
IDLE_WRITES = ("SADD set a, SETBIT text 1 1, SMOVE set set a, LTRIM list 0 2, SET text a, DEL none,"
               "SDIFFSTORE none set set, SUNIONSTORE set set set, SET text b NX, HSET hash b 1")
# Each runs with a client `r`, inside `with r.pipeline() as p`.
CLIENTS = """
see(p.set('a', 1).incr('a').get('a').execute()); see(len(p)); see(p.execute())
p.watch('a'); see(p.get('a')); p.multi(); p.set('a', 1, ex=5); see(p.execute()); see(p.watching)
p.watch('a'); r.set('a', 1); r.delete('a'); p.multi(); p.set('b', 1); p.execute()
p.watch('a'); p.set('a', 1); p.multi(); p.execute()
p.watch('a'); r.set('b', 1); see(p.execute())
p.watch('a'); r.set('a', 1); p.watch('b'); p.multi(); p.set('b', 1); p.execute()
p.watch('a'); p.watch('b'); r.set('b', 1); p.multi(); p.set('a', 1); p.execute()
p.watch('a'); r.set('a', 1); see(p.unwatch()); p.multi(); p.incr('a'); see(p.execute())
p.watch('a'); r.set('a', 1); p.reset(); p.watch('a'); p.multi(); p.incr('a'); see(p.execute())
p.set('a', 'x').incr('a').set('b', 1).execute()
see([str(one) for one in p.set('a', 'x').incr('a').execute(raise_on_error=False)])
p.multi(); p.multi()
p.multi(); p.watch('a')
p.get('a'); p.multi()
r.register_script("return redis.call('incr', KEYS[1])")(['a'], client=p); see(p.execute())
see(r.transaction(lambda q: (q.get('a') or r.set('a', 1), q.multi(), q.incr('a')), 'a'))
""".strip().splitlines()
THREAD = """r, see = redis.Redis('127.0.0.1', {}), seen.append
try:
    with r.pipeline() as p:
        {}
except redis.RedisError as error:
    see(repr(error))
see(r.mget('a', 'b'))"""
TASK = """async def main():
    r = redis.asyncio.Redis(host='127.0.0.1', port={})
    for other in 'ab':
        try:
            async with r.pipeline() as p:
                await p.watch('a')
                seen.append(await p.get('a'))
                await r.set(other, 1)
                p.multi()
                await p.incr('a')
                seen.append(await p.get('a').execute())
        except redis.WatchError:
            seen.append('changed')
    await r.connection_pool.disconnect()
asyncio.run(main())"""


class Transactions(stores_test.Case):
    fake = "redis"

    def setUp(self):
        super().setUp()
        self.real = start_server(self)
        self.port = self.real.connection_pool.connection_kwargs["port"]

    def serve(self, name, *args, **members):
        body = {"type": name, "args": args, "grant": 0, "rounds": 0, **members}
        return self.store.serve(body).get("value")

    def both(self, command):
        self.serve(*command)
        try:
            self.real.execute_command(*command)
        except redis.ResponseError:
            pass

    def spoiled(self, keys, action):
        """Returns the keys whose watch the action spoils: in the fake, and in Redis."""
        pipelines = {key: self.real.pipeline() for key in keys}
        for key, pipeline in pipelines.items():
            pipeline.watch(key)
            self.serve("WATCH", key, watch=f"{key} token")
        action()
        real = []
        for key, pipeline in pipelines.items():
            try:
                pipeline.execute()
            except redis.WatchError:
                real.append(key)
        return [key for key in keys
                if self.serve("EXEC", commands=[], watch=f"{key} token") is None], real

    def test_the_same_commands_spoil_a_watch(self):
        chance = random.Random(1)
        commands = {tuple(command_of(form, chance)) for form in FORMS * ROUNDS}
        for command in [*sorted(commands), *map(str.split, IDLE_WRITES.split(","))]:
            for one in FIRST:
                self.both(one)
            keys = [key for key in KEYS if key in command] or ["string", "none"]
            with self.subTest(command):
                self.assertEqual(*self.spoiled(keys, lambda: self.both(command)))

    def test_expiry_spoils_a_watch(self):
        def expire():
            self.store.tick(2)
            while self.real.exists("a"):
                time.sleep(0.05)

        self.both(["SET", "a", "1", "EX", "2"])
        self.assertEqual(self.spoiled("ab", expire), (["a"], ["a"]))

    def test_clients_see_the_same(self):
        for code in [TASK.format(self.port), *(THREAD.format(self.port, one) for one in CLIENTS)]:
            self.both(["FLUSHALL"])
            real = []
            exec(code, {"seen": real, "redis": redis, "asyncio": asyncio})
            with self.subTest(code):
                self.assertEqual(self.seen(code), list(map(repr, real)))

    def test_a_failed_exec_is_a_watch_error_and_cannot_use_a_later_watch(self):
        self.node.begin("p = redis.Redis().pipeline()\nfor _ in 1, 2:\n"
                        "    try: p.watch('a'); p.multi(); p.incr('a').execute()\n"
                        "    except redis.WatchError: seen.append('again')")
        taken = [one["number"] for one in self.node.last["tokens"]]
        self.node.reply(self.store.serve(self.node.last["send"][0]["body"]))
        late = self.node.last["send"][0]["body"]
        self.serve("SET", "a", "5")
        self.assertEqual(self.node.reply(None, taken=taken)["view"]["seen"], ["'again'"])
        self.store.serve(self.node.last["send"][0]["body"])
        self.assertIsNone(self.store.serve(late)["value"])


if __name__ == "__main__":
    unittest.main()
