"""Gives each command and script that the fake of Redis takes to a real redis-server too."""
import ast
import unittest

import redis

from expiry_test import start_server
from player import Player
from redis_cases import ENDS, FIRST, FORMS, ROUNDS, SCRIPTS, commands_around, commands_for, essence


class RealRedis(unittest.TestCase):
    def setUp(self):
        self.store, self.client = Player("clients.py", "redis"), start_server(self)
        self.addCleanup(self.store.close)
        self.store.hello()

    def replies(self, command):
        try:
            real = self.client.execute_command(*command)
        except redis.ResponseError as error:
            real = error
        body = {"type": command[0], "args": command[1:], "grant": 0, "rounds": 0}
        reply = self.store.serve(body)
        return essence(command[0], reply.get("value", reply.get("(refused)"))), essence(
            command[0], real)

    def compare(self, commands):
        self.store.start("store")
        for number, command in enumerate(FIRST + commands + ENDS):
            self.assertEqual(*self.replies(command), (command, commands[:number - len(FIRST)]))

    def test_each_command_of_the_fake_is_compared(self):
        self.store.begin("seen.extend(sim.redis.SHAPES)")
        names = set(map(ast.literal_eval, self.store.last["view"]["seen"]))
        self.assertEqual(names, {form[0] for form in FORMS})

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
