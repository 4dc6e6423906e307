"""A lease whose process dies if its first call fails, and whose id is a global."""
import sim.sql

import os
import sqlite3
import time
import uuid

IDENTITY = uuid.uuid4().hex
SCHEMA = "create table lease (holder text, until integer); insert into lease values ('', 0);"
TAKE = ("update lease set holder = :me, until = unixepoch() + 2 "
        "where holder = :me or until <= unixepoch() returning holder")


class Elector:
    def __init__(self, case):
        self.case, self.until = case, 0.0
        self.name = "me" if case == "one_id" else IDENTITY
        self.database = sqlite3.connect("lease.db", isolation_level=None)
        if case != "later":
            self.probe()

    def probe(self):
        try:
            self.database.execute("select 1")
        except sqlite3.Error as error:
            print(error.text if self.case == "slip" else error)
            raise

    def run(self):
        if self.case == "later":
            self.probe()
        while True:
            until = time.monotonic() + 1
            try:
                row = self.database.execute(TAKE, {"me": self.name}).fetchone()
                self.until = until if row else 0.0
            except sqlite3.Error:
                self.until = 0.0
            time.sleep(1)


def start(host):
    elector = Elector(host.settings["case"])
    return sim.Node(run=elector.run, leads=lambda: time.monotonic() < elector.until)


sim.main("lease", start, may_exit="MAY_EXIT" in os.environ,
         settings={"case": {"default": "early", "choices": ["early", "later", "slip", "one_id"]}},
         store=sim.sql.Store(SCHEMA, holder="select holder from lease where until > unixepoch()"))
