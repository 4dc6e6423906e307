"""Simulates an SQL database on SQLite. Importing this module connects `sqlite3.connect` to it.

Each statement is one call, and commits at once. Between calls the rows are Python values, so that
the dump can make their timestamps relative. stores/sql/driver.py has the client's side.
"""
import functools
import sqlite3
from collections.abc import Mapping, Sequence
from typing import Any

from wire import Json, WireStep

from .base import patching
from .base.failures import refuse
from .clock.interface import Time, duration_text, tick_ms
from .store import TRIMMED_CACHE_MAX, Unsupported
from .stores.sql import driver, times
from .stores.sql.database import Database, Result, Rows
from .stores.sql.driver import AsyncConnection, Connection, Cursor, connect, each, packed, unpacked
from .stores.sql.times import TimeNumber, from_database, to_database

__all__ = ["AsyncConnection", "Connection", "Cursor", "Store", "connect"]

RESULTS_MAX = 100_000
ROUNDS_DOWN = ("the database's clock rounds down: this call comes at the very end of a second, so "
               "it reads almost 1 s too little")


class Store(driver.Store):
    """`schema` makes the tables. The query `holder` gives the lease's row, or none if it is free.

    The view shows the first column of that row. With `protects`, writes to that table are fenced,
    and each change of the row is a grant. With `stamps`, parameters and results may contain times.

    `data` has the rows, and `phase_ms`, which is the position within the current second. Once a
    statement has read whole seconds, `second_will_turn` says whether the next second has yet to
    begin in this tick.
    """

    hides = ("sql", "columns", "separator", "digits", "zone", "is_early", "error")
    tells_renewals = True

    def __init__(self, schema: str, holder: str, protects: str | None = None,
                 stamps: bool = False) -> None:
        self.holder, self.protects = holder, protects
        self.is_fenced, self.has_stamps = protects is not None, stamps
        self.database = Database(schema, holder)
        self.results: dict[str, Result] = {}  # Replays repeat most statements.
        if protects and protects not in self.database.columns:
            raise SystemExit(f"sim.sql.Store: protects names {protects}, but the tables are "
                             + ", ".join(self.database.columns))
        try:
            self.last = self.execute(self.database.first_rows, holder)
        except Unsupported as unsupported:
            raise SystemExit("sim.sql.Store: " + "; ".join(unsupported.args))
        self.lease_tables = self.last.read & self.database.columns.keys()
        self.results.clear()

    def assumes(self, settings: Json) -> list[str]:
        return ["each SQL statement is atomic and commits at once, and no commit is ever lost"]

    @functools.cache
    def may_round(self, sql: str, has_now: bool = False) -> bool:
        text = self.database.with_schema(sql) + " 'now'" * has_now
        if 1000 % tick_ms() and times.reads_whole_seconds(text) and sql != self.holder:
            refuse("the database's clock is read in whole seconds, which a tick of "
                   f"{duration_text(Time.tick_s)} cannot show",
                   "give sim.main a tick that divides a second, or read unixepoch('subsec')")
        return times.may_round(text)

    def start(self) -> None:
        self.data = {"phase_ms": 0, "second_will_turn": None}
        self.keep(self.database.first_rows, offset_ms=0)

    def trim_caches(self) -> None:
        if len(self.results) > TRIMMED_CACHE_MAX:
            self.results.clear()
        for cache in Store.may_round, Store.counts_milliseconds:
            if cache.cache_info().currsize > TRIMMED_CACHE_MAX:
                cache.cache_clear()

    def keep(self, rows: Rows, offset_ms: int) -> None:
        self.data["rows"] = {table: [[from_database(one, offset_ms) for one in row] for row in some]
                             for table, some in rows.items()}

    def rows(self) -> Rows:
        return {table: [tuple(map(to_database, row)) for row in some]
                for table, some in self.data["rows"].items()}

    def tick(self) -> None:
        if 1000 % tick_ms() == 0:
            self.data["phase_ms"] = (self.data["phase_ms"] + tick_ms()) % 1000
        if self.data["second_will_turn"] is not None:
            self.data["second_will_turn"] = self.data["phase_ms"] == 0

    def extra_span_ticks(self) -> int:
        """`until < unixepoch()` may be false until its timestamp is 2 s old."""
        return 0 if self.data["second_will_turn"] is None else max(2000 // tick_ms() - 1, 1)

    def arrive(self, body: Json) -> None:
        if "is_early" in body:
            may_be = self.data["second_will_turn"] is not False and self.data["phase_ms"] == 0
            self.data["second_will_turn"] = may_be and body["is_early"]

    @functools.cache
    def counts_milliseconds(self, sql: str) -> bool:
        return times.counts_milliseconds(self.database.with_schema(sql))

    def offset_ms(self, sql: str, is_early: bool) -> int:
        return -1 if is_early else int(self.counts_milliseconds(sql))

    def execute(self, rows: Rows, sql: str, arguments: Any = (), offset_ms: int = 0) -> Result:
        key = repr((rows, Time.ticks, offset_ms, sql, arguments))
        if key not in self.results:
            if len(self.results) == RESULTS_MAX:
                self.results.clear()
            self.database.functions.offset_ms = offset_ms
            self.results[key] = self.database.execute(rows, sql, arguments)
        return self.results[key]

    def serve(self, src: str, body: Json) -> Json:
        is_early, before = bool("is_early" in body and self.data["second_will_turn"]), self.rows()
        arguments = each(lambda one: to_database(unpacked(one)), body["args"])
        offset_ms = self.offset_ms(body["sql"], is_early)
        self.last = result = self.execute(before, body["sql"], arguments, offset_ms)
        reply: Json = {**result.reply, "rows": [[column(one, body["sql"], offset_ms) for one in row]
                                                for row in result.reply["rows"]]}
        self.keep(result.rows, offset_ms)
        if self.protects in result.written:
            reply["write"] = reply["type"] == "Done" and result.changes > 0
        is_unseen = result.changes > 0 and reply.get("count", -1) < 0
        more = {"rowid": result.rowid, "error": result.error or None,
                "has_changed": is_unseen or None}
        reply.update({name: one for name, one in more.items() if one is not None})
        if is_early:
            WireStep.notes.append(ROUNDS_DOWN)
        if result.changes and not WireStep.is_replay:
            reply["renews"] = self.is_renewal(before, result.rows)
        return reply

    def is_renewal(self, before: Rows, after: Rows) -> bool:
        """A renewal changes the holder's row, and leaves it the holder."""
        first, second = self.holder_in(before), self.holder_in(after)
        if not first or not second or first[0] != second[0]:
            return False
        rows = [(row, row not in before[table]) for table in self.lease_tables
                for row in after[table]]
        own = [one for one in rows if first[0] in one[0]]
        return any(is_new for _, is_new in own or rows)

    def holder_in(self, rows: Rows, may_be_early: bool = True) -> Any:
        is_early = may_be_early and self.data["second_will_turn"] and self.may_round(self.holder)
        offset_ms = self.offset_ms(self.holder, bool(is_early))
        found = self.execute(rows, self.holder, (), offset_ms).reply["rows"]
        return found[0] if found and found[0][0] not in (None, "") else None

    def grant(self) -> Any:
        return self.holder_in(self.rows())

    def counters(self) -> dict[str, int]:
        highest: dict[str, int] = {}
        for table, rows in self.data["rows"].items():
            for row in rows if table != self.protects else ():
                for number, value in enumerate(row):
                    if type(value) is int and highest.get(f"{table} {number}", 0) < value < 10**9:
                        highest[f"{table} {number}"] = value
        return highest

    def is_about_lease(self, body: Json) -> bool:
        return bool(self.lease_tables & (self.last.read | self.last.written))

    def values_in(self, body: Json) -> Sequence[Any]:
        return list(body["args"].values() if isinstance(body["args"], Mapping) else body["args"])

    def view(self) -> Json:
        # The next second may begin at any moment.
        row = self.holder_in(self.rows(), may_be_early=False)
        return {"holder": row and row[0]}


def column(value: Any, sql: str, offset_ms: int) -> Any:
    """Converts a value of a result for the reply."""
    timestamp = from_database(value, offset_ms)
    if isinstance(timestamp, TimeNumber) and timestamp.form == "julian day":
        raise Unsupported("a result has a Julian day", "let the statement compare or subtract it")
    if timestamp is value and type(value) is float and (
            "julianday" in sql.lower() and "86400" in sql):
        return round(value, 3) + 0.0  # A Julian day's rounding error depends on the absolute time.
    return packed(value if isinstance(timestamp, TimeNumber) else timestamp)


for module in sqlite3, sqlite3.dbapi2:
    patching.replace(module, "connect", driver.connect_to_sqlite)
    for stand_in in Connection, Cursor, driver.Row:
        patching.replace(module, stand_in.__name__, stand_in)
