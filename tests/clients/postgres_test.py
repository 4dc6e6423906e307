"""PostgreSQL in Go: the example, known mistakes and their mended twins, drafts, and refusals."""
import unittest

from client_project import Project
from running import RUNS_ALL, expect, only_with_all, run, sample, sets

PROJECT = Project("postgres", has_own_pins=True)
FAULTS = PROJECT.cases.with_name("postgres_faults")
NO_TIME = sets(max_delay=0, max_pause=0, max_drift=0)


def change(name, old, new):
    file = PROJECT.folder / name
    assert old in file.read_text()
    file.write_text(file.read_text().replace(old, new))


class Example(unittest.TestCase):
    def setUp(self):
        PROJECT.take(PROJECT.example)

    def test_the_suite(self):
        expect(run("suite", PROJECT.folder / "suite.toml"), 0, "2 passed")

    def test_a_sweep_names_the_broken_statement_and_is_not_green(self):
        expect(run("sweep", "--go", PROJECT.folder, "--no-recovery", *NO_TIME,
                   *sets(max_failures=0, servers=2), calls="20k"),
               3, "the statement at fencing.go:14 fails each time: operator does not exist")

    def test_an_old_leader_writes_once_the_statement_is_mended(self):
        change("fencing.go", "NOW() + 30", "NOW() + interval '30 s'")
        words = "--go", PROJECT.folder, *sets(max_failures=0)
        expect(run("check", *words), 1, "VIOLATED: fencing", "fencing_tokens gains ('n",
               "in ledger, (2) becomes (1)")
        if RUNS_ALL:
            expect(run("sweep", *words), 1, "--accept fencing/writeWithRandomToken")

    def test_the_draft_finds_the_schema_and_elects_a_leader(self):
        change("elector.go", ", growingTokens bool", "")
        change("elector.go", "if growingTokens", "if true")
        expect(PROJECT.draft(), 0, "a client of PostgreSQL", " leads a")
        self.assertIn('Migrations: "schema.sql"', (PROJECT.folder / "scrutineer.go").read_text())

    @only_with_all
    def test_the_draft_names_the_folder_if_the_first_row_has_its_own_migration(self):
        change("elector.go", ", growingTokens bool", "")
        change("elector.go", "if growingTokens", "if true")
        change("schema.sql", "INSERT INTO lease VALUES (0, 'epoch');", "")
        (PROJECT.folder / "db").mkdir()
        (PROJECT.folder / "schema.sql").rename(PROJECT.folder / "db/1_lease.sql")
        (PROJECT.folder / "db/2_step_down.sql").write_text("INSERT INTO lease VALUES (0, 'epoch')")
        expect(PROJECT.draft(), 0, " leads a")
        self.assertIn('Migrations: "db"', (PROJECT.folder / "scrutineer.go").read_text())

    def test_mistakes_in_the_adapter_are_not_green(self):
        for old, new, status, part in sample(2, [
                ("schema.sql", "shema.sql", 65, "has no such file of SQL"),
                ('Migrations: "schema.sql", ', "", 3, 'relation "lease" does not exist'),
                ("AS write_term FROM", "AS write_term FORM", 65, "syntax error"),
                ("UsePostgres", "UseStore", 65, "sim.UsePostgres")]):
            with self.subTest(new):
                PROJECT.take(PROJECT.example)
                change("scrutineer.go", old, new)
                expect(run("check", "--go", PROJECT.folder, *sets(fixed="true", max_failures=0)),
                       status, part)

    @only_with_all
    def test_listening_is_refused(self):
        change("elector.go", '_ "github.com/lib/pq"', '"github.com/lib/pq"')
        change("elector.go", "Run() {", 'Run() {\n_ = pq.NewListener("", 0, 0, nil)')
        expect(run("check", "--go", PROJECT.folder), 65, "elector.go:", "sends a notification")


class Mistakes(unittest.TestCase):
    def ask(self, command, name, *words, **settings):
        return run(command, "--go", FAULTS / name, *words, *sets(**settings))

    def test_a_token_that_is_tested_apart_from_the_write(self):
        failures = "any" if RUNS_ALL else 0
        expect(self.ask("check", "fencing", max_failures=failures), 1,
               "VIOLATED: fencing in 15 steps")
        expect(self.ask("check", "fencing", max_failures=failures, fixed="true"), 0, "HOLDS")

    def test_a_new_leader_overtakes_a_write_that_tests_the_lease(self):
        expect(self.ask("check", "fencing", subquery="true", max_failures=0), 1,
               "VIOLATED: fencing", "has taken its snapshot")

    @only_with_all
    def test_a_sweep_reaches_the_hour_after_which_a_pool_retires_the_lock(self):
        PROJECT.take(FAULTS / "old-connection")
        words = "sweep", "--go", PROJECT.folder
        expect(run(*words, calls="100k"), 1, "VIOLATED: single_leader", "from 3600 s on")
        expect(run(*words, *sets(fixed="true"), calls="300k"), 0)

    def test_a_pool_hides_that_the_lock_is_gone(self):
        bounds = {"max_breaks": 1, "linger": 3, "max_delay": 0, "max_failures": 1}
        expect(self.ask("check", "lock-on-pool", **bounds), 1, "VIOLATED: single_leader")
        expect(self.ask("check", "lock-on-pool", **bounds, fixed="true"), 0, "HOLDS")

    def test_a_sweep_says_for_how_long_a_node_leads_without_its_lock(self):
        expect(self.ask("sweep", "lock-on-pool", fixed="true"), 0,
               "two nodes then lead for up to")
        expect(self.ask("sweep", "lock-on-pool"), 1, "two nodes lead for ever")

    @only_with_all
    def test_a_proof_says_so_too(self):
        expect(self.ask("sweep", "lock-on-pool", "--prove", "--no-recovery", fixed="true"), 0,
               "a node leads for up to 2 s without its lock", "--set linger=3s",
               "proved safe with a crash", "proved safe with an error of the server")

    @only_with_all
    def test_now_is_the_time_of_begin(self):
        expect(self.ask("sweep", "frozen-now", "--prove", max_delay="1s"), 1,
               "single_leader/a-leader-outlasts-its-lease-after-a-slow-call")
        for fixed, status in ("false", 1), ("true", 2):
            expect(self.ask("hunt", "frozen-now", fixed=fixed, max_delay=1, max_failures=0,
                            memory=6, directed_runs=300), status)


if __name__ == "__main__":
    unittest.main()
