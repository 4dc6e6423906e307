"""Gives each command and script that the fake of Redis takes to a real redis-server too."""
import ast
import importlib.util
import itertools
import unittest

import redis

from driver import Driver
from expiry_test import start_server
from redis_cases import ENDS, FIRST, FORMS, ROUNDS, SCRIPTS, commands_around, commands_for, essence

# Redis has these from 8.4 on.
COMPARISONS = [
    *(["SET", key, "new", test, value, *more.split()] for key, test, value, more
      in itertools.product(("string", "hash", "none"), ("IFEQ", "ifne"), ("1", "NX"),
                           ("", "GET EX 100", "KEEPTTL"))),
    *(["DELEX", key, *more.split()] for key in ("string", "hash", "none")
      for more in ("", "IFEQ 1", "ifeq 2", "IFNE 1", "IFNE 2"))]


class RealRedis(unittest.TestCase):
    def setUp(self):
        self.store, self.client = Driver("clients.py", "redis"), start_server(self)
        self.addCleanup(self.store.close)
        self.store.hello()

    def replies(self, command):
        try:
            real = self.client.execute_command(*command)
        except redis.ResponseError as error:
            real = error
        if isinstance(real, list):  # The fake writes a fraction of Lua as Redis 7.0 does.
            real = [f"{0.1:.17g}" if one == "0.1" else one for one in real]
        body = {"type": command[0], "args": command[1:], "grant": 0, "rounds": 0}
        reply = self.store.serve(body)
        return essence(command[0], reply.get("value", reply.get("(refused)"))), essence(
            command[0], real)

    def compare(self, commands):
        self.store.start("store")
        for number, command in enumerate(FIRST + commands + ENDS):
            self.assertEqual(*self.replies(command), (command, commands[:number - len(FIRST)]))

    def names_in(self, table):
        self.store.begin(f"seen.extend(sim.redis_commands.{table})")
        return set(map(ast.literal_eval, self.store.last["view"]["seen"]))

    def test_each_command_of_the_fake_is_compared(self):
        self.assertEqual(self.names_in("SHAPES"), {form[0] for form in FORMS + COMPARISONS})

    def test_the_same_commands_are_writes(self):
        writes = self.names_in("WRITES")
        for name in self.names_in("SHAPES"):
            if row := self.client.execute_command("COMMAND", "INFO", name)[0]:
                self.assertEqual(name in writes, "write" in row[2], name)

    def test_comparisons(self):
        if not self.client.execute_command("COMMAND", "INFO", "DELEX")[0]:
            self.skipTest("this redis-server is older than 8.4; newest/redis has a newer one")
        for command in COMPARISONS:
            for form in command, ["EVAL", "return redis.call(unpack(ARGV))", "0", *command]:
                with self.subTest(form):
                    self.compare([form, ["MGET", command[1]]])

    def test_commands(self):
        for seed in range(ROUNDS):
            with self.subTest(seed=seed):
                self.compare(commands_for(seed))

    def test_scripts(self):
        for script in SCRIPTS:
            with self.subTest(script=script):
                if "bit." in script and importlib.util.find_spec("lupa.lua51"):
                    self.skipTest("this lupa lacks the library bit, so the fake refuses it")
                self.compare(commands_around(script))


if __name__ == "__main__":
    unittest.main()
