"""Replaces sqlite3's Connection, Cursor and Row by classes that call the SQL store.

The store commits each statement at once. That is exact for a transaction with one write, if the
client commits it before it waits for anything else. All other transactions are refused.
"""
import math
import os
import re
import sqlite3
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from typing import Any

from wire import Json

from ... import store
from ...base import remarks
from ...base.places import PACKAGE, here
from ...base.replacing import refuse_call
from ...base.unsupported import stands_in_for
from ...clock import timestamps
from ...clock.readings import RealDatetime
from ...sched.exits import Incarnation
from ...sched.scheduler import Scheduler
from .. import calls
from ..calls import Calls
from .times import TimeText, parse_text

COMMENTS = r"(?:\s|--[^\n]*|/\*.*?\*/)*+"
TRANSACTION = re.compile(r"\s*(begin|start|savepoint)\b|.*\bfor\s+update\b", re.I | re.S)
ENDS = re.compile(r"\s*(commit|end|rollback)(\s+transaction)?\s*;?\s*", re.I)
OPENS = re.compile(COMMENTS + r"(insert|update|delete|replace)\b", re.I | re.S)
READS = re.compile(COMMENTS + r"select\b", re.I | re.S)
OPTIONS = ("database timeout detect_types isolation_level check_same_thread factory "
           "cached_statements uri").split()
ERRORS = ("Warning Error InterfaceError DatabaseError DataError OperationalError IntegrityError "
          "InternalError ProgrammingError NotSupportedError").split()
# Under this key, Calls.kept lists the connection and the line of each uncommitted write.
UNCOMMITTED = "uncommitted"
ADVICE = "the fake runs single statements; keep this call out of the check"


class Store(store.Store):
    """Declares the part of sim.sql.Store that the driver uses."""

    __module__ = f"{PACKAGE}.sql"  # A refusal names the module that users import.

    def may_round(self, sql: str, has_now: bool = False) -> bool:
        """Says whether a statement may read the clock in whole seconds."""
        raise NotImplementedError

    def end_step(self) -> None:
        for connection, place in Calls.kept.get(UNCOMMITTED, ()):
            # A step also ends for a pick, or between a worker thread and its client.
            goes_on = connection._open_calls or any(
                one.held or one.inputs and one.are_inputs_due for one in Scheduler.strands.values())
            if Incarnation.exit or not goes_on:
                refuse_call(f"the write{place} is not committed before its thread waits or ends",
                            "commit it at once, or connect with isolation_level=None")


def each(change: Any, values: Any) -> Any:
    if isinstance(values, Mapping):
        return {name: change(one) for name, one in values.items()}
    return [change(one) for one in values]


def packed(value: Any) -> Any:
    """Converts a parameter or a column for the body of a call or a reply."""
    value = parse_text(value)
    if isinstance(value, TimeText):
        return {"time": vars(value)}
    if isinstance(value, float) and math.isinf(value):
        return {"real": str(value)}
    return {"bytes": value.hex()} if isinstance(value, bytes) else value


def unpacked(value: Any) -> Any:
    if not isinstance(value, dict):
        return value
    if "time" in value:
        return TimeText(**value["time"])
    return float(value["real"]) if "real" in value else bytes.fromhex(value["bytes"])


def adapted(value: Any) -> Any:
    """Returns a parameter as SQLite would get it, except that a timestamp stays a datetime."""
    adapter = sqlite3.adapters.get((type(value), sqlite3.PrepareProtocol))
    if isinstance(value, RealDatetime) and (not adapter or adapter.__module__ == "sqlite3.dbapi2"):
        return value if timestamps.distance_of(value) is not None else str(value)
    value = sqlite3.adapt(value, sqlite3.PrepareProtocol, value)
    if isinstance(value, (bytes, bytearray, memoryview)):
        return bytes(value)
    if isinstance(value, str):
        return str.__str__(value)
    if not isinstance(value, (int, float)) and value is not None:
        refuse_call(f"SQLite cannot take a parameter of the type {type(value).__name__}",
                    "pass a number, a text or bytes")
    if type(value) is int and (timestamps.scale_of(value) or (0, ""))[1] == "s":
        remarks.omit_runs(
            "a client sends a time in whole seconds, and its own clock is never rounded")
    return None if isinstance(value, float) and math.isnan(value) else value


def body_of(sql: str, parameters: Any) -> Json:
    database: Store = calls.need_store(Store)
    if TRANSACTION.match(sql):
        refuse_call("a transaction is begun, or a row is locked", "the fake commits each statement")
    words = sql.split() or [""]
    table = re.search(r"\b(?:update|into|from)\s+(\w+)", sql, re.I)
    arguments = each(lambda one: packed(adapted(one)), parameters)
    body = {"type": words[0].upper(), "table": table and table[1], "args": arguments,
            "sql": " ".join(words) if "--" not in sql and "'" not in sql else sql}
    has_now = "now" in (arguments.values() if isinstance(arguments, dict) else arguments)
    if database.may_round(sql, has_now):
        picked = calls.pick_before_call("second_begins", "second_ends")
        body["is_early"] = picked == "second_ends"
    return body


def error_of(kind: type[sqlite3.Error], text: str, name: str) -> sqlite3.Error:
    error = kind(text)
    error.sqlite_errorname, error.sqlite_errorcode = name, getattr(sqlite3, name)
    return error


def failure() -> sqlite3.Error:
    return error_of(sqlite3.OperationalError, "database is locked", "SQLITE_BUSY")


@stands_in_for(sqlite3.Row, ADVICE)
class Row:
    """The real class is written in C, and would hide its values from the state."""

    def __init__(self, cursor: "Cursor", values: tuple[Any, ...]) -> None:
        self._names, self._values = [one[0] for one in cursor.description or ()], values

    def keys(self) -> list[str]:
        return list(self._names)

    def __getitem__(self, key: Any) -> Any:
        if isinstance(key, (int, slice)):
            return self._values[key]
        if not isinstance(key, str):
            raise IndexError("Index must be int or string")
        for name, value in zip(self._names, self._values):
            if name.encode().lower() == key.encode().lower():
                return value
        raise IndexError("No item with that key")

    def __len__(self) -> int:
        return len(self._values)

    def __iter__(self) -> Iterator[Any]:
        return iter(self._values)

    def __eq__(self, other: object) -> bool:
        return isinstance(other, Row) and vars(self) == vars(other)

    def __hash__(self) -> int:
        return hash(self._values)


getattr(Sequence, "register")(Row)


@stands_in_for(sqlite3.Cursor, ADVICE)
class Cursor:
    connection: "Connection"
    row_factory: Any = None
    arraysize = 1
    rowcount = -1
    description: tuple[Any, ...] | None = None

    def __init__(self, connection: "Connection") -> None:
        self.connection = connection
        self._rows: list[tuple[Any, ...]] = []
        # With `returning`, SQLite sets rowcount only after the last row.
        self._count: int | None = None
        self._rowid: int | str | None = None
        self._is_closed = False

    @property
    def lastrowid(self) -> Any:
        if self._rowid == "unknown":
            refuse_call("lastrowid is read, but the statement has not inserted an integer primary "
                        "key", "test rowcount first, or use `returning`")
        return self._rowid

    def _check(self) -> None:
        self.connection._check()
        if self._is_closed:
            raise sqlite3.ProgrammingError("Cannot operate on a closed cursor.")

    def execute(self, sql: str, parameters: Any = ()) -> "Cursor":
        self._check()
        self._rows, self._count, self.rowcount, self.description = [], None, -1, None
        if end := ENDS.fullmatch(sql):
            self.connection._end_by(end[1].lower())
            return self
        return self._take(self.connection._call(sql, parameters))

    def _take(self, reply: Json) -> "Cursor":
        if reply["type"] == "IntegrityError":
            raise error_of(sqlite3.IntegrityError, reply["text"],
                           reply.get("error", "SQLITE_CONSTRAINT"))
        self._rows = [tuple(str(one) if isinstance(one, TimeText) else one
                            for one in map(unpacked, row)) for row in reply["rows"]]
        self.rowcount, self._rowid = reply["count"], reply.get("rowid", "unknown")
        if self._rows and self.rowcount > 0 and self.connection._is_sqlite:
            self.rowcount, self._count = 0, self.rowcount
        self.description = tuple((name, *[None] * 6) for name in reply["columns"]) or None
        return self

    def executemany(self, sql: str, parameters: Iterable[Any]) -> "Cursor":
        self._check()
        if not OPENS.match(sql):
            refuse_call("executemany has a statement that is no plain write", "use execute")
        self.connection._open_transaction()
        count, rowid = 0, self._rowid
        for one in parameters:
            self.execute(sql, one).fetchall()
            count += self.rowcount
        self.rowcount, self._rowid = count, rowid
        return self

    def executescript(self, script: str) -> "Cursor":
        self._check()
        self.connection.commit()
        statement = ""
        for part in script.split(";"):
            statement += part + ";"
            if sqlite3.complete_statement(statement):
                self._run_alone(statement)
                statement = ""
        self._run_alone(statement[:-1])
        return self

    def _run_alone(self, sql: str) -> None:
        if not re.fullmatch(COMMENTS + ";?", sql, re.S):
            Cursor(self.connection)._take(self.connection._call(sql, (), opens=False))

    def __iter__(self) -> "Cursor":
        return self

    def __next__(self) -> Any:
        self._check()
        if not self._rows:
            raise StopIteration
        row, make_text = self._rows.pop(0), self.connection.text_factory
        if not self._rows and self._count is not None:
            self.rowcount, self._count = self._count, None
        if make_text is not str:
            row = tuple(make_text(one.encode()) if type(one) is str else one for one in row)
        return self.row_factory(self, row) if self.row_factory else row

    def fetchone(self) -> Any:
        return next(self, None)

    def fetchmany(self, size: int | None = None) -> list[Any]:
        self._check()
        size = self.arraysize if size is None else size
        return [next(self) for _ in self._rows[:size if size > 0 else None]]

    def fetchall(self) -> list[Any]:
        return list(self)

    def setinputsizes(self, *_: object) -> None:
        """sqlite3 ignores the sizes too."""

    setoutputsize = setinputsizes

    def close(self) -> None:
        self.connection._check()
        self._rows, self._is_closed = [], True

    def __enter__(self) -> "Cursor":
        """Other drivers allow `with cursor`, although sqlite3 does not."""
        return self

    def __exit__(self, *_: object) -> None:
        self.close()


@stands_in_for(sqlite3.Connection, ADVICE)
class Connection:
    """Implements a DB-API connection. A failed call raises sqlite3.OperationalError."""

    row_factory: Any = None
    text_factory: Callable[[bytes], Any] = str
    autocommit: Any = -1  # With -1, isolation_level decides.
    vars().update({name: getattr(sqlite3, name) for name in ERRORS})

    def __init__(self, *arguments: Any, **options: Any) -> None:
        options.update(zip(OPTIONS, arguments))
        if options.get("detect_types"):
            refuse_call("sqlite3.connect gets detect_types", "convert the columns yourself")
        self._level, self._is_sqlite = options.get("isolation_level", ""), True
        self._thread = options.get("check_same_thread", True) and thread_number()
        self._has_begun = False  # A transaction is open.
        self._is_closed = False
        self._open_calls = 0
        self.autocommit = options.get("autocommit", -1)

    @property
    def isolation_level(self) -> Any:
        return self._level

    @isolation_level.setter
    def isolation_level(self, level: str | None) -> None:
        self._level = level and level.upper()
        if level is None and self.autocommit is not False:
            self.commit()

    @property
    def in_transaction(self) -> bool:
        return self._has_begun or self.autocommit is False and self._is_sqlite

    @property
    def total_changes(self) -> int:
        refuse_call("total_changes is read, which would count up without end",
                    "use a cursor's rowcount")

    def _check(self) -> None:
        is_foreign = self._thread and self._thread != thread_number()
        if is_foreign and not Scheduler.is_viewing:
            refuse_call("a connection of SQLite is used in another thread than its own",
                        "connect in that thread, or with check_same_thread=False")
        if self._is_closed:
            raise sqlite3.ProgrammingError("Cannot operate on a closed database.")

    def _open_transaction(self) -> None:
        self._has_begun |= self._level is not None if self.autocommit == -1 else not self.autocommit

    def _uncommitted(self) -> str | None:
        return next((place for one, place in Calls.kept.get(UNCOMMITTED, ()) if one is self), None)

    def _call(self, sql: str, parameters: Any, opens: bool = True) -> Json:
        if self._uncommitted() is not None and not READS.match(sql):
            refuse_call("a transaction has a second write", "commit the first, or use autocommit")
        if opens and OPENS.match(sql) or self.autocommit is False:
            self._open_transaction()
        self._open_calls += 1
        try:
            reply = calls.call(body_of(sql, parameters))
        except store.CallFailed:
            raise failure() from None
        finally:
            self._open_calls -= 1
        if self._has_begun and (reply.get("count", 0) > 0 or "has_changed" in reply):
            Calls.kept.setdefault(UNCOMMITTED, []).append((self, here()))
        return reply

    def _end_by(self, word: str) -> None:
        if not self.in_transaction and self._is_sqlite:
            verb = word.replace("end", "commit")
            raise error_of(sqlite3.OperationalError, f"cannot {verb} - no transaction is active",
                           "SQLITE_ERROR")
        (self.rollback if word == "rollback" else self.commit)()

    def cursor(self, factory: Callable[["Connection"], Cursor] = Cursor) -> Cursor:
        self._check()
        cursor = factory(self)
        if self.row_factory:
            cursor.row_factory = self.row_factory
        return cursor

    def execute(self, sql: str, parameters: Any = ()) -> Cursor:
        return self.cursor().execute(sql, parameters)

    def executemany(self, sql: str, parameters: Iterable[Any]) -> Cursor:
        return self.cursor().executemany(sql, parameters)

    def executescript(self, script: str) -> Cursor:
        return self.cursor().executescript(script)

    def commit(self) -> None:
        self._check()
        self._has_begun = False
        if others := [one for one in Calls.kept.pop(UNCOMMITTED, ()) if one[0] is not self]:
            Calls.kept[UNCOMMITTED] = others

    def rollback(self) -> None:
        self._check()
        if self._uncommitted() is not None:
            refuse_call("a write is rolled back", "the fake has committed it already")
        self._has_begun = False

    def close(self) -> None:
        if self._uncommitted() is not None:
            refuse_call("a connection is closed before its write is committed", "commit it first")
        self._has_begun, self._is_closed = False, True

    def __enter__(self) -> "Connection":
        self._check()
        return self

    def __exit__(self, kind: object, *_: object) -> None:
        (self.commit if kind is None else self.rollback)()


def thread_number() -> int:
    return -1 if Scheduler.current.is_main else Scheduler.current.number


def connect_to_sqlite(*arguments: Any, **options: Any) -> Any:
    named = {**dict(zip(OPTIONS, arguments)), **options}
    path = os.fsdecode(named.get("database", ""))
    if path in ("", ":memory:") or named.get("uri") and re.search(":memory:|mode=memory", path):
        refuse_call(f"sqlite3.connect opens {path!r}, which is private to one connection",
                    "name a file; the fake takes each file for the store")
    return named.get("factory", Connection)(*arguments, **options)


def connect(*_: object, **options: Any) -> Connection:
    """Replaces any driver's `connect`. It ignores all arguments except for autocommit."""
    connection = Connection(check_same_thread=False, autocommit=options.get("autocommit") is True
                            or options.get("isolation_level", "") is None)
    connection._is_sqlite = False
    return connection


class AsyncConnection:
    """Connects asyncio code, in autocommit. `execute` returns a cursor that has all rows."""

    row_factory: Any = None

    async def execute(self, sql: str, parameters: Iterable[Any] = ()) -> Cursor:
        try:
            reply = await calls.acall(body_of(sql, parameters))
        except store.CallFailed:
            raise failure() from None
        connection = connect(autocommit=True)
        connection.row_factory = self.row_factory
        return connection.cursor()._take(reply)

    def __getattr__(self, name: str) -> Any:
        if name.startswith("_"):
            raise AttributeError(name)
        refuse_call(f"AsyncConnection.{name} is used", "it has only execute, which commits at once")
