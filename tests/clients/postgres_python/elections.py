"""Small elections on psycopg. The setting `case` chooses one."""
import datetime
import time

import sim.postgres

import psycopg
import psycopg_pool

SCHEMA = """CREATE TABLE lease (holder text, ends timestamptz, tries bigserial);
            INSERT INTO lease VALUES ('', 'epoch')"""
TAKE = "UPDATE lease SET holder = %s, ends = now() + '2 s' WHERE ends <= now()"


class Elector:
    def __init__(self, name):
        self.name, self.holds, self.until = name, False, 0.0

    def leads(self):
        return self.holds or time.monotonic() < self.until

    def run(self, case):
        pool = psycopg_pool.ConnectionPool("", min_size=1, num_workers=1, open=True) if (
            case == "pool") else None
        while True:
            try:
                with pool.connection() if pool else psycopg.connect(autocommit=True) as db:
                    getattr(self, case)(db)
            except psycopg.Error:
                pass
            self.holds = False
            time.sleep(1)

    def take(self, db, sql, *arguments):
        until = time.monotonic() + 2
        has_row = db.execute(sql, [self.name, *arguments]).rowcount
        db.commit()
        if has_row:
            self.until = until

    def row(self, db):
        self.take(db, TAKE)

    pool = row

    def own_clock(self, db):
        now = datetime.datetime.now(datetime.UTC)
        self.take(db, "UPDATE lease SET holder = %s, ends = %s WHERE ends <= %s",
                  now + datetime.timedelta(seconds=2), now)

    def counting(self, db):
        self.take(db, TAKE.replace("SET", "SET tries = DEFAULT,"))

    def misspelt(self, db):
        self.row(db)
        db.execute("UPDATE leaes SET holder = ''")

    def own_table(self, db):
        db.execute("CREATE TABLE IF NOT EXISTS own AS SELECT * FROM lease")
        self.take(db, TAKE.replace("lease", "own"))

    def read_then_write(self, db, ending=""):
        with db.transaction():
            until = time.monotonic() + 2
            is_free = db.execute("SELECT ends <= now() FROM lease" + ending).fetchone()[0]
            if is_free:
                db.execute("UPDATE lease SET ends = clock_timestamp() + '2 s'")
        if is_free:
            self.until = until

    def row_lock(self, db):
        self.read_then_write(db, " FOR UPDATE")

    def advisory(self, db):
        db.execute("SELECT pg_advisory_lock(7)")
        self.holds = True
        try:
            while True:
                time.sleep(1)
                db.execute("SELECT 1")
        finally:
            self.holds = False

    def listening(self, db):
        db.execute("LISTEN leases")


def start(host):
    elector = Elector(host.name)
    return sim.Node(run=lambda: elector.run(host.settings["case"]), leads=elector.leads)


CASES = ("row pool own_clock counting misspelt own_table read_then_write row_lock advisory "
         "listening").split()
sim.main("elections", start, store=sim.postgres.Store(SCHEMA),
         settings={"case": {"default": "row", "choices": CASES}})
