"""An asyncio election whose clients put their own time stamps into an SQL row, for traps.toml."""
import sim.sql

import asyncio
import sqlite3
import time

TAKE = "update lease set holder = :me, until = :until where holder = :me or until <= :now"


class Candidate:
    def __init__(self, name, settings):
        self.name, self.settings = name, settings
        self.database, self.watchdog, self.is_leader = sim.sql.AsyncConnection(), None, False

    async def run(self):
        while True:
            await self.attempt()
            await asyncio.sleep(self.settings["retry"])

    async def attempt(self):
        now = time.time()
        values = {"me": self.name, "until": now + self.settings["lease"], "now": now}
        try:
            is_held = (await asyncio.wait_for(self.database.execute(TAKE, values), 2)).rowcount == 1
        except (TimeoutError, sqlite3.OperationalError):
            is_held = False
        self.resign()
        self.is_leader = is_held
        if is_held and self.settings["watchdog"]:
            left = now + self.settings["deadline"] - time.time()
            self.watchdog = asyncio.get_running_loop().call_later(left, self.resign)

    def resign(self):
        if self.watchdog:
            self.watchdog.cancel()
        self.is_leader, self.watchdog = False, None


def start(host):
    candidate = Candidate(host.name, host.settings)
    return sim.Node(run=candidate.run, leads=lambda: candidate.is_leader)


store = sim.sql.Store("create table lease as select '' as holder, 0 as until",
                      holder="select holder from lease where until > now()", stamps=True)
sim.main("stamped", start, store=store,
         settings={"lease": 4, "deadline": 3, "retry": 1, "watchdog": True})
