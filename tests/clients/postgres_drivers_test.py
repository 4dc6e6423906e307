"""lib/pq, pgx and its pool give the same results through us as on a plain server."""
import json
import unittest

import postgres_scripts as scripts
from client_project import Project
from running import RUNS_ALL, expect, only_with_all, run, sample, sets

PROJECT = Project("postgres", has_own_pins=True)
PROJECT.folder = PROJECT.folder.with_name("postgres_drivers")  # postgres_test.py may run meanwhile.
SCRIPTS = scripts.scripts(30 if RUNS_ALL else 4)
SEARCHED = list(SCRIPTS)[:6 if RUNS_ALL else 1]
# These scripts keep a transaction open for more statements than a search follows.
CUT_SHORT = {"seed1", "seed2", "seed5"}.intersection(SEARCHED)
READ = {"session": 0, "verb": "query", "sql": "SELECT $1::text", "args": ["a"]}
SCRIPTS["prepares_again"] = [READ, {"session": 0, "verb": "forget"}, READ,
                             {"session": 0, "verb": "close"}]
DRIVERS = "postgres", "pgx", "pgxpool"
STORIES = "exec", "query", "pinned", "transaction"
QUICKLY = "-gcflags=github.com/...=-N -l -dwarf=false"  # These flags shorten the compilation.


class Newest(unittest.TestCase):
    modules = ()

    @classmethod
    def setUpClass(cls):
        PROJECT.take(PROJECT.cases)
        if cls.modules:
            PROJECT.go("get", *cls.modules)
        server = scripts.plain_server(cls.addClassCleanup)
        cls.real = json.loads(PROJECT.go("run", QUICKLY, "./probe/real", server,
                                         given=json.dumps(SCRIPTS)))
        lines = {f"{key} {at}": one for key, items in {**SCRIPTS, **cls.real}.items()
                 for at, one in enumerate(items)}
        lines.update(schema=scripts.SCHEMA, scripts=list(SCRIPTS), searched=SEARCHED)
        (PROJECT.folder / "expected.txt").write_text(
            "".join(f"\n{key}={json.dumps(one)}" for key, one in lines.items()))

    def ask(self, command, *words, **settings):
        return run(command, "--go", PROJECT.folder, "--servers", 1, "--threads", 1, *words,
                   *sets(max_delay=0, **settings))

    def reaches(self, outcomes, *options, **settings):
        """Each of these outcomes occurs, and a node panics at any other."""
        words = [word for story, number in outcomes
                 for word in ("--reaches", f'a.story == "{story}" and a.outcome == {number}')]
        done = self.ask("check", "--property", "no_panic", *words, *options, **settings)
        expect(done, 0)
        return done

    def test_the_scripts_meet_waits_and_errors(self):
        text = str([self.real[f"pgxpool {name}"] for name in SCRIPTS])
        for part in "skipped", "23505", "25P02", "42883", "40001", "now+2h":
            self.assertIn(part, text)

    def test_scripts_give_the_same_rows_and_errors(self):
        for driver in DRIVERS:
            with self.subTest(driver):
                # The node leads once all scripts have agreed.
                expect(self.ask("simulate", "--walks", 1, "--seed", 1, driver=driver, case="all",
                                max_failures=0), 2, "1 run, 1 election", "met no violation")

    def test_a_search_agrees_too(self):
        for driver in sample(3, DRIVERS[::-1]):
            with self.subTest(driver):
                ends = [(name, scripts.LENGTH) for name in SEARCHED if name not in CUT_SHORT]
                # Some scripts have a wrong statement on purpose.
                done = self.reaches(ends, "--allow", "sql", driver=driver, max_failures=0,
                                    memory=f"{scripts.LENGTH * 100}ms")
                self.assertEqual("a transaction overlaps" in done.stdout, bool(CUT_SHORT))

    def test_a_broken_connection_gives_the_same_errors_and_retries(self):
        for driver in DRIVERS:
            with self.subTest(driver):
                wanted = [(story, number + 1) for story in STORIES
                          for number in range(len(self.real[f"{driver} {story}"]))]
                self.assertGreater(len(wanted), 10)
                self.reaches(wanted, driver=driver, case="story", max_failures=1)


@only_with_all
class Oldest(Newest):
    modules = "github.com/lib/pq@v1.10.9", "github.com/jackc/pgx/v5@v5.5.0"


if __name__ == "__main__":
    unittest.main()
