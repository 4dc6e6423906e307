"""Does what the setting `script` says, in the argument's store. writers/ does it in Go."""
import sim

import contextlib
import importlib
import sqlite3
import sys
import time

SCHEMA = """
create table lease (holder, token, until); create table data (token); create table other (value);
insert into lease values ('', 0, 0); insert into data values (0);
"""
TAKE_ROW = """update lease set holder = ?, token = token + 1, until = now() + 1 where until <= now()
returning token"""
TAKE_KEY = "return redis.call('set', 'lease', ARGV[1], 'nx', 'ex', 1) and redis.call('incr', 'n')"


class Sql:
    def __init__(self):
        self.database = sqlite3.connect("any.db", isolation_level=None)

    def take(self, name):
        return next(self.database.execute(TAKE_ROW, [name]), [0])[0]

    def read(self):
        self.database.execute("select * from other")

    def write(self, value):
        self.database.execute("update data set token = ?", [value])


class Redis:
    def __init__(self):
        self.server = importlib.import_module("redis").Redis()

    def take(self, name):
        return self.server.eval(TAKE_KEY, 0, name)

    def read(self):
        self.server.get("other")

    def write(self, value):
        self.server.set("data", value)


def start(host):
    client = Sql() if sys.argv[1] == "sql" else Redis()

    def run():
        for word in str(host.load() or host.settings["script"]).split():
            attempt(word)
        sim.wait_for("end")

    def attempt(word):
        with contextlib.suppress(Exception):
            if word == "take":
                host.store(client.take(host.name))
            elif word == "wait":
                time.sleep(1)
            elif word == "read":
                client.read()
            else:
                client.write(int(word) if word.isdigit() else word)

    return sim.Node(run=run, leads=lambda: False)


fake = importlib.import_module("sim." + sys.argv[1])
if sys.argv[1] == "sql":
    store = fake.Store(SCHEMA, "select holder from lease where until > now()", protects="data")
else:
    store = fake.Store(lease="lease", protects="data")
sim.main("writers", start, store=store, settings={"script": ""})
