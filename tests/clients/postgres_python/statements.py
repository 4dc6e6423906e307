"""The SQL of races.py, which real_races.py also runs on a plain server."""
SCHEMA = """
CREATE TABLE lease (holder text, ends timestamptz, changed timestamptz, token uuid);
INSERT INTO lease VALUES ('', 'epoch', now());
CREATE TABLE members (name text PRIMARY KEY, ends timestamptz);
INSERT INTO members VALUES ('n1', 'epoch'), ('n2', 'epoch'), ('n3', 'epoch');
CREATE TABLE claims (id serial, name text);
CREATE TABLE keys (name text PRIMARY KEY, ends timestamptz);
CREATE TABLE ledger (writer text); INSERT INTO ledger VALUES ('')"""

TAKE = "UPDATE lease SET ends = now() + '1 s' WHERE ends <= now()"
# Each node writes only its own row, so no lock or key makes two of these take turns.
OWN_ROWS = """UPDATE members SET ends = now() + '1 s' WHERE name = %(me)s
              AND NOT EXISTS (SELECT FROM members WHERE name <> %(me)s AND ends > now())"""
# The second of these waits for the row, but does not run its subquery again.
SUBQUERY = """UPDATE lease SET holder = %(me)s, ends = now() + '1 s'
              WHERE NOT EXISTS (SELECT FROM lease WHERE ends > now())"""
FUNCTION = """DO $$ BEGIN
                IF (SELECT ends > now() FROM lease) THEN RAISE 'taken'; END IF;
                UPDATE lease SET ends = now() + '1 s';
              END $$"""
# A rival may take the lease and free the lock between the snapshot and the lock.
TRY_LOCK = """SELECT NOT EXISTS (SELECT FROM lease WHERE ends > now())
              AND pg_try_advisory_xact_lock(7)"""
SKIP_LOCKED = """SELECT true FROM ledger WHERE NOT EXISTS (SELECT FROM lease WHERE ends > now())
                 FOR UPDATE SKIP LOCKED"""
READ = "SELECT changed, holder IN ('', %(me)s) OR changed <= now() - interval '1 s' FROM lease"
SWAP = "UPDATE lease SET holder = %(me)s, changed = clock_timestamp() WHERE changed = %(seen)s"
