"""An SQL database as the store, on SQLite. Importing this file connects `sqlite3.connect` to it.

Each statement is one call, and commits at once. The rows are kept as Python values between two
calls, so that their time stamps are relative like all others.
"""
import dataclasses
import functools
import re
import sqlite3
from collections.abc import Iterable, Iterator, Mapping
from typing import Any

import wire
from wire import Json

from . import stamps, store
from .clock import Clock, Datetime, RealDatetime, wall
from .places import refuse

open_database = sqlite3.connect
TIME_FUNCTIONS = {"date": 0, "time": 0, "datetime": 0, "julianday": 0, "unixepoch": 0,
                  "strftime": 1}  # how many arguments come before the time
DATE = re.compile(r"(\d{4}-\d\d-\d\d)([ T])(\d\d:\d\d:\d\d)(\.\d+)?(Z|\+00:00)?")
TRANSACTION = re.compile(r"\s*(begin|start|savepoint)\b|.*\bfor\s+update\b", re.I | re.S)
WHOLE_SECONDS = re.compile(r"current_time|unixepoch|'now'", re.I)
RESULTS_MAX = 100_000
Rows = dict[str, list[Any]]
WRITES = (sqlite3.SQLITE_INSERT, sqlite3.SQLITE_UPDATE, sqlite3.SQLITE_DELETE)


@dataclasses.dataclass
class TimeText:
    """A text that is a time, as CURRENT_TIMESTAMP gives it."""

    moment: RealDatetime
    separator: str
    digits: int
    zone: str

    def __str__(self) -> str:
        text = self.moment.isoformat(self.separator, "microseconds")
        return text[:20 + self.digits].rstrip(".") + self.zone


def from_sql(value: Any) -> Any:
    if type(value) in (int, float):
        return -(-value)  # a copy: a stamp in `data` is moved in place, and `results` must stay
    match = DATE.fullmatch(value) if isinstance(value, str) else None
    if not match or not stamps.IN_TEXT.search(value):
        return value
    fraction = match[4] or "."
    moment = Datetime.fromisoformat(f"{match[1]} {match[3]}.{fraction[1:7]:0<6}")
    return TimeText(moment, match[2], len(fraction) - 1, match[5] or "")


def to_sql(value: Any) -> Any:
    return str(value) if isinstance(value, (TimeText, RealDatetime)) else value


def packed(value: Any) -> Any:
    """Makes a parameter or a column fit for a body."""
    value = from_sql(value)
    if isinstance(value, TimeText):
        return {"time": vars(value)}
    return {"bytes": value.hex()} if isinstance(value, bytes) else value


def unpacked(value: Any) -> Any:
    if not isinstance(value, dict):
        return to_sql(value)
    return str(TimeText(**value["time"])) if "time" in value else bytes.fromhex(value["bytes"])


def each(change: Any, values: Any) -> Any:
    if isinstance(values, Mapping):
        return {name: change(one) for name, one in values.items()}
    return [change(one) for one in values]


class Store(store.Store):
    """`schema` makes the tables. The query `holder` gives the lease's row, or none if it is free.

    The view shows the first column of that row. With `protects`, writes to that table are fenced,
    and each change of the row is a grant. With `stamps`, times travel in parameters and results.
    """

    hides = ("sql", "columns", "separator", "digits", "zone")

    def __init__(self, schema: str, holder: str, protects: str | None = None,
                 stamps: bool = False) -> None:
        self.holder, self.protects = holder, protects
        self.is_fenced, self.has_stamps = protects is not None, stamps
        # The authorizer sees a statement only when it is compiled.
        self.database = open_database(":memory:", isolation_level=None, cached_statements=0)
        self.plain = open_database(":memory:")
        self.written: set[str] = set()
        self.results: dict[str, tuple[Json, Rows]] = {}  # replays repeat most statements
        self.install_clock()
        try:
            self.database.executescript(schema)
            self.database.execute(holder)
        except sqlite3.Error as error:
            raise SystemExit(f"sim.sql.Store: the schema or the holder's query fails: {error}")
        self.schema = self.read_schema()
        self.tables = [name for kind, name, _ in self.schema if kind == "table"]
        if protects and protects not in self.tables:
            raise SystemExit(f"sim.sql.Store: protects names {protects}, but the tables are "
                             + ", ".join(self.tables))
        self.first_rows = self.read_rows()
        self.database.set_authorizer(self.authorize)

    def assumes(self, settings: Json) -> list[str]:
        return ["each SQL statement is atomic and commits at once, and no commit is ever lost"]

    def install_clock(self) -> None:
        def evaluate(name: str, *arguments: Any) -> Any:
            now = Datetime.now().isoformat(" ", "milliseconds")
            given = [now if str(one).lower() == "now" else one for one in arguments]
            given += [now] * (len(given) == TIME_FUNCTIONS[name])
            marks = ", ".join("?" * len(given))
            return self.plain.execute(f"select {name}({marks})", given).fetchone()[0]

        define = self.database.create_function
        for name in TIME_FUNCTIONS:
            define(name, -1, functools.partial(evaluate, name))
        for word, name in (("timestamp", "datetime"), ("date", "date"), ("time", "time")):
            define(f"current_{word}", 0, functools.partial(evaluate, name))
        define("now", 0, wall)

    def authorize(self, action: int, table: str | None, *_: str | None) -> int:
        if action in WRITES and table:
            self.written.add(table)
        return sqlite3.SQLITE_OK

    def read_schema(self) -> list[Any]:
        return self.database.execute("select type, name, sql from sqlite_master").fetchall()

    def read_rows(self) -> Rows:
        return {table: self.database.execute(f'select * from "{table}"').fetchall()
                for table in self.tables}

    def keep(self, rows: Rows) -> None:
        self.data = {table: [each(from_sql, row) for row in some] for table, some in rows.items()}

    def load(self, rows: Rows) -> None:
        triggers = [(name, sql) for kind, name, sql in self.schema if kind == "trigger"]
        for name, _ in triggers:
            self.database.execute(f'drop trigger "{name}"')
        for table in sorted(rows, key="sqlite_sequence".__eq__):  # inserts change it, so it is last
            self.database.execute(f'delete from "{table}"')
            for row in rows[table]:
                marks = ", ".join("?" * len(row))
                self.database.execute(f'insert into "{table}" values ({marks})', row)
        for _, sql in triggers:
            self.database.execute(sql)

    def start(self) -> None:
        self.keep(self.first_rows)

    def execute(self, sql: str, arguments: Any) -> tuple[Json, Rows]:
        """Returns the reply to a statement, and the rows after it."""
        rows = {table: [tuple(each(to_sql, row)) for row in some]
                for table, some in self.data.items()}
        key = repr((rows, Clock.ticks, sql, arguments))
        if key not in self.results:
            if len(self.results) == RESULTS_MAX:
                self.results.clear()
            self.load(rows)
            self.results[key] = self.run(sql, arguments), self.read_rows()
        return self.results[key]

    def run(self, sql: str, arguments: Any) -> Json:
        self.written.clear()
        changes = self.database.total_changes
        try:
            cursor = self.database.execute(sql, arguments)
            reply = {"type": "Done", "rows": cursor.fetchall(), "count": cursor.rowcount,
                     "columns": [column[0] for column in cursor.description or ()]}
        except sqlite3.IntegrityError as error:
            reply = {"type": "IntegrityError", "text": str(error), "rows": []}
        except sqlite3.Error as error:  # the client would take it for a failure, and never lead
            refuse(f"SQLite cannot run `{sql}`: {error}", "write it in SQLite's dialect")
        if self.protects in self.written:
            reply["write"] = reply["type"] == "Done" and self.database.total_changes > changes
        if "sqlite_master" in self.written and self.read_schema() != self.schema:
            refuse(f"`{sql}` changes the schema", "put it into the schema of the Store")
        return reply

    def serve(self, src: str, body: Json) -> Json:
        if Clock.tick_s % 1 and WHOLE_SECONDS.search(body["sql"]):
            wire.bound("the database's clock shows whole seconds, but a tick has a fraction")
        reply, rows = self.execute(body["sql"], each(unpacked, body["args"]))
        self.keep(rows)
        return {**reply, "rows": [each(packed, row) for row in reply["rows"]]}

    def grant(self) -> Any:
        rows = self.execute(self.holder, ())[0]["rows"]
        return rows[0] if rows and rows[0][0] not in (None, "") else None

    def view(self) -> Json:
        row = self.grant()
        return {"holder": row and row[0]}


def body_of(sql: str, parameters: Any) -> Json:
    store.need_store(Store)
    if TRANSACTION.match(sql):
        refuse("a transaction is begun, or a row is locked", "the fake commits each statement")
    words = sql.split() or [""]
    table = re.search(r"\b(?:update|into|from)\s+(\w+)", sql, re.I)
    return {"type": words[0].upper(), "table": table and table[1], "sql": " ".join(words)
            if "--" not in sql and "'" not in sql else sql, "args": each(packed, parameters)}


class Cursor:
    def __init__(self, connection: "Connection") -> None:
        self.connection = connection
        self.rows: list[tuple[Any, ...]] = []
        self.rowcount = -1
        self.description: list[tuple[Any, ...]] | None = None

    def execute(self, sql: str, parameters: Any = ()) -> "Cursor":
        body = self.connection.prepare(sql, parameters)
        self.rows, self.rowcount, self.description = [], -1, None
        try:
            return self.take(store.call(body))
        except store.CallFailed as error:
            raise sqlite3.OperationalError(str(error)) from None

    def take(self, reply: Json) -> "Cursor":
        if reply["type"] == "IntegrityError":
            raise sqlite3.IntegrityError(reply["text"])
        self.rows = [tuple(each(unpacked, row)) for row in reply["rows"]]
        self.rowcount = reply["count"]
        self.description = [(name, *[None] * 6) for name in reply["columns"]] or None
        self.connection.has_written |= self.rowcount > 0 and not self.connection.autocommit
        return self

    def fetchone(self) -> tuple[Any, ...] | None:
        return self.rows.pop(0) if self.rows else None

    def fetchmany(self, size: int = 1) -> list[tuple[Any, ...]]:
        rows, self.rows = self.rows[:size], self.rows[size:]
        return rows

    def fetchall(self) -> list[tuple[Any, ...]]:
        return self.fetchmany(len(self.rows))

    def __iter__(self) -> Iterator[tuple[Any, ...]]:
        return iter(self.fetchone, None)

    def close(self) -> None:
        self.rows = []

    def __enter__(self) -> "Cursor":
        return self

    def __exit__(self, *_: object) -> None:
        self.close()


class Connection:
    """A connection of the DB-API. A failed call raises sqlite3.OperationalError."""

    def __init__(self, autocommit: bool) -> None:
        self.autocommit = autocommit
        self.has_written = False  # since the last commit

    def prepare(self, sql: str, parameters: Any) -> Json:
        body = body_of(sql, parameters)
        if self.has_written and body["type"] != "SELECT":
            refuse("a transaction has a second write", "commit the first, or use autocommit")
        return body

    def cursor(self) -> Cursor:
        return Cursor(self)

    def execute(self, sql: str, parameters: Any = ()) -> Cursor:
        return Cursor(self).execute(sql, parameters)

    def commit(self) -> None:
        self.has_written = False

    def rollback(self) -> None:
        if self.has_written:
            refuse("a write is rolled back", "the fake has committed it already")

    close = rollback

    def __enter__(self) -> "Connection":
        return self

    def __exit__(self, kind: object, *_: object) -> None:
        if kind is None:
            self.commit()
        self.rollback()


def connect(*_: object, **options: Any) -> Connection:
    """Takes the arguments of sqlite3.connect, and heeds only whether they ask for autocommit."""
    return Connection(options.get("autocommit") is True
                      or options.get("isolation_level", "") is None)


class AsyncConnection:
    """A connection for asyncio, in autocommit. `execute` returns a cursor that has all rows."""

    async def execute(self, sql: str, parameters: Iterable[Any] = ()) -> Cursor:
        try:
            reply = await store.acall(body_of(sql, parameters))
        except store.CallFailed as error:
            raise sqlite3.OperationalError(str(error)) from None
        return Cursor(Connection(autocommit=True)).take(reply)


setattr(sqlite3, "connect", connect)
