"""Runs the same code with redis-py in a search and on a real redis-server, also under failures."""
import asyncio
import contextlib
import itertools
import os
import socket
import socketserver
import threading
import unittest
import warnings
from unittest import mock

import redis
import redis.asyncio

import stores_test
from expiry_test import start_server
from redis_cases import FIRST

MAJOR = redis.VERSION[0]
RUNS_ALL = bool(os.environ.get("SCRUTINEER_TEST_ALL"))
# With "$" as `await ` a text is code for asyncio, and without it for threads.
PROGRAM = """from redis.backoff import NoBackoff
import {module} as library
from {module}.retry import Retry
at, url = dict(host='127.0.0.1', port={port}), 'redis://127.0.0.1:{port}'
def see(value):
    seen.append(('set', sorted(value)) if isinstance(value, set) else value)
{define} main():
    r = library.{client}
    p = r.pipeline()
{statements}
    $p.reset(), $getattr(r, 'aclose', r.close)(), $r.connection_pool.disconnect()
{run}(main())"""
STATEMENT = """    try: {}
    except redis.RedisError as error: see(type(error).__name__)"""
READS = """hgetall('hash'); hgetall('none'); hgetall('set'); smembers('set'); sdiff('set', 'none')
sinter('set'); sunion('set'); sismember('set', 'a'); zscore('zset', 'a'); zscore('zset', 'x')
zincrby('zset', 0.5, 'a'); zrange('zset', 0, -1); zrange('zset', 0, -1, withscores=True)
zrevrangebyscore('zset', 9, 0, withscores=True); zscan('zset'); hscan('hash', 0, 'a'); hkeys('hash')
incrbyfloat('float', 0.5); set('text', 'é', get=True); set('text', 1, nx=True); get('none')
expire('text', 90); mget('text', 'none'); mget([]); ping(); type('list'); lpop('none', 2)
eval('return {true, false, 1.5}', 0); eval('return redis.call("hgetall", "hash")', 0)
evalsha('0' * 40, 0); eval('return redis.error_reply("READONLY mine")', 0); set('a', None)
""".strip().replace("\n", "; ").split("; ")
LOCK = ["lock = r.lock('leader', timeout=90); see($lock.acquire()); see($lock.owned())",
        "see($r.lock('leader').acquire(blocking=False)); see($lock.extend(9))",
        "see($lock.reacquire()); $r.delete('leader'); $lock.release()"]
SHAPING = ["Redis(**at)", "Redis(**at, decode_responses=True)",
           *(["Redis(**at, protocol=2)", "Redis(**at, protocol=3)"] if MAJOR >= 5 else []),
           *(["Redis(**at, legacy_responses=False)"] if MAJOR >= 8 else [])]
RETRYING = ["Redis(**at)", "from_url(url)", "Redis(**at, retry=Retry(NoBackoff(), 2))",
            "Redis(**at, retry_on_timeout=True, single_connection_client=True)",
            "Redis(connection_pool=library.BlockingConnectionPool(**at))",
            "Redis(**at, retry=Retry(NoBackoff(), 2), retry_on_error=[redis.RedisError])"]
WRITES = ["see($r.incr('count'))", "see($r.eval('return redis.call(\"incr\", \"count\")', 0))",
          "see($p.get('a').incr('count').execute())",
          "see($r.pipeline(False).get('a').incr('count').execute())",
          "$p.watch('a'); p.multi(); see($p.incr('count').execute())"]


def programs(port, client, statements):
    lines = "\n".join(map(STATEMENT.format, statements))
    for module, define, run, word in (("redis", "def", "", ""),
                                      ("redis.asyncio", "async def", "asyncio.run", "await ")):
        yield PROGRAM.format(module=module, port=port, client=client, statements=lines,
                             define=define, run=run).replace("$", word)


def really_seen(code):
    seen = []
    with mock.patch("redis.retry.sleep"), mock.patch("redis.asyncio.retry.sleep"):
        exec(code, {"seen": seen, "redis": redis, "asyncio": asyncio})
    return list(map(repr, seen))


class Relay(socketserver.BaseRequestHandler):
    """Counts the requests that name the key `count`, and loses the replies to the first ones."""

    def handle(self):
        self.is_losing = False
        with socket.create_connection(("127.0.0.1", self.server.target)) as upstream:
            replies = threading.Thread(target=self.pass_replies, args=[upstream])
            replies.start()
            with contextlib.suppress(OSError):
                while data := self.request.recv(65536):
                    if b"count" in data:
                        self.server.attempts += 1
                        self.is_losing = self.server.attempts <= self.server.losses
                    upstream.sendall(data)
            upstream.shutdown(socket.SHUT_RDWR)
            replies.join()

    def pass_replies(self, upstream):
        self.request.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        with contextlib.suppress(OSError):
            while data := upstream.recv(65536):
                if not self.is_losing:
                    self.request.sendall(data)
                elif not self.server.is_silent:
                    self.request.shutdown(socket.SHUT_RDWR)


class WithServer(stores_test.Case):
    fake = "redis"

    def setUp(self):
        self.enterContext(warnings.catch_warnings(action="ignore", category=DeprecationWarning))
        self.real = start_server(self)
        self.relay = self.enterContext(socketserver.ThreadingTCPServer(("127.0.0.1", 0), Relay))
        vars(self.relay).update(target=self.real.connection_pool.connection_kwargs["port"],
                                daemon_threads=True)
        threading.Thread(target=self.relay.serve_forever, args=[0.01]).start()
        self.addCleanup(self.relay.shutdown)

    def test_replies_have_the_same_shapes(self):
        statements = [f"$r.execute_command(*{one})" for one in FIRST] + LOCK + [
            form.format(one) for one in READS for form in ("see($r.{})", "see(*$p.{}.execute())")]
        for client in SHAPING if RUNS_ALL else SHAPING[:1]:
            for code in programs(self.relay.target, client, statements):
                super().setUp()
                with self.subTest(client):
                    self.assertEqual(self.seen(code), really_seen(code))

    def played(self, code, kind, failures):
        """Returns what the code sees, and the number of its attempts."""
        super().setUp()
        answer, attempts = self.node.begin(code, store_errors=True), 0
        while "end" not in answer.get("inputs", ["end"]):
            if due := answer.get("due"):
                answer = self.node.input(kind if kind in due else due[0])
            elif not answer["send"]:
                answer = self.node.tick()
            else:
                body = answer["send"][0]["body"]
                reply, counts = self.store.serve(body), "count" in str(body)
                attempts += counts
                if not counts or attempts > failures:
                    answer = self.node.reply(reply)
                else:
                    answer = self.node.tick() if kind == "timeout" else self.node.reply(None)
        self.assertIn("view", answer)
        return answer["view"]["seen"], attempts

    def compare(self, kind, failures, clients=RETRYING, writes=WRITES):
        is_lost = kind in ("connection_error", "timeout")
        pairs = list(itertools.product(clients, writes))
        for client, write in pairs if RUNS_ALL else pairs[::4]:
            for code in programs(self.relay.server_address[1], client, [write]):
                if is_lost:
                    self.real.flushall()
                vars(self.relay).update(attempts=0, losses=failures * is_lost,
                                        is_silent=kind == "timeout")
                with self.subTest(client=client, write=write, is_async="await" in code):
                    self.assertEqual(self.played(code, kind, failures),
                                     (really_seen(code), self.relay.attempts))

    def test_a_lost_reply_repeats_the_effect(self):
        self.compare("connection_error", 1)

    def test_the_client_gives_up_after_as_many_attempts(self):
        self.compare("connection_error", 99)

    @unittest.skipUnless(RUNS_ALL, "needs test --all")
    def test_a_timeout_is_repeated_alike(self):
        self.compare("timeout", 1, ["Redis(**at, socket_timeout=2)"], WRITES[:1])

    def test_a_replica_rejects_writes(self):
        self.real.execute_command("REPLICAOF", "127.0.0.1", self.relay.target)
        self.compare("read_only", 99, RETRYING[::5])

    def test_a_busy_server_rejects_reads_too(self):
        self.real.config_set("busy-reply-threshold", 1)
        with socket.create_connection(("127.0.0.1", self.relay.target)) as other:
            other.sendall(b'EVAL "while true do end" 0\r\n')
            self.addCleanup(self.real.script_kill)
            with self.assertRaisesRegex(redis.ResponseError, "BUSY"):
                while True:
                    self.real.get("a")
            self.compare("busy", 99, RETRYING[:1], ["$r.get('count')", WRITES[2], WRITES[4]])


class Alone(stores_test.Case):
    fake = "redis"

    def ticks_until_it_gives_up(self, backoff, side):
        answer, ticks = self.node.begin(
            f"redis.Redis(retry=redis.retry.Retry(redis.backoff.{backoff}, 10), "
            "retry_on_error=[redis.ConnectionError]).ping()"), 0
        while "panic" not in answer:
            if answer["send"]:
                answer = self.node.reply(None)
            elif "due" in answer:
                answer = self.node.input(answer["due"][side])
            else:
                answer, ticks = self.node.tick(), ticks + 1
        return ticks

    def test_short_waits_add_up_to_ticks(self):
        for backoff, ends in {"NoBackoff()": [0, 0], "ConstantBackoff(0.3)": [3, 3],
                              "FullJitterBackoff(1, 0.01)": [0, 5],
                              "EqualJitterBackoff(2, 2)": [10, 20],
                              "DecorrelatedJitterBackoff(1, 0.05)": [0, 7]}.items():
            self.assertEqual([self.ticks_until_it_gives_up(backoff, side) for side in (0, -1)],
                             ends, backoff)

    def test_a_wait_that_is_rounded_is_named(self):
        for seconds, fixed in (1, None), (0.3, ["a backoff between two ticks at case.py:2"]):
            self.node.begin("redis.Redis(retry_on_error=[redis.ConnectionError], retry=redis.retry."
                            f"Retry(redis.backoff.ConstantBackoff({seconds}), 1)).ping()")
            self.assertEqual(self.node.reply(None).get("fixed"), fixed)

    def test_a_timeout_is_retried_on_request(self):
        self.node.begin("redis.Redis(socket_timeout=1, retry_on_timeout=True).ping()")
        self.assertNotIn("panic", self.node.wake())

    def test_only_a_write_meets_a_replica(self):
        for call, errors in ("get('a')", ["busy"]), ("set('a', 1)", ["read_only", "busy"]):
            self.node.begin(f"redis.Redis().{call}", store_errors=True)
            self.assertEqual(self.node.reply(None)["due"], ["connection_error", *errors])

    def test_a_served_call_is_never_rejected(self):
        self.node.begin("redis.Redis(retry=None).set('a', 1)", store_errors=True)
        self.assertRegex(self.node.reply(None, caller="served")["panic"], "^ConnectionError")

    def test_the_state_lacks_the_times_and_ids_of_metrics(self):
        for code in programs(1, "Redis(socket_timeout=None)", ["$r.ping()"]):
            first = self.node.begin(code)["state"]
            self.assertNotIn("tokens", self.node.last)
            self.assertEqual(self.node.tick()["state"], first)

    def test_each_way_to_make_a_client_reaches_the_store(self):
        for client in ("Redis(unix_socket_path='none')", "from_url('rediss://a:b@store/1')",
                       "Redis(health_check_interval=1)"):
            for code in programs(1, client, 2 * ["see($r.ping())"]):
                with self.subTest(client):
                    self.assertEqual(self.seen(code), ["True", "True"])


if __name__ == "__main__":
    unittest.main()
