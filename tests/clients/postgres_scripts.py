"""Seeded scripts for three connections to PostgreSQL, and a plain server to play them on.

A step has a `session`, a `verb`, and perhaps `sql` and `args`. An argument {"hours": N} is a time,
and a list holds bytes. A session skips its steps while it waits for a lock. So does each step that
`may_block`, since the victim of a deadlock depends on the machine's speed.
"""
import glob
import os
import pathlib
import random
import shutil
import subprocess
import tempfile

SCHEMA = """CREATE TABLE counter (n int); INSERT INTO counter VALUES (0);
CREATE TABLE leases (id serial, name text PRIMARY KEY, holder text, term bigint CHECK (term < 9),
                     ends timestamptz, data bytea)"""
LENGTH = 44
FIRST_ROW = "INSERT INTO leases (name, term) VALUES ('a', 0)"
RAISE_TERM = "UPDATE leases SET term = term + 1, ends = now() + '2 h' RETURNING ends"
RESET = "TRUNCATE leases RESTART IDENTITY; DROP TABLE IF EXISTS extra"

NAME, HOLDER, TERM, KEY = ["a", "b"], ["x", "it's", None], [1, 2, 9], [7, -8]
TIME, DATA = [{"hours": 1}, {"hours": 3}], [["a\\b"], ["plain"]]
# Each form has a weight, whether it may block, its SQL, and the choices for each argument.
FORMS = [
    (4, True, "INSERT INTO leases (name, holder, term, ends) VALUES ($1, $2, $3, $4)",
     NAME, HOLDER, TERM, TIME),
    (4, True, "INSERT INTO leases AS old (name, term, ends, data) "
     "VALUES ($1, 0, now() + '2 h', $2) ON CONFLICT (name) DO UPDATE SET term = old.term + 1 "
     "RETURNING id, term, ends, data", NAME, DATA),
    (7, True, "UPDATE leases SET holder = $1, term = term + 1 WHERE name = $2 RETURNING holder",
     HOLDER, NAME),
    (1, True, "DELETE FROM leases WHERE name = $1", NAME),
    (3, True, "SELECT term FROM leases WHERE name = $1 FOR UPDATE", NAME),
    (1, True, "SELECT name FROM leases ORDER BY name FOR UPDATE NOWAIT"),
    (1, True, "SELECT name FROM leases ORDER BY name FOR UPDATE SKIP LOCKED"),
    (1, True, "DO 'BEGIN LOCK TABLE leases IN EXCLUSIVE MODE; END'"),
    (1, True, "CREATE TABLE extra (n int)"),
    (2, True, "SELECT pg_advisory_lock($1)::text", KEY),
    (1, True, "SELECT pg_advisory_lock_shared($1)::text", KEY),
    (1, True, "SELECT pg_advisory_xact_lock($1)::text", KEY),
    (2, False, "SELECT pg_try_advisory_lock($1)", KEY),
    (2, False, "SELECT pg_advisory_unlock($1)", KEY),
    (4, False, "SELECT * FROM leases ORDER BY name"),
    (1, False, "SELECT count(*) FROM leases WHERE ends > $1", [{"hours": 0}, {"hours": 5}]),
    (1, False, "SELECT 1.5::float8, true, 2::int2, 'c'::varchar, '2001-02-03'::date, "
     "'2001-02-03 04:05:06.7'::timestamp, '{\"a\": 1}'::jsonb, '{1,2}'::int[], NULL::text"),
    (1, False, "SELECT now() + 30"),
    (1, False, "SELECT set_config('app.tenant', $1, false)", NAME),
    (1, False, "SELECT coalesce(current_setting('app.tenant', true), '')")]
ENDS = ["commit"] * 4 + ["rollback", "close"]
ISOLATIONS = ["", "repeatable read", "serializable"]


def step_of(chance):
    step, kind = {"session": chance.randrange(3)}, chance.random()
    if kind < 0.17:
        return {**step, "verb": "begin", "sql": chance.choice(ISOLATIONS)}
    if kind < 0.35:
        return {**step, "verb": chance.choice(ENDS)}
    [(_, may_block, sql, *choices)] = chance.choices(FORMS, [one[0] for one in FORMS])
    return {**step, "verb": chance.choice(["exec", "query", "query", "prepared"]), "sql": sql,
            "may_block": may_block, "args": [chance.choice(one) for one in choices]}


def script(seed):
    """Leaves the tables empty, and the sessions closed."""
    chance = random.Random(seed)
    first, last = ({"session": 0, "verb": "exec", "sql": one} for one in (FIRST_ROW, RESET))
    closes = [{"session": one % 3, "verb": "close"} for one in range(5)]
    # Chance alone seldom lets one transaction wait for another, and then fail.
    conflict = [{"session": 1, "verb": "begin", "sql": ISOLATIONS[seed % 3]},
                {"session": 2, "verb": "begin", "sql": ""},
                *({"session": one, "verb": "query", "sql": RAISE_TERM} for one in (2, 1)),
                {"session": 2, "verb": "commit"}]
    return [first, *conflict, *(step_of(chance) for _ in range(LENGTH - 13)), *closes, last,
            closes[0]]


def scripts(count):
    return {f"seed{one}": script(one) for one in range(count)}


def folder_of_programs():
    return pathlib.Path(os.environ.get("SCRUTINEER_POSTGRES")
                        or max(glob.glob("/usr/lib/postgresql/*/bin")))


def plain_server(add_cleanup):
    """Starts a server with SCHEMA for the user app, and returns the folder of its socket."""
    folder, programs = tempfile.mkdtemp(prefix="plain-", dir="/tmp"), folder_of_programs()
    add_cleanup(shutil.rmtree, folder)
    user = "nobody" if os.geteuid() == 0 else None
    if user:
        shutil.chown(folder, user)

    def run(name, *words):
        subprocess.run([programs / name, *words], cwd=folder, user=user, check=True,
                       stdout=subprocess.DEVNULL)
    run("initdb", "-D", "data", "-U", "app", "-A", "trust", "-E", "UTF8", "--locale=C", "--no-sync")
    run("pg_ctl", "start", "-D", "data", "-l", "log", "-o", f"-k {folder} -h '' -F -c timezone=UTC")
    add_cleanup(run, "pg_ctl", "stop", "-D", "data", "-m", "immediate")
    run("psql", "-h", folder, "-U", "app", "-d", "postgres", "-c", SCHEMA)
    return folder
