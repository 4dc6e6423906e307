"""go-redis: the example, the comparison with a real server, users' mistakes, and refusals."""
import json
import pathlib
import unittest

import redis_cases as shared
import redis_rounds
from client_project import Project
from driver import Driver
from running import RUNS_ALL, expect, only_with_all, run, sample, sets

PROJECT = Project("redis")
QUICKLY = "-gcflags=github.com/...=-N -l -dwarf=false"  # These flags shorten the compilation.
VERSION_8 = "github.com/go-redis/redis/v8@v8.11.5"
OLD_REDSYNC = "github.com/go-redsync/redsync/v4@v4.8.1"
ROUNDS = redis_rounds.rounds(shared.ROUNDS * (2 if RUNS_ALL else 1))
REFUSALS = {
    "subscribe": "a subscription of Redis", "block": "BLPOP is used", "multi": "MULTI is used",
    "time": "TIME is used", "script_time": "TIME is used", "date": "a timestamp goes to Redis",
    "stamp": "a timestamp goes to Redis", "option": "syntax error",
    "odd_ttl": "sim.UseRedis(sim.StoreOptions{Tick: 500 * time.Millisecond})",
    "random": "uses math.random", "cluster": "a cluster", "sentinel": "Sentinel",
    "ring": "a ring", "own_server": "an earlier call went to n", "on_connect": "option OnConnect"}


def change_to(go_redis, *others):
    path = go_redis.split("@")[0]
    for file in PROJECT.folder.rglob("*.go"):
        file.write_text(file.read_text().replace("github.com/redis/go-redis/v9", path)
                        .replace("goredis/v9", "goredis" + path[-3:]))
    PROJECT.go("get", go_redis, *others)


class Example(unittest.TestCase):
    def setUp(self):
        PROJECT.take(PROJECT.example)

    def test_the_draft_elects_a_leader(self):
        expect(PROJECT.draft(), 0, "a client of Redis", " leads a")

    def test_the_suite(self):
        PROJECT.expect_suite({"redislock": 2, "drift": 1})

    @only_with_all
    def test_an_adapter_without_the_store_is_told_so(self):
        expect(PROJECT.check_with_adapter("UseRedis", "UseStore"),
               65, "locks.go:", "dials a real Redis; call sim.UseRedis")

    @only_with_all
    def test_a_sweep_tries_a_signal_with_a_third_server(self):
        PROJECT.take(PROJECT.cases.with_name("redis_shutdown"))
        done = run("sweep", "--go", PROJECT.folder, "--no-recovery",
                   *sets(max_delay=0, max_pause=0, max_drift=0), calls="300k")
        expect(done, 1, "VIOLATED: single_leader", "gets SIGTERM",
               "and three servers, single_leader")

    def pretend_releases(self, *moves: tuple[str, str]) -> None:
        """Copies each module to the path of its next major version, and lets the code use that."""
        for old, new in moves:
            source, major = PROJECT.go("list", "-m", "-f", "{{.Dir}}", old), new.split("/")[-1]
            for file in pathlib.Path(source.strip()).rglob("*.go"):
                copy = PROJECT.folder / major / file.relative_to(source.strip())
                copy.parent.mkdir(parents=True, exist_ok=True)
                copy.write_text(file.read_text())
            (PROJECT.folder / major / "go.mod").write_text(f"module {new}\ngo 1.26\n")
            PROJECT.go("mod", "edit", f"-require={new}@{major}.0.0", f"-replace={new}=./{major}")
        for file in PROJECT.folder.rglob("*.go"):
            for old, new in moves:
                file.write_text(file.read_text().replace(old, new))

    @only_with_all
    def test_a_newer_major_version_needs_a_setting(self):
        PROJECT.take(PROJECT.cases)
        (PROJECT.folder / "probe/rounds.json").write_text("[]")
        moves = sample(2, [("github.com/go-redsync/redsync/v4", "github.com/go-redsync/redsync/v5"),
                           ("github.com/redis/go-redis/v9", "github.com/redis/go-redis/v10")])
        self.pretend_releases(*moves)
        words = "check", "--go", PROJECT.folder, *sets(max_delay=0, max_failures=0)
        texts = sample(2, ["v5.0.0 is newer than the tested versions, 4.8 to 4.x",
                           "v10.0.0 is newer than the tested versions, 8 to 9.x"])
        expect(run(*words, *sets(case="redsync")), 65, *texts, "--set untested_versions=true")
        expect(run(*words, *sets(untested_versions="true", case="redsync")), 0, *texts)
        expect(run(*words, *sets(untested_versions="true", case="get_then_set")), 1, "VIOLATED")


class Current(unittest.TestCase):
    modules = ()

    @classmethod
    def setUpClass(cls):
        PROJECT.take(PROJECT.cases)
        (PROJECT.folder / "probe/rounds.json").write_text(json.dumps(list(ROUNDS.values())))
        if cls.modules:
            change_to(*cls.modules)
        cls.program = PROJECT.program(*sets(max_delay=0, max_failures=0))

    def check(self, case, *words, **settings):
        return run("check", "--go", PROJECT.folder, "--threads", 1, *words,
                   *sets(case=case, **{"max_delay": 0, "max_failures": 0, **settings}))

    def test_a_real_server_gives_the_same_results(self):
        lines = PROJECT.go("run", QUICKLY, "./probe/real",
                           f"127.0.0.1:{shared.port_of_new_server(self)}").splitlines()
        node, store = Driver(self.program), Driver(self.program)
        self.addCleanup(node.close)
        self.addCleanup(store.close)
        store.hello()
        for number, (name, line) in enumerate(zip(ROUNDS, lines, strict=True), 1):
            with self.subTest(name):
                results = redis_rounds.play(node, store, number)
                self.assertIsInstance(results, list)
                for step, *both in zip(ROUNDS[name], results, json.loads(line), strict=True):
                    self.assertEqual(*(shared.essence(step[0], one) for one in both), step)

    def test_sound_clients_hold(self):
        for case in ("sound", "if_equal", "watch", "transaction", "redsync"):
            with self.subTest(case):
                renews = case in ("sound", "if_equal")
                done = self.check(case, max_failures=2 if renews else 1)
                expect(done, 0, "HOLDS", "handover")
                self.assertEqual("renew" in done.stdout, not renews, done.stdout)
        expect(done, 0, "redsync's validity of 1.98s counts as 2s")

    def test_a_question_reads_the_keys(self):
        question = 'a.role ~= "leader" or store.locks_leader_ttl > 0'
        expect(self.check("sound", "--holds", question), 0)
        expect(self.check("sound", "--holds", 'store.locks_leader ~= "n2:7000"'), 1)

    def test_mistakes_are_found(self):
        for case in ("wrong_watch", "pipeline", "only_error", "get_then_set", "get_then_expire",
                     "zero_is_true", "trusts_ttl", "if_not_equal"):
            with self.subTest(case):
                done = self.check(case, max_delay=int(case == "get_then_expire"))
                expect(done, 1, "VIOLATED: single_leader")

    def test_a_repeated_command_is_found(self):
        expect(self.check("repeated_delete"), 0)
        for case in ("repeated_delete", "backoff"):
            expect(self.check(case, max_failures=1), 1, "VIOLATED: single_leader")

    def test_the_servers_own_error_comes_after_the_retries(self):
        expect(self.check("sound", store_errors="true", max_failures=2), 0, "HOLDS")
        expect(self.check("trusts_replies", max_failures=2), 0, "HOLDS")
        expect(self.check("trusts_replies", store_errors="true", max_failures=1), 0, "HOLDS")
        expect(self.check("trusts_replies", "--full", store_errors="true", max_failures=2), 1,
               "VIOLATED: single_leader", "gets the error READONLY")

    def test_recovery(self):
        # After one lost reply, the second SET NX finds the key, so nobody gives it a ttl.
        for case, failures, status in (("sound", 2, 0),
                                       ("usual_tries" if RUNS_ALL else "redsync", 2, 0),
                                       ("expires_later", 1, 1), ("gives_up", "any", 1)):
            with self.subTest(case):
                expect(self.check(case, "--property", "recovers", "--situations", 50,
                                  max_failures=failures), status, "recovers")

    @only_with_all
    def test_no_bounds_pass_if_nobody_leads_again(self):
        done = run("sweep", "--go", PROJECT.folder,
                   *sets(case="gives_up", servers=2, max_orphans=0))
        expect(done, 1, "recovers", ": proved safe")
        self.assertNotIn("passes with", done.stdout)

    def test_refusals_name_the_line(self):
        for case, text in REFUSALS.items():
            with self.subTest(case):
                expect(self.check(case), 65, "cases.go:", text)
        expect(run("check", "--go", PROJECT.folder, LEASE="a", PROTECTED="b"), 65,
               "takes no Lease and Protected")


if RUNS_ALL:
    class Version8(Current):
        modules = (VERSION_8, OLD_REDSYNC)

    class EarlyVersion9(Current):
        modules = ("github.com/redis/go-redis/v9@v9.0.5", OLD_REDSYNC)


if __name__ == "__main__":
    unittest.main()
