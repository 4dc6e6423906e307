"""psycopg: the comparison with a plain server, elections, drafts, and the life of the server."""
import json
import os
import pathlib
import shlex
import shutil
import subprocess
import sys
import tempfile
import time
import unittest

import postgres_scripts as scripts
from running import ROOT, RUNS_ALL, expect, folder_of, only_with_all, python, run, sets

CASES = ROOT / "tests/clients/postgres_python"
ELECTIONS = python(CASES / "elections.py")
NO_ENTRY = 54321  # As under `docker run --user`, /etc/passwd does not have this user id.


def ask(command, case, *words, **settings):
    return run(command, *ELECTIONS, "--threads", 1, *words,
               *sets(case=case, **{"max_delay": 0, "max_failures": 0, **settings}))


class Drivers(unittest.TestCase):
    def test_scripts_give_the_same_rows_and_errors(self):
        steps, file = scripts.scripts(30 if RUNS_ALL else 4), folder_of(self) / "expected.json"
        real = subprocess.run([sys.executable, "-B", CASES / "probe.py",
                               scripts.plain_server(self.addCleanup)], input=json.dumps(steps),
                              stdout=subprocess.PIPE, text=True, check=True).stdout
        self.assertIn("InFailedSqlTransaction", real)
        file.write_text(json.dumps(
            {"schema": scripts.SCHEMA, "scripts": steps, "results": json.loads(real)}))
        option, command = python(CASES / "compared.py")
        # The node leads once all scripts have agreed.
        for client in "", "patched":
            expect(run("simulate", option, f"{command} '{file}' {client}", "--servers", 1,
                       "--walks", 1, "--seed", 1, *sets(max_delay=0, max_failures=0, max_pause=0)),
                   2, "1 run, 1 election", "met no violation")


class Elections(unittest.TestCase):
    def test_sound_leases_hold(self):
        for case in "own_clock", "pool", *("own_table", "row_lock") * RUNS_ALL:
            with self.subTest(case):
                expect(ask("check", case), 0)

    def test_a_read_without_a_row_lock_gives_two_leaders(self):
        expect(ask("check", "read_then_write"), 1, "VIOLATED: single_leader", "in lease, (")

    def test_a_dropped_error_is_named_with_its_line(self):
        expect(ask("check", "misspelt"), 3, "the statement at elections.py:56 fails each time",
               'relation "leaes" does not exist')

    def test_a_refusal_has_the_users_line(self):
        expect(ask("check", "listening"), 65, "LISTEN leases", "elections.py:85")

    def test_a_broken_connection_needs_its_margin(self):
        trace = folder_of(self) / "trace.json"
        expect(ask("check", "advisory", "--trace", trace, max_breaks=1, linger=1), 1,
               "VIOLATED: single_leader", "no longer holds the lock 7")
        expect(run("replay", trace, *ELECTIONS), 0, "single_leader is violated")
        expect(ask("check", "advisory", max_breaks=1, linger=2, max_crashes=1), 0)

    def test_a_simulation_takes_any_drift(self):
        expect(ask("simulate", "advisory", "--walks", 3, "--seed", 1, max_drift="any",
                   max_breaks=0), 2, "3 runs", "met no violation")

    def test_a_growing_sequence_leaves_simulation_working(self):
        expect(ask("simulate", "counting", "--walks", 3, "--seed", 1, max_failures="any"),
               2, "3 runs", "met no violation")

    @only_with_all
    def test_a_simulation_breaks_connections(self):
        expect(ask("simulate", "advisory", "--walks", 200, "--seed", 1, max_breaks=1), 1,
               "VIOLATED: single_leader", "breaks")

    @only_with_all
    def test_a_leader_follows_a_crashed_holder_of_the_lock(self):
        expect(ask("check", "advisory", "--property", "recovers", "--situations", 30,
                   max_crashes=1, linger=2), 0, "recovers")


def simulate(file, *words, walks=200, **settings):
    option, command = python(CASES / file)
    return run("simulate", option, f"{command} {shlex.join(words)}", "--threads", 1, "--seed", 1,
               "--walks", walks, *sets(**settings))


class WholeDrivers(unittest.TestCase):
    def test_each_driver_shows_the_mistake_and_not_its_fix(self):
        more = "psycopg", "sqlalchemy+psycopg2", "sqlalchemy+asyncpg", "django"
        for driver in "psycopg2", "asyncpg", *more * RUNS_ALL:
            with self.subTest(driver):
                expect(simulate("whole.py", driver), 1, "VIOLATED: single_leader", "UPDATE lease")
                expect(simulate("whole.py", driver, walks=20, fixed="true"), 2, "met no violation")

    def test_only_the_search_is_refused_for_a_driver_without_a_patch(self):
        option, command = python(CASES / "whole.py")
        for driver in "psycopg2", "asyncpg":
            expect(run("check", option, f"{command} {driver}"), 65, "only a simulation can run")
        expect(run("sweep", option, f"{command} asyncpg", "--no-recovery", calls="15k"), 1,
               "single_leader")

    @only_with_all
    def test_a_seed_gives_the_same_runs_on_any_number_of_threads(self):
        option, command = python(CASES / "whole.py")
        traces = [folder_of(self) / "trace.json" for _ in range(2)]
        for threads, trace in enumerate(traces, 1):
            expect(run("simulate", option, f"{command} psycopg", "--seed", 2, "--walks", 200,
                       "--threads", threads, "--trace", trace), 1)
        self.assertEqual(*(one.read_text() for one in traces))
        expect(run("replay", traces[0], option, f"{command} psycopg"), 0, "is violated")

    def test_a_leader_that_is_cut_off_meets_the_errors_of_a_plain_server(self):
        real = json.loads(subprocess.run(
            [sys.executable, "-B", CASES / "cut_off.py", scripts.plain_server(self.addCleanup)],
            stdout=subprocess.PIPE, text=True, check=True).stdout)
        self.assertEqual(len(real), 3, real)
        errors = [one.replace(" ", "_") for one in (*real, "statement QueryCanceled")]
        for sought in "nothing", *errors:
            done = simulate("cut_off_adapter.py", *errors, walks=40, sought=sought, servers=1,
                            max_pause=0, max_drift=0)
            expect(done, *((2, "met no violation") if sought == "nothing" else (1, "sought error")))


def race(command, case, *words, **settings):
    return run(command, *python(CASES / "races.py"), "--threads", 1, *words,
               *sets(case=case, **{"max_delay": 0, "max_failures": 0, **settings}))


class Races(unittest.TestCase):
    def test_overlapping_statements_give_two_leaders(self):
        trace = folder_of(self) / "trace.json"
        more = "subquery", "function", "first_id", "try_lock", "repeatable_read"
        for case in "own_rows", "skip_locked", *more * RUNS_ALL:
            with self.subTest(case):
                expect(race("check", case, "--trace", trace), 1, "VIOLATED: single_leader",
                       "has not finished it yet")
                expect(run("replay", trace, *python(CASES / "races.py")), 0)

    def test_a_simulation_overlaps_them_too(self):
        expect(race("simulate", "own_rows", "--walks", 100, "--seed", 1), 1,
               "VIOLATED: single_leader", "has not finished it yet")

    def test_a_key_a_lock_or_serializable_keeps_them_apart(self):
        for case in "unique_key", *("serializable", "advisory") * RUNS_ALL:
            with self.subTest(case):
                expect(race("check", case), 0, "HOLDS")

    def test_a_timestamp_serves_as_a_version(self):
        expect(race("check", "version", max_ticks=3, memory=8), 0, "HOLDS")

    def test_a_plain_server_lets_these_statements_overlap(self):
        folder = scripts.plain_server(self.addCleanup)
        done = subprocess.run([sys.executable, "-B", CASES / "real_races.py", folder],
                              stdout=subprocess.PIPE, text=True, check=True)
        self.assertEqual(json.loads(done.stdout),
                         {"own_rows": 2, "subquery": 2, "version": 1, "last_token": 1,
                          "try_lock": 1, "skip_locked": 1})

    def test_a_report_says_that_fencing_is_off_if_a_leader_writes(self):
        warning = "fencing is not checked", "a view that selects term and write_term"
        expect(race("check", "ledger"), 0, *warning)
        sweep = run("sweep", *python(CASES / "races.py"), "--no-recovery", "--threads", 1,
                    *sets(case="ledger", max_delay=0, max_pause=0, max_drift=0, max_failures=0,
                          servers=2), calls="5k")
        self.assertEqual(sweep.stdout.count(warning[0]), 1, sweep.stdout)
        self.assertNotIn("fencing", ask("check", "row").stdout)


def version_of_server():
    return int(subprocess.run([scripts.folder_of_programs() / "pg_dump", "--version"], text=True,
                              stdout=subprocess.PIPE, check=True).stdout.split()[2].split(".")[0])


class Versions(unittest.TestCase):
    def test_new_random_functions_are_played(self):
        if version_of_server() < 18:
            self.skipTest("needs PostgreSQL 18")
        expect(race("simulate", "chance", "--walks", 1, "--seed", 1), 2, "met no violation")
        expect(race("check", "chance"), 65, "a search cannot try each value of random()")
        expect(race("check", "uuid", max_ticks=3), 0, "HOLDS")
        expect(race("check", "uuid_time"), 65, "uuid_extract_timestamp is not played")

    def test_a_real_dump_is_a_migration(self):
        folder, server = folder_of(self), scripts.plain_server(self.addCleanup)

        def client(name, *words):
            subprocess.run([scripts.folder_of_programs() / name, "-h", server, "-U", "app", *words,
                            "postgres"], stdout=subprocess.DEVNULL, check=True)
        client("psql", "-c", "CREATE ROLE billing; CREATE EXTENSION pgcrypto;"
               "CREATE TABLE leader_lease (holder text, ends timestamptz);"
               "INSERT INTO leader_lease VALUES ('', 'epoch'); GRANT ALL ON leases TO billing;"
               "ALTER TABLE leader_lease OWNER TO billing")
        client("pg_dump", "-f", folder / "dump.sql")
        (folder / "elector.py").write_text(SERVICE)
        expect(run("init", "python", folder), 0, " leads a")


SERVICE = '''import socket
import time

import psycopg


class Elector:
    def __init__(self, dsn):
        self.dsn, self.is_leader = dsn, False

    def run(self):
        while True:
            try:
                with psycopg.connect(self.dsn, autocommit=True) as db:
                    self.is_leader = db.execute(
                        "UPDATE leader_lease SET holder = %(me)s, ends = now() + '4 s' "
                        "WHERE holder = %(me)s OR ends < now()", {"me": socket.gethostname()}
                    ).rowcount == 1
            except psycopg.Error:
                self.is_leader = False
            time.sleep(1)
'''


class Draft(unittest.TestCase):
    def test_the_draft_finds_the_schema_and_elects_a_leader(self):
        folder = folder_of(self)
        (folder / "elector.py").write_text(SERVICE)
        (folder / "schema.sql").write_text(
            "CREATE TABLE leader_lease (holder text, ends timestamptz);"
            "INSERT INTO leader_lease VALUES ('', 'epoch')")
        expect(run("init", "python", folder), 0, "a client of PostgreSQL", " leads a")

    def test_the_draft_names_the_folder_of_several_migrations(self):
        folder = folder_of(self)
        (folder / "elector.py").write_text(SERVICE)
        (folder / "db").mkdir()
        for name, sql in {"V1__lease": "CREATE TABLE leader_lease (holder text)",
                          "V1.1__step_down": "ALTER TABLE leader_lease ADD ends timestamptz",
                          "R__seed": "INSERT INTO leader_lease VALUES ('', 'epoch')"}.items():
            (folder / f"db/{name}.sql").write_text(sql)
        expect(run("init", "python", folder), 0, " leads a")


def processes_in(folder):
    """Returns the processes that work in the folder or name it."""
    found = []
    for one in pathlib.Path("/proc").glob("[0-9]*"):
        try:
            if str(folder) in os.readlink(one / "cwd") + (one / "cmdline").read_text():
                found.append(one.name)
        except OSError:
            pass  # The process has ended, or belongs to another user.
    return found


def wait_until(condition):
    end = time.monotonic() + 120
    while not condition():
        assert time.monotonic() < end, "two minutes have passed"
        time.sleep(0.02)


class Server(unittest.TestCase):
    def setUp(self):
        self.temporary = pathlib.Path(tempfile.mkdtemp(dir="/tmp"))
        self.addCleanup(shutil.rmtree, self.temporary)
        self.temporary.chmod(0o1777)

    def test_two_servers_are_private_and_end_after_sigkill(self):
        words = [os.environ["SCRUTINEER"], "check", *ELECTIONS, *sets(case="counting")]
        checks = [subprocess.Popen(words, env={**os.environ, "TMPDIR": str(self.temporary)},
                                   stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
                  for _ in range(2)]
        for one in checks:
            self.addCleanup(one.kill)
        wait_until(lambda: len(list(self.temporary.glob("*/own/.s.PGSQL.5432"))) == 2)
        for folder in self.temporary.glob("scrutineer-server-*"):
            self.assertEqual(folder.stat().st_mode & 0o067, 0)
        self.assertGreater(len(processes_in(self.temporary)), 3)
        for one in checks:
            self.assertIsNone(one.poll())
            one.kill()
            one.wait()
        wait_until(lambda: not processes_in(self.temporary)
                   and not list(self.temporary.glob("scrutineer-server-*")))

    def test_an_ordinary_user_with_variables_of_another_server(self):
        for one in os.environ["SCRUTINEER"], CASES / "elections.py":
            shutil.copy(one, self.temporary)
        done = subprocess.run(
            ["./scrutineer", "check", "--python", "elections.py", *sets(max_delay=0)],
            cwd=self.temporary, user=NO_ENTRY if os.geteuid() == 0 else None, text=True,
            stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False,
            env={"PATH": "/usr/bin:/bin", "HOME": self.temporary, "TMPDIR": self.temporary,
                 "PGHOST": self.temporary / "none", "PGPORT": "1", "PGUSER": "x", "PGTZ": "Japan",
                 "PGOPTIONS": "-c default_transaction_read_only=on", "PGSERVICE": "none"})
        expect(done, 0, "HOLDS")
        self.assertEqual(list(self.temporary.glob("scrutineer-server-*")), [])

    def test_a_full_disk_is_no_fault_of_the_code(self):
        mount = 'mount -t tmpfs -o size=$1,mode=1777 none "$TMPDIR" || exit 77; shift; exec "$@"'
        for size in "4k", "4m":
            done = subprocess.run(
                ["unshare", "--mount", "sh", "-c", mount, "sh", size, os.environ["SCRUTINEER"],
                 "check", *ELECTIONS], env={**os.environ, "TMPDIR": str(self.temporary)}, text=True,
                stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False)
            if done.returncode == 77 or "unshare failed" in done.stdout:
                self.skipTest("needs the right to mount a small disk")
            expect(done, 74, "No space left on device; TMPDIR chooses another place")

    def test_without_a_server_the_refusal_says_how_to_install_one(self):
        expect(run("check", *ELECTIONS, SCRUTINEER_POSTGRES=str(self.temporary)), 65,
               "apt-get install postgresql")


if __name__ == "__main__":
    unittest.main()
