"""A lease of 2 s in an SQL row. CLOCK names its clock, TICK the tick, and CLIENT a slip.

The client trusts the lease for TRUST seconds from before its call.
"""
import sim.sql

import os
import sqlite3
import time

# The end of a new lease, and the test that the old one is over.
END, IS_OVER = {
    "unixepoch": ("unixepoch() + 2", "until <= unixepoch()"),
    "strict": ("unixepoch() + 2", "until < unixepoch()"),
    "text": ("datetime('now', '+2 seconds')", "until <= current_timestamp"),
}[os.environ.get("CLOCK", "unixepoch")]
TAKE = f"update lease set holder = :me, until = {END} where holder = :me or {IS_OVER}"
CLIENT, TRUST = os.environ.get("CLIENT"), float(os.environ.get("TRUST", 1))


class Candidate:
    def __init__(self, name):
        self.name, self.until = name, 0.0

    def attempt(self):
        until = time.monotonic() + TRUST
        database = sqlite3.connect("lease.db")
        database.row_factory = sqlite3.Row
        if CLIENT == "only_looks" and self.until:
            is_held = database.execute("select holder from lease").fetchone()["holder"] == self.name
        else:
            is_held = database.execute(TAKE, {"me": self.name}).rowcount
        if CLIENT != "never_commits":
            database.commit()
        self.until = until if is_held else 0.0

    def run(self):
        while True:
            try:
                self.attempt()
            except Exception:
                self.until = 0.0
            time.sleep(1)


def start(host):
    candidate = Candidate(host.name)
    return sim.Node(run=candidate.run, leads=lambda: time.monotonic() < candidate.until)


store = sim.sql.Store("create table lease (holder, until); insert into lease values ('', 0)",
                      holder=f"select holder from lease where not {IS_OVER}")
sim.main("sql-lease", start, store=store, tick=os.environ.get("TICK"))
