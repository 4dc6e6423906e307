"""Sends bytes to the Redis of a simulation, and compares it with a server that runs by itself."""
import json
import os
import re
import socket
import subprocess
import tempfile
import time
import unittest
from pathlib import Path
from unittest import mock

from driver import STORE_PROGRAM
from redis_cases import (COMPARISONS, ENDS, FIRST, ROUNDS, SCRIPTS, commands_around, commands_for,
                         essence, port_of_new_server)

SET_IN_SCRIPT = "return redis.call('set', 'a', 1)"
ENDED = "(the connection has ended)"


class Client:
    """Speaks RESP without a library, so that no retry or handshake hides anything."""

    def __init__(self, case: unittest.TestCase, port: int, node: int = 1) -> None:
        self.socket = case.enterContext(
            socket.create_connection(("127.0.0.1", port), 60, (f"127.0.0.{node}", 0)))
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.stream = case.enterContext(self.socket.makefile("rb"))
        self("PING")

    def send(self, *words: object) -> None:
        parts = [str(one).encode() for one in (str(words[0]).split() + list(words[1:]))]
        self.socket.sendall(b"*%d\r\n" % len(parts) + b"".join(
            b"$%d\r\n%b\r\n" % (len(one), one) for one in parts))

    def read(self) -> object:
        line = self.stream.readline().decode().rstrip("\r\n")
        if not line:
            return ENDED
        if line[0] in "+-,":
            return {"error": line[1:]} if line[0] == "-" else line[1:]
        if line[0] == "_" or line[0] in "$*" and line[1] == "-":
            return None
        if line[0] == "$":
            return self.stream.read(int(line[1:]) + 2)[:-2].decode()
        number = int(line[1:])
        return number if line[0] == ":" else [
            self.read() for _ in range(number * (2 if line[0] == "%" else 1))]

    def __call__(self, *words: object) -> object:
        self.send(*words)
        return self.read()


class Store:
    def __init__(self, case: unittest.TestCase, **options: object) -> None:
        self.case, self.log = case, case.enterContext(tempfile.TemporaryFile("a+"))
        self.process = case.enterContext(subprocess.Popen(
            [STORE_PROGRAM, json.dumps({"redis": options})], stdin=subprocess.PIPE,
            stdout=subprocess.PIPE, stderr=self.log, text=True))
        self.port = int(self.process.stdout.readline())

    def client(self, node: int = 1) -> Client:
        return Client(self.case, self.port, node)

    def __call__(self, line: str) -> object:
        print(line, file=self.process.stdin, flush=True)
        return json.loads(self.process.stdout.readline())

    def wait(self, ms: int) -> None:
        self(f"advance {ms * 1000}")

    def refusal(self, *words: object) -> str:
        self.case.assertEqual(self.client()(*words), ENDED, words)
        return self.last_refusal()

    def last_refusal(self) -> str:
        self.log.seek(0)
        return re.findall("refused: (.*)", self.log.read())[-1]


def descendants_of(pid: int) -> list[int]:
    children = map(int, Path(f"/proc/{pid}/task/{pid}/children").read_text().split())
    return [one for child in children for one in (child, *descendants_of(child))]


class BesideRealServer(unittest.TestCase):
    def setUp(self):
        self.store, self.port = Store(self), port_of_new_server(self)
        self.ours, self.real = self.store.client(), Client(self, self.port)

    def compare(self, commands):
        for one in commands:
            ours, real = self.ours(*one), self.real(*one)
            self.assertEqual(essence(one[0], ours), essence(one[0], real), one)

    def test_commands_and_scripts(self):
        scripts = [*SCRIPTS, "return cjson.encode({a = cjson.decode('[null]')})"]
        for commands in [*map(commands_for, range(ROUNDS)), *map(commands_around, scripts)]:
            self.compare(FIRST + commands + ENDS)

    def test_an_old_server_compares_as_a_new_one(self):
        if not self.real("COMMAND INFO DELEX")[0]:
            self.skipTest("this redis-server is older than 8.4; newest/redis has a newer one")
        with mock.patch.dict(os.environ, SCRUTINEER_REDIS="/usr/bin/redis-server"):
            self.ours = Store(self).client()
        self.assertEqual(self.ours("COMMAND INFO DELEX"), [None])
        for protocol in 2, 3:
            self.ours("HELLO", protocol), self.real("HELLO", protocol)
            for command in COMPARISONS:
                for form in [command], [["MULTI"], command]:
                    self.compare(FIRST + form)
                    if form != [command]:
                        ours, real = self.ours("EXEC"), self.real("EXEC")
                        self.assertEqual(ours, real, command)
                    self.compare([["MGET", command[1]], ["PTTL", command[1]]])

    def test_a_command_may_be_a_plain_line(self):
        for line in (b"ping\r\n", b"SET a  'b c' NX PX 4000 \n", b"GET a\r\n", b'ECHO ""\r\n',
                     b"""EVAL "return redis.call('get', KEYS[1])" 1 a\r\n"""):
            for one in self.ours, self.real:
                one.socket.sendall(line)
            self.assertEqual(self.ours.read(), self.real.read(), line)

    def test_a_rejected_write_is_that_of_a_replica(self):
        self.compare(FIRST + [["MULTI"], ["SET", "a", 1]])
        self.store("reject on")
        Client(self, self.port)("REPLICAOF", "127.0.0.1", self.port)
        self.compare([["EXEC"], *commands_for(0), *commands_for(3), ["EVAL", SET_IN_SCRIPT, 0],
                      ["EVAL", "return redis.call('get', 'text')", 0], ["BLPOP", "list", 0],
                      ["MULTI"], ["GET", "text"], ["DEL", "text"], ["EXEC"], *ENDS, ["GET", "a"]])
        self.store("reject off")
        self.assertEqual(self.ours("EVAL", SET_IN_SCRIPT, 0), "OK")


class Alone(unittest.TestCase):
    def test_a_key_ends_on_our_clock_and_tells_its_subscribers(self):
        store = Store(self, lease="lock")
        first, second, listener = store.client(1), store.client(2), store.client(3)
        self.assertEqual(listener("CONFIG SET notify-keyspace-events Ex"), "OK")
        self.assertEqual(listener("SUBSCRIBE __keyevent@0__:expired")[2], 1)
        self.assertEqual(second("SET lock b NX PX 15000"), "OK")
        first("WATCH lock")
        store.wait(15_000)
        self.assertEqual((first("TIME"), first("GET lock")), (["1800000015", "0"], "b"))
        self.assertEqual((store("holder"), store("view")), (2, {"holder": "n2", "ttl": 0}))
        store.wait(1)
        self.assertEqual(listener.read(), ["message", "__keyevent@0__:expired", "lock"])
        self.assertEqual([store("holder"), first("MULTI"), first("EXEC")], [0, "OK", None])

    def test_a_blocked_command_ends_by_a_write_or_on_our_clock(self):
        store = Store(self)
        waiter, other = store.client(1), store.client(2)
        waiter.send("BLPOP jobs 0"), waiter.send("SET lock a EX 5"), store("view")
        self.assertEqual([store("holder"), other("RPUSH jobs x")], [0, 1])
        self.assertEqual([waiter.read(), waiter.read(), store("holder")], [["jobs", "x"], "OK", 1])
        for command in "BLPOP jobs 1.5", "XREAD BLOCK 1500 STREAMS s $":
            waiter.send(command), waiter.send("TIME"), store("view")
            seconds, micros = map(int, other("TIME"))
            store.wait(2000)
            self.assertIsNone(waiter.read())
            later = [int(one) for one in waiter.read()]
            self.assertEqual((later[0] - seconds) * 10**6 + later[1] - micros, 1_501_000)

    def test_a_closed_connection_takes_nothing(self):
        store = Store(self)
        waiter, other = store.client(), store.client()
        waiter.send("BLPOP jobs 0"), store("view")
        waiter.socket.shutdown(socket.SHUT_RDWR), store("view")
        self.assertEqual([other("RPUSH jobs x"), store("view")], [1, {"jobs": "x"}])
        self.assertEqual([other("QUIT"), other.read()], ["OK", ENDED])

    def test_large_values_arrive_whole(self):
        store = Store(self)
        listener, other, text = store.client(), store.client(), "x" * 100_000
        self.assertEqual([listener("SUBSCRIBE a b")[2], listener.read()[2]], [1, 2])
        other("EVAL", "for k = 1, 9 do redis.call('publish', 'a', ARGV[1]) end", 0, text)
        self.assertEqual([listener.read()[2] for _ in range(9)], [text] * 9)

    def test_a_restart_keeps_only_the_data(self):
        store = Store(self)
        client = store.client()
        digest = client("SCRIPT LOAD", SET_IN_SCRIPT)
        client("SET locks:a n1 EX 9"), store.wait(2000), store("restart")
        self.assertEqual(client.read(), ENDED)
        self.assertEqual(store("view"), {"locks_a": "n1", "locks_a_ttl": 7})
        self.assertIn("NOSCRIPT", store.client()("EVALSHA", digest, 0)["error"])
        self.assertIn("uptime_in_seconds:0\r", store.client()("INFO"))

    def test_any_login_works_and_a_probe_just_fails(self):
        store = Store(self, lease="")
        client = store.client()
        for command in "AUTH secret", "AUTH scrutineer any", "SELECT 99", "SET lock a EX 3":
            self.assertEqual(client(command), "OK")
        self.assertIn("standalone", client("HELLO 3 AUTH me secret SETNAME x"))
        self.assertIn("unknown subcommand", client("CLIENT NO-SUCH-PROBE on")["error"])
        self.assertIn("cluster support disabled", client("CLUSTER SLOTS")["error"])
        self.assertEqual([store.client()("GET lock"), store("view")["ttl"]], [None, 3])
        self.assertEqual(client("SAVE"), ENDED)

    def test_two_stores_give_the_same_replies(self):
        def replies():
            client = Store(self).client()
            client("MSET", *range(100)), client("SADD s", *(f"m{one}" for one in range(600)))
            return [client(*one) for one in (
                ["HELLO 3"], ["CLIENT ID"], ["INFO"], ["KEYS *"], ["SMEMBERS s"], ["SCAN 0"],
                ["XADD x * a b"], ["EVAL", "return math.random(1e9)", 0])]

        self.assertEqual(replies(), replies())

    def test_a_write_counts_for_the_grant_that_its_sender_knew(self):
        store = Store(self, lease="lock", protects="data")
        first, second = store.client(1), store.client(2)
        first("SET lock a NX PX 10"), store.wait(11), second("SET lock b NX PX 10")
        for client, grant in (second, 2), (first, 1):
            client("MULTI"), client("SET data x"), client("EXEC")
            self.assertEqual([store("view")[one] for one in ("term", "write_term")], [2, grant])

    def test_no_command_reaches_the_machine(self):
        store, folder = Store(self), self.enterContext(tempfile.TemporaryDirectory())
        port = port_of_new_server(self)
        store.client()("SET a 1")
        for command in (f"CONFIG SET dir {folder}", "CONFIG GET *", "SAVE", "BGSAVE", "SHUTDOWN",
                        f"MODULE LOAD {folder}/none.so", f"REPLICAOF 127.0.0.1 {port}",
                        f"MIGRATE 127.0.0.1 {port} a 0 100", "ACL SETUSER default +@all",
                        "DEBUG HELP", "SPOP s"):
            self.assertIn(command.split()[0], store.refusal(command))
        self.assertIn("MIGRATE", store.refusal(
            "EVAL", f"redis.pcall('mig' .. 'rate', '127.0.0.1', {port}, 'a', 0, 100)", 0))
        self.assertEqual([os.listdir(folder), Client(self, port)("DBSIZE")], [[], 0])

    def test_other_servers_are_refused(self):
        store = Store(self)
        self.assertIn("Sentinel is used", store.refusal("SENTINEL get-master-addr-by-name a"))
        self.assertIn("unknown command", store.refusal("JSON.GET a"))
        client = store.client()
        for _ in range(12):
            client("CLUSTER SLOTS")
        self.assertIn("a cluster of Redis", store.refusal("CLUSTER SLOTS"))

    def test_other_protocols_are_refused(self):
        for opening in b"GET /health HTTP/1.1\r\n", b"\0\0\0\x08", b"Q\0\0", b'SET a "b\r\n':
            store = Store(self)
            (client := store.client()).socket.sendall(opening)
            self.assertEqual(client.read(), ENDED)
            self.assertIn("not a command of Redis", store.last_refusal())

    def test_an_idle_server_takes_no_processor(self):
        def busy_ticks():
            return sum(map(int, stat.read_text().rpartition(")")[2].split()[11:13]))

        store = Store(self, epoch=1_000_000_000)  # A thread with real deadlines would spin.
        client = store.client()
        for key in "abc":
            client("SETRANGE", key, 2_000_000, "x")
        client("DEL a b c")  # So much free memory wakes the allocator's thread.
        [stat] = [Path(f"/proc/{pid}/stat") for pid in descendants_of(store.process.pid)
                  if "redis" in Path(f"/proc/{pid}/comm").read_text()]
        before = busy_ticks()
        time.sleep(1)
        self.assertLess(busy_ticks() - before, 5)

    def test_what_the_server_lacks_names_its_version(self):
        store = Store(self)
        version = re.search(r"version:(\d+)\.(\d+)", store.client()("INFO")).groups()
        for words in ["SET a 1 IFDEQ 0123456789abcdef"], ["EVAL", "redis.pcall('delex', 'a')", 0]:
            if tuple(map(int, version)) < (8, 4):
                self.assertIn("needs Redis 8.4", store.refusal(*words))
            else:
                self.assertIsNone(store.client()(*words))

    def test_a_missing_server_has_its_command(self):
        done = subprocess.run([STORE_PROGRAM, '{"redis": {}}'], env={"SCRUTINEER_REDIS": "none"},
                              capture_output=True, text=True, check=False)
        self.assertIn("apt-get install redis-server", done.stderr)


if __name__ == "__main__":
    unittest.main()
