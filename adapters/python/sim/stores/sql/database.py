"""Runs one statement on given rows, in a database that keeps nothing between two statements."""
import dataclasses
import re
import sqlite3
from typing import Any

from wire import Json

from ...store import Unsupported
from .times import Functions

open_database = sqlite3.connect
Rows = dict[str, list[Any]]
WRITES = (sqlite3.SQLITE_INSERT, sqlite3.SQLITE_UPDATE, sqlite3.SQLITE_DELETE)
TRANSACTIONS = (sqlite3.SQLITE_TRANSACTION, sqlite3.SQLITE_SAVEPOINT)
LACKING_FUNCTIONS = {
    **dict.fromkeys(["changes", "total_changes", "last_insert_rowid"],
                    "use the cursor's rowcount or lastrowid, or `returning`"),
    **dict.fromkeys(["random", "randomblob"], "draw the value in Python"),
    "timediff": "subtract two values of unixepoch"}
PRAGMA = re.compile(r"\s*pragma\s+(?:main\.)?(\w+)\s*[=(]\s*['\"]?(\w+)['\"]?\s*\)?\s*;?\s*", re.I)
HARMLESS_PRAGMAS = ("synchronous", "cache_size", "temp_store")
NO_ROWID = -2**62


@dataclasses.dataclass
class Result:
    reply: Json
    rows: Rows
    read: set[str]  # This and `written` have the names of tables.
    written: set[str]
    changes: int = 0
    rowid: int | None = None  # An insert has a rowid here only if a column shows it.
    error: str = ""  # This is SQLite's name for the error.


class Database:
    def __init__(self, schema: str, holder: str) -> None:
        # The authorizer sees a statement only when it is compiled.
        self.real = open_database(":memory:", isolation_level=None, cached_statements=0)
        self.functions = Functions(self.real, open_database(":memory:"))
        self.actions: list[tuple[int, Any, Any]] = []
        try:
            self.real.executescript(schema)
            self.real.execute(holder).fetchall()
        except sqlite3.Error as error:
            raise SystemExit(f"sim.sql.Store: the schema or the holder's query fails: {error}")
        self.real.commit()
        self.schema = self.read_schema()
        self.columns = {name: self.columns_of(name) for kind, name, _, _ in self.schema
                        if kind == "table"}
        self.first_rows = self.read_rows()
        self.real.execute("create temp table marks (unused)")

    def read_schema(self) -> list[Any]:
        return self.real.execute("select type, name, tbl_name, sql from sqlite_master").fetchall()

    def columns_of(self, table: str) -> str:
        """Lists the table's columns, except for generated ones."""
        query = "select name from pragma_table_xinfo(?) where not hidden"
        return ", ".join(f'"{name}"' for name, in self.real.execute(query, [table]))

    def has_rowid_column(self, table: str) -> bool:
        keys = self.real.execute("select lower(type) from pragma_table_info(?) where pk", [table])
        return keys.fetchall() == [("integer",)]

    def read_rows(self) -> Rows:
        return {table: self.real.execute(f'select {names} from "{table}" not indexed').fetchall()
                for table, names in self.columns.items()}

    def load(self, rows: Rows) -> None:
        triggers = [(name, sql) for kind, name, _, sql in self.schema if kind == "trigger"]
        for name, _ in triggers:
            self.real.execute(f'drop trigger "{name}"')
        # Inserts change sqlite_sequence, so it is loaded last.
        for table in sorted(rows, key="sqlite_sequence".__eq__):
            self.real.execute(f'delete from "{table}"')
            for row in rows[table]:
                marks = ", ".join("?" * len(row))
                self.real.execute(f'insert into "{table}" ({self.columns[table]}) values ({marks})',
                                  row)
        for _, sql in triggers:
            self.real.execute(sql)
        self.real.execute("replace into temp.marks (rowid) values (?)", [NO_ROWID])

    def with_schema(self, sql: str) -> str:
        """Returns a statement with the views, triggers and defaults that it may run."""
        parts = [sql]
        for part in parts:
            words = set(re.findall(r"\w+", part.lower()))
            parts += [text for kind, _, table, text in self.schema
                      if text and text not in parts and table.lower() in words
                      and (kind != "table" or words & {"insert", "replace"})]
        return "\n".join(parts)

    def execute(self, rows: Rows, sql: str, arguments: Any) -> Result:
        if (pragma := PRAGMA.fullmatch(sql)) and (reply := self.setting(*pragma.groups())):
            return Result(reply, rows, set(), set())
        self.load(rows)
        self.real.execute("begin")  # A refused statement must leave nothing behind.
        try:
            return self.run(sql, arguments)
        finally:
            self.real.rollback()

    def setting(self, name: str, value: str) -> Json | None:
        """Answers the pragmas that change nothing for statements that commit at once."""
        name, reply = name.lower(), {"type": "Done", "rows": [], "count": -1, "columns": []}
        if name == "journal_mode":
            return {**reply, "rows": [(value.lower(),)], "columns": [name]}
        if name == "busy_timeout" and value.isdigit():
            return {**reply, "rows": [(int(value),)], "columns": ["timeout"]}
        has_keys = any("references" in (sql or "").lower() for *_, sql in self.schema)
        is_on = self.real.execute("pragma foreign_keys").fetchone() == (1,)
        is_same = not has_keys or is_on == (value.lower() in ("on", "1", "true", "yes"))
        return reply if name in HARMLESS_PRAGMAS or name == "foreign_keys" and is_same else None

    def authorize(self, action: int, first: str | None, second: str | None, *_: object) -> int:
        self.actions.append((action, first, second))
        return sqlite3.SQLITE_DENY if unsupported_part(action, first, second) else sqlite3.SQLITE_OK

    def run(self, sql: str, arguments: Any) -> Result:
        self.actions, changes, error_name = [], self.real.total_changes, ""
        self.real.set_authorizer(self.authorize)
        try:
            cursor = self.real.execute(sql, arguments)
            reply = {"type": "Done", "rows": cursor.fetchall(), "count": cursor.rowcount,
                     "columns": [column[0] for column in cursor.description or ()]}
        except sqlite3.IntegrityError as error:
            reply = {"type": "IntegrityError", "text": str(error), "rows": []}
            error_name = error.sqlite_errorname
        except (sqlite3.Error, OverflowError) as error:
            # The client would take this error for an outage, and never lead.
            reasons = filter(None, (unsupported_part(*action) for action in self.actions))
            what, advice = next(reasons, (str(error), "write it in SQLite's dialect"))
            raise Unsupported(f"SQLite cannot run `{' '.join(sql.split())}`: {what}", advice)
        finally:
            self.real.set_authorizer(None)
        written = [table for action, table, _ in self.actions if action in WRITES]
        if "sqlite_temp_master" in written or self.read_schema() != self.schema:
            raise Unsupported(f"`{sql}` changes the schema", "put it into the schema of the Store")
        [(rowid,)] = self.real.execute("select last_insert_rowid()")
        return Result(reply, self.read_rows(),
                      {table for action, table, _ in self.actions if action == sqlite3.SQLITE_READ},
                      set(written), self.real.total_changes - changes,
                      rowid if rowid != NO_ROWID and self.has_rowid_column(written[0]) else None,
                      error_name)


def unsupported_part(action: int, first: str | None, second: str | None) -> tuple[str, str] | None:
    """Returns a refusal and its advice if we cannot simulate this action of a statement."""
    if action == sqlite3.SQLITE_FUNCTION and second in LACKING_FUNCTIONS:
        return f"the fake lacks {second}()", LACKING_FUNCTIONS[second]
    if action == sqlite3.SQLITE_PRAGMA and not str(first).lower().startswith(("table_", "index_")):
        return f"the fake lacks the pragma {first}", "put it into the schema of the Store"
    if action in TRANSACTIONS:
        return "the fake has no transactions", "let each statement commit by itself"
    if action == sqlite3.SQLITE_ATTACH:
        return "the fake has one database", "put all tables into the schema of the Store"
    if action == sqlite3.SQLITE_READ and second == "ROWID" and not str(first).startswith("sqlite_"):
        return "the fake keeps no hidden rowid", f"give {first} an integer primary key"
    return None
