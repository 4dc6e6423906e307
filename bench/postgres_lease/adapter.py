"""A lease of 15 s in a row, which psycopg renews every 5 s. stores.py simulates it."""
import time

import sim.postgres

import psycopg

SCHEMA = """CREATE TABLE lease (holder text, ends timestamptz);
            INSERT INTO lease VALUES ('', 'epoch')"""
TAKE = """UPDATE lease SET holder = %(name)s, ends = now() + '15 s'
          WHERE holder = %(name)s OR ends <= now()"""


class Elector:
    def __init__(self, name: str) -> None:
        self.name, self.until = name, 0.0

    def run(self) -> None:
        while True:
            try:
                with psycopg.connect(autocommit=True) as db:
                    while True:
                        until = time.monotonic() + 12
                        self.until = until if db.execute(TAKE, {"name": self.name}).rowcount else 0
                        time.sleep(5)
            except psycopg.Error:
                time.sleep(5)


def start(host: sim.Host) -> sim.Node:
    elector = Elector(host.name)
    return sim.Node(run=elector.run, leads=lambda: time.monotonic() < elector.until)


sim.main("postgres-lease", start, store=sim.postgres.Store(SCHEMA))
