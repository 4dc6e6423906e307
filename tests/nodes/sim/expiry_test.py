"""Gives seeded commands to the fake of Redis and to a real redis-server, and compares the replies.

Each round sends the real server a few commands for each of many keys, and then waits for a little
more than a tick. Expiries last up to three ticks, so the wait must stay below one and a half.
"""
import random
import time
import unittest

import redis
from redis.lock import Lock

from driver import Driver
from redis_cases import port_of_new_server

TICK_MS = 250
KEYS = 40
ROUNDS = 9
ATTEMPTS = 5


def command_for(key, chance):
    token, ms = chance.choice("ab"), str(TICK_MS * chance.randint(1, 3))
    return chance.choice([
        ["SET", key, token, "NX", "PX", ms], ["SET", key, token, "NX", "PX", ms],
        ["SET", key, token, "PX", ms], ["SET", key, token, "XX", "KEEPTTL"], ["PEXPIRE", key, ms],
        ["GET", key], ["EXISTS", key], ["PERSIST", key], ["DEL", key],
        ["EVAL", Lock.LUA_REACQUIRE_SCRIPT, "1", key, token, ms],
        ["EVAL", Lock.LUA_RELEASE_SCRIPT, "1", key, token]])


def rounds_for(key):
    chance = random.Random(key)
    return [[["GET", key], *(command_for(key, chance) for _ in range(chance.choice([0, 0, 1, 2])))]
            for _ in range(ROUNDS)]


def real_replies(client, plans):
    """Returns the replies for each key, or None if the machine was too slow for the rounds."""
    client.execute_command("FLUSHALL")
    replies, spans = [[] for _ in plans], []
    for number in range(ROUNDS):
        pipeline = client.pipeline(transaction=False)
        owners = [index for index, plan in enumerate(plans) for _ in plan[number]]
        for plan in plans:
            for command in plan[number]:
                pipeline.execute_command(*command)
        began = time.monotonic()
        for index, reply in zip(owners, pipeline.execute()):
            replies[index].append(reply)
        spans.append((began, time.monotonic()))
        time.sleep(TICK_MS / 1000 + 0.005)
    is_timely = all(last[1] - first[0] < 2.95 * TICK_MS / 1000
                    and second[1] - first[0] < 1.95 * TICK_MS / 1000
                    for first, second, last in zip(spans, spans[1:], spans[2:]))
    return replies if is_timely else None


def fake_replies(store, plan):
    store.start("store")
    replies = []
    for commands in plan:
        replies += [store.serve({"type": name, "args": rest, "grant": 0})["value"]
                    for name, *rest in commands]
        store.tick()
    return replies


def start_server(case):
    """Returns a client that leaves the replies of RESP2 as they are."""
    client = redis.Redis("127.0.0.1", port_of_new_server(case), decode_responses=True,
                         **({"protocol": 2} if redis.VERSION[0] >= 5 else {}))
    client.response_callbacks.clear()
    case.addCleanup(client.close)
    return client


class Expiry(unittest.TestCase):
    def test_the_fake_answers_as_redis_does(self):
        store, client = Driver("clients.py", "redis", f"{TICK_MS}ms"), start_server(self)
        self.addCleanup(store.close)
        store.hello()
        plans = [rounds_for(f"key{number}") for number in range(KEYS)]
        real = next(filter(None, (real_replies(client, plans) for _ in range(ATTEMPTS))), None)
        self.assertTrue(real, "the machine is too busy to keep the rounds apart")
        self.assertEqual([fake_replies(store, plan) for plan in plans], real)
        # The seeds must let keys run out: a GET finds one, and the very next GET does not.
        expiries = 0
        for plan, replies in zip(plans, real):
            steps = list(zip((command[0] for commands in plan for command in commands), replies))
            expiries += sum(first[0] == "GET" and first[1] is not None and second == ("GET", None)
                            for first, second in zip(steps, steps[1:]))
        self.assertGreaterEqual(expiries, 10)


if __name__ == "__main__":
    unittest.main()
