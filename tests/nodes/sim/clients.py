"""Clients of the three fakes, for stores_test.py.

    clients.py redis|kubernetes|sql [TICK [may_exit]]

The setting `case` is a statement. It may use `seen`, which the view shows.
"""
import sys

import sim

import asyncio
import datetime
import importlib
import sqlite3
import time

SCHEMA = """
create table lease (name text primary key, holder text, until real, since text);
create table data (value text);
create table grants (number integer primary key, holder text, twice as (2 * number));
insert into lease values ('a', '', 0, '');
insert into data values ('');
"""
STORES = {
    "redis": lambda: sim.redis.Store(lease="leader", protects="data"),
    "kubernetes": lambda: sim.kubernetes.Store(stamps=True),
    "sql": lambda: sim.sql.Store(SCHEMA, "select holder from lease where until > now()",
                                 protects="data", stamps=True),
}


def start(host):
    seen = []
    names = {"seen": seen, "me": host.name, "sim": sim, "time": time, "datetime": datetime,
             "sqlite3": sqlite3, "asyncio": asyncio, "__name__": "case",
             sys.argv[1]: sys.modules.get(sys.argv[1])}
    body = "".join(f"    {line}\n" for line in host.settings["case"].splitlines())
    exec(compile(f"def run():\n{body}    sim.wait_for('end')", "case.py", "exec"), names)
    return sim.Node(run=names["run"], view=lambda: {"seen": [repr(one) for one in seen]})


importlib.import_module("sim." + sys.argv[1])
sim.main("clients", start, store=STORES[sys.argv[1]](), settings={"case": "pass"},
         tick=sys.argv[2] if sys.argv[2:] else "1s", may_exit="may_exit" in sys.argv)
