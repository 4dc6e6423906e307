"""Converts arguments and replies. They travel in PostgreSQL's text format, but a timestamp near the
present travels as its distance from now."""
import datetime
from typing import Any

from psycopg import pq

from wire import Json

from ...clock.readings import RealDatetime, wall

TIMESTAMP, TIMESTAMPTZ = 1114, 1184
REACH_S = 700 * 24 * 3600
FIELDS = {"C": "code", "M": "message", "D": "detail", "H": "hint", "P": "position", "s": "schema",
          "t": "table", "c": "column", "d": "datatype", "n": "constraint", "S": "severity",
          "V": "severity"}


def argument_of(dumped: Any, oid: int) -> Any:
    if dumped is None:
        return None
    text = bytes(dumped).decode()
    if oid not in (TIMESTAMP, TIMESTAMPTZ):
        return text
    time = RealDatetime.fromisoformat(text)
    return time if time.year > 1 and abs(time.timestamp() - wall()) < REACH_S else text


class Result:
    """Has the methods of libpq's PGresult that psycopg calls."""

    def __init__(self, part: Json, error: Json | None = None) -> None:
        self.columns: list[list[Any]] | None = part.get("columns")
        self.rows: list[list[Any]] = part.get("rows", [])
        self.tag: str = part.get("tag", "")
        self.error = error

    @property
    def status(self) -> int:
        if self.error:
            return pq.ExecStatus.FATAL_ERROR
        if self.columns is not None:
            return pq.ExecStatus.TUPLES_OK
        return pq.ExecStatus.COMMAND_OK if self.tag else pq.ExecStatus.EMPTY_QUERY

    @property
    def ntuples(self) -> int:
        return len(self.rows)

    @property
    def nfields(self) -> int:
        return len(self.columns or ())

    @property
    def command_status(self) -> bytes:
        return self.tag.encode()

    @property
    def command_tuples(self) -> int | None:
        count = self.tag.rpartition(" ")[2]
        return int(count) if count.isdigit() else None

    def fname(self, column: int) -> bytes:
        return str((self.columns or [])[column][0]).encode()

    def ftype(self, column: int) -> int:
        return int((self.columns or [])[column][1])

    def fformat(self, _column: int) -> int:
        return pq.Format.TEXT

    def fmod(self, _column: int) -> int:
        return -1

    fsize = fmod

    def get_value(self, row: int, column: int) -> bytes | None:
        value = self.rows[row][column]
        if isinstance(value, datetime.datetime):
            value = value.isoformat(" ").replace("+00:00", "+00")
        return None if value is None else str(value).encode()

    def error_field(self, field: int) -> bytes | None:
        text = (self.error or {}).get(FIELDS.get(chr(field), ""))
        return None if text is None else str(text).encode()

    def get_error_message(self, _encoding: str = "") -> str:
        error = self.error or {}
        return "\n".join([error.get("message", ""), *(
            f"{name.upper()}:  {error[name]}" for name in ("detail", "hint") if name in error)])

    @property
    def error_message(self) -> bytes:
        return self.get_error_message().encode()

    def clear(self) -> None:
        """There is no memory of libpq to free."""


def results_of(reply: Json) -> list[Result]:
    results = [Result(part) for part in reply.get("earlier", ())]
    if "error" in reply:
        severity = "FATAL" if reply["type"] == "Lost" else "ERROR"
        return [*results, Result({}, {**reply["error"], "severity": severity})]
    return results if reply["type"] == "Lost" else [*results, Result(reply)]
