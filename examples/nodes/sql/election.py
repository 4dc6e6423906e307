"""An election on an SQL row, with asyncio. The leader writes a report after each renewal."""
import asyncio
import sqlite3
import time
from typing import Any

SCHEMA = """
create table lease (holder text, token integer, until real); insert into lease values ('', 0, 0);
create table report (author text, token integer); insert into report values ('', 0);
"""
# unixepoch() drops the fraction of a second, so with it a row could be free a second too early.
TAKE = """
update lease set token = token + (until < julianday('now')), holder = :me,
    until = julianday('now', :lease || ' seconds')
where holder = :me or until < julianday('now') returning token
"""
WRITE = "update report set author = :me, token = :token"


class Candidate:
    def __init__(self, database: Any, name: str, lease: int, is_fenced: bool) -> None:
        self.database, self.name, self.lease = database, name, lease
        self.write = WRITE + " where token <= :token" if is_fenced else WRITE
        self.until = 0.0

    def leads(self) -> bool:
        return time.monotonic() < self.until

    async def run(self) -> None:
        while True:
            try:
                await self.attempt()
            except sqlite3.OperationalError:
                pass
            await asyncio.sleep(1)

    async def attempt(self) -> None:
        until = time.monotonic() + self.lease  # from before the call, which may be slow
        cursor = await self.database.execute(TAKE, {"me": self.name, "lease": self.lease})
        row = cursor.fetchone()
        self.until = until if row else 0.0
        if self.leads():
            await self.database.execute(self.write, {"me": self.name, "token": row[0]})
