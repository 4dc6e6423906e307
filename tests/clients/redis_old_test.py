"""go-redis 6 and 7, and redigo."""
import json
import unittest

import redis_cases
import redis_rounds
from client_project import Project
from driver import Driver
from redis_test import QUICKLY
from running import expect, run, sets

PROJECT = Project("redis_old")


class OldClients(unittest.TestCase):
    def setUp(self):
        PROJECT.take(PROJECT.cases)
        (PROJECT.folder / "version7.go").write_text(
            (PROJECT.folder / "version6.go").read_text().replace("version6", "version7")
            .replace('/redis"', '/redis/v7"'))
        PROJECT.go("mod", "download")

    def test_a_real_server_gives_the_same_results(self):
        real = PROJECT.go("run", QUICKLY, ".", f"127.0.0.1:{redis_cases.port_of_new_server(self)}")
        program = PROJECT.program()
        node, store = Driver(program), Driver(program)
        self.addCleanup(node.close)
        self.addCleanup(store.close)
        store.hello()
        self.assertEqual(redis_rounds.play(node, store, 1), json.loads(real))

    def test_a_broken_connection_stays_broken(self):
        expect(PROJECT.draft("--dry-run", "--from", "Elector"), 0, "a client of Redis")
        check = "check", "--go", PROJECT.folder, "--servers", 2, *sets(max_delay=0, max_failures=2)
        expect(run(*check), 0, "HOLDS")
        expect(run(*check, "--property", "recovers", "--situations", 50),
               1, "VIOLATED: no recovery")


if __name__ == "__main__":
    unittest.main()
