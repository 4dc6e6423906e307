"""A search restores the keys for each call. Its replies must be those of a server that runs on."""
import ast
import unittest

import redis

from driver import Driver
from expiry_test import start_server
from redis_cases import (COMPARISONS, ENDS, FIRST, FORMS, ROUNDS, SCRIPTS, commands_around,
                         commands_for, essence)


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
        body = {"type": command[0], "args": command[1:], "grant": 0, "rounds": 0}
        reply = self.store.serve(body)
        if isinstance(value := reply.get("value", reply), dict):
            value = {"error": value["error"].removeprefix("ERR ")}  # redis-py drops this word.
        return essence(command[0], value), essence(command[0], real)

    def compare(self, commands):
        self.store.start("store")
        for number, command in enumerate(FIRST + commands + ENDS):
            self.assertEqual(*self.replies(command), (command, commands[:number - len(FIRST)]))

    def test_the_client_knows_the_writes(self):
        self.store.begin("seen.extend(sim.stores.redis.replies.WRITES)")
        writes = set(map(ast.literal_eval, self.store.last["view"]["seen"]))
        for name in writes | {form[0] for form in FORMS}:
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
                self.compare(commands_around(script))


if __name__ == "__main__":
    unittest.main()
