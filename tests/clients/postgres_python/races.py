"""Elections that depend on what happens within one tick. The setting `case` chooses one."""
import time

import sim.postgres

import psycopg

import statements as sql


def own_rows(db, me):
    return db.execute(sql.OWN_ROWS, me).rowcount


def subquery(db, me):
    return db.execute(sql.SUBQUERY, me).rowcount


def function(db, _):
    return db.execute(sql.FUNCTION)


def first_id(db, me):
    """A lower id may be committed later."""
    db.execute("INSERT INTO claims (name) SELECT %(me)s WHERE NOT EXISTS "
               "(SELECT FROM claims WHERE name = %(me)s)", me)
    return db.execute("SELECT name = %(me)s FROM claims ORDER BY id", me).fetchone()[0]


def serializable(db, me):
    db.execute("SET default_transaction_isolation = serializable")
    return own_rows(db, me)


def advisory(db, me):
    with db.transaction():
        is_alone = db.execute("SELECT pg_try_advisory_xact_lock(7)").fetchone()[0]
        return is_alone and own_rows(db, me)


def try_lock(db, _, query=sql.TRY_LOCK):
    with db.transaction():
        is_free = db.execute(query).fetchone() == (True,)
        return is_free and db.execute("UPDATE lease SET ends = now() + '1 s'")


def skip_locked(db, me):
    return try_lock(db, me, sql.SKIP_LOCKED)


def repeatable_read(db, me):
    """The statement that locks also takes the snapshot of the whole transaction."""
    db.isolation_level = psycopg.IsolationLevel.REPEATABLE_READ
    return advisory(db, me)


def unique_key(db, _):
    db.execute("DELETE FROM keys WHERE ends <= now()")
    return db.execute("INSERT INTO keys VALUES ('a', now() + '1 s')").rowcount


def version(db, me):
    seen, is_free = db.execute(sql.READ, me).fetchone()
    return is_free and db.execute(sql.SWAP, {**me, "seen": seen}).rowcount


def ledger(db, me):
    has_won = db.execute(sql.TAKE).rowcount
    return has_won and db.execute("UPDATE ledger SET writer = %(me)s", me)


def uuid(db, _):
    return db.execute(sql.TAKE.replace("SET", "SET token = uuidv7(),")).rowcount


def uuid_time(db, _):
    db.execute("SELECT uuid_extract_timestamp(uuidv7())")


def chance(db, me):
    ids = [db.execute("SELECT uuidv7(), uuidv4()").fetchone() for _ in range(2)]
    assert ids[0][0] < ids[1][0] and ids[0][1] != ids[1][1]
    assert [one.version for one in ids[0]] == [7, 4]
    dice = db.execute("SELECT array_agg(DISTINCT random(1, 3)) FROM generate_series(1, 99)")
    assert dice.fetchone()[0] == [1, 2, 3]
    big, tenth, _ = db.execute("SELECT random(5::int8, 6), random(0.1, 0.2), random_normal()"
                               ).fetchone()
    assert big in (5, 6) and str(tenth) in ("0.1", "0.2")
    return uuid(db, me)


CASES = {one.__name__: one for one in (
    own_rows, subquery, function, first_id, serializable, advisory, unique_key, version, ledger,
    uuid, uuid_time, chance, try_lock, skip_locked, repeatable_read)}


class Elector:
    until = 0.0

    def run(self, case, name):
        while True:
            until = time.monotonic() + 1
            try:
                with psycopg.connect(autocommit=True) as db:
                    if CASES[case](db, {"me": name}):
                        self.until = until
            except psycopg.Error:
                pass
            time.sleep(1)


def start(host):
    elector = Elector()
    return sim.Node(run=lambda: elector.run(host.settings["case"], host.name),
                    leads=lambda: time.monotonic() < elector.until)


sim.main("races", start, store=sim.postgres.Store(sql.SCHEMA),
         settings={"case": {"default": "own_rows", "choices": list(CASES)}})
