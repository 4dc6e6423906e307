"""An advisory lock through a global engine of SQLAlchemy. Unless `fixed` is set, a leader that has
lost its connection keeps its flag."""
import sim.postgres

import time

from sqlalchemy import create_engine, text
from sqlalchemy.exc import DBAPIError

ENGINE = create_engine("postgresql+psycopg://app@db/app", isolation_level="AUTOCOMMIT")


class Elector:
    def __init__(self, engine, fixed):
        self.engine, self.fixed = engine, fixed
        self.leads = False

    def campaign(self):
        with self.engine.connect() as connection:
            while True:
                if self.leads:
                    connection.execute(text("SELECT 1"))
                else:
                    self.leads = connection.scalar(text("SELECT pg_try_advisory_lock(7)"))
                time.sleep(1)

    def run(self):
        while True:
            try:
                self.campaign()
            except DBAPIError:
                if self.fixed:
                    self.leads = False
            time.sleep(1)


def start(host):
    elector = Elector(ENGINE, host.settings["fixed"])
    return sim.Node(run=elector.run, leads=lambda: elector.leads)


sim.main("engine", start, store=sim.postgres.Store(), settings={"fixed": False})
