"""Runs statements of races.py at once on a plain server, and prints how many have taken effect.

A third connection locks the rows until each statement has its snapshot, so no result needs luck.
"""
import concurrent.futures
import json
import sys
import time

import psycopg

import statements as sql


def connect():
    return psycopg.connect(host=sys.argv[1], user="app", dbname="postgres", autocommit=True)


def overlapping(holder, statement, names, **more):
    def rows_of(name):
        with connect() as db:
            return db.execute(statement, {"me": name, **more}).rowcount

    with connect() as db, concurrent.futures.ThreadPoolExecutor() as threads:
        with db.transaction():
            db.execute(holder)
            counts = threads.map(rows_of, names)
            while db.execute("SELECT FROM pg_locks WHERE NOT granted").rowcount < len(names):
                time.sleep(0.01)
        return sum(counts)


with connect() as first:
    first.execute(sql.SCHEMA)
    BOTH, LOCK = ("n1", "n2"), "SELECT FROM lease, members FOR UPDATE"
    seen = first.execute(sql.READ, {"me": "n1"}).fetchone()[0]
    results = {"own_rows": overlapping(LOCK, sql.OWN_ROWS, BOTH),
               "subquery": overlapping(LOCK, sql.SUBQUERY, BOTH),
               "version": overlapping(LOCK, sql.SWAP, BOTH, seen=seen)}
    # The holder of token 2 takes the lease and writes, and then the write with token 1 goes on.
    first.execute("UPDATE lease SET holder = '1'")
    overlapping("UPDATE lease SET holder = '2'; UPDATE ledger SET writer = '2'",
                "UPDATE ledger SET writer = %(me)s "
                "WHERE EXISTS (SELECT FROM lease WHERE holder = %(me)s)", ["1"])
    results["last_token"] = int(first.execute("TABLE ledger").fetchone()[0])
    # The query waits between its snapshot and its lock, and meanwhile a rival takes the lease.
    for name in "TRY_LOCK", "SKIP_LOCKED":
        first.execute("UPDATE lease SET ends = 'epoch'")
        results[name.lower()] = overlapping(
            "SELECT pg_advisory_xact_lock(1); UPDATE lease SET ends = 'infinity'",
            f"SELECT FROM pg_advisory_xact_lock(1), ({getattr(sql, name)}) AS own (is_free) "
            "WHERE is_free", ["n1"])
print(json.dumps(results))
