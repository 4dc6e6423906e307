"""One connection to the store. It has the methods of libpq's PGconn that psycopg calls."""
import asyncio
import sys
from collections.abc import Sequence
from typing import Any, NoReturn

import psycopg
from psycopg import pq

from wire import Json, WireStep

from ...base.failures import refuse
from ...base.places import line_of
from ...base.replacing import refuse_call
from ...sched.exits import Incarnation
from ...sched.scheduler import Scheduler, block, lowest_free
from .. import calls
from ..calls import Calls
from .results import Result, argument_of, results_of

CONNECTIONS_MAX = 16
# The other options of a connection only say how to reach the server.
SESSION_OPTIONS = ("application_name", "options")
PARAMETERS = {b"client_encoding": b"UTF8", b"TimeZone": b"UTC", b"DateStyle": b"ISO, MDY",
              b"IntervalStyle": b"postgres", b"standard_conforming_strings": b"on",
              b"server_version": b"15.0", b"integer_datetimes": b"on"}
STATUSES = {"": pq.TransactionStatus.IDLE, "idle": pq.TransactionStatus.IDLE,
            "transaction": pq.TransactionStatus.INTRANS, "failed": pq.TransactionStatus.INERROR}
NO_NOTIFICATIONS = "in a search PostgreSQL never sends one, so the code has to poll"


class Link:
    """Only a connection with an open call or a session has a number. Idle connections then cannot
    be told apart, which saves states."""

    _encoding, server_version, protocol_version, backend_pid = "utf-8", 150_000, 3, 1
    host, hostaddr, port, db, user = b"postgres", b"", b"5432", b"postgres", b"app"
    password = error_message = b""
    pipeline_status, used_gssapi, info = pq.PipelineStatus.OFF, False, ()

    def __init__(self, parameters: Json) -> None:
        self.options = {name: str(parameters[name]) for name in SESSION_OPTIONS
                        if parameters.get(name)}
        self.status = pq.ConnStatus.OK
        self.number = 0
        self.session = ""  # The server has last described the session like this.
        self.statement: Json | None = None  # The client has sent it, and has no reply yet.
        self.results: list[Result] = []
        self.numbers: set[int] = set()  # All connections of a node share the numbers in use.

    def __getattr__(self, name: str) -> NoReturn:
        if name.startswith("_"):
            raise AttributeError(name)
        refuse_call(f"psycopg's use of libpq's {name} is not played",
                    "the store has no pipelines, streams or cursors on the server")

    def __del__(self) -> None:
        """As with libpq, a connection that the code drops is closed, and loses its locks."""
        if self.numbers is Calls.kept.get("connections") and Scheduler.current is not (
                Scheduler.outside):
            self.finish()

    def parts(self) -> Json:
        return {name: one for name in ("options", "status", "number", "session", "statement",
                                       "results") if (one := getattr(self, name))}

    # ---- what psycopg calls

    @property
    def transaction_status(self) -> int:
        if self.status != pq.ConnStatus.OK:
            return pq.TransactionStatus.UNKNOWN
        return pq.TransactionStatus.ACTIVE if self.statement else STATUSES[self.session]

    def parameter_status(self, name: bytes) -> bytes | None:
        return PARAMETERS.get(name)

    def send_query(self, sql: bytes, **more: Any) -> None:
        if self.status != pq.ConnStatus.OK:
            raise psycopg.OperationalError("the connection is closed")
        self.statement = {"type": "Query", "sql": sql.decode(), **more}

    def send_query_params(self, sql: bytes, values: Sequence[Any] | None,
                          param_types: Sequence[int] | None = None, **_: object) -> None:
        types = list(param_types or [0] * len(values or ()))
        self.send_query(sql, types=types, args=list(map(argument_of, values or (), types)))

    def flush(self) -> int:
        return 0

    def is_busy(self) -> bool:
        return self.statement is not None

    def consume_input(self) -> None:
        if self.status != pq.ConnStatus.OK and not self.results:
            raise psycopg.OperationalError(
                "consuming input failed: server closed the connection unexpectedly")

    def get_result(self) -> Result | None:
        return self.results.pop(0) if self.results else None

    def notifies(self) -> None:
        """The store refuses LISTEN."""

    def cancel(self) -> None:
        if self.statement and self.number:
            self.tell("Cancel")

    def finish(self) -> None:
        if self.number:
            self.tell("Close")
            calls.end_call({"call": f"c{self.number}", "body": None})
        self.status, self.statement = pq.ConnStatus.BAD, None
        self.drop_number()

    # ---- calls

    def tell(self, kind: str) -> None:
        if not WireStep.is_replay:
            WireStep.sent.append(
                {"dest": "store", "call": f"c{self.number}", "body": {"type": kind}})

    def drop_number(self) -> None:
        self.numbers.discard(self.number)
        self.number, self.session = 0, ""

    def begin_call(self, waiter: Any) -> int:
        assert self.statement
        self.numbers = Calls.kept.setdefault("connections", set())
        self.number = self.number or lowest_free(self.numbers)
        if self.number > CONNECTIONS_MAX:
            refuse(f"a node has more than {CONNECTIONS_MAX} connections with a call, a transaction "
                   "or a lock", "does it forget to end its transactions?")
        self.numbers.add(self.number)
        more = {"connection": f"c{self.number}", "options": self.options, "session": self.session}
        body = {**self.statement, **{name: one for name, one in more.items() if one}}
        return calls.begin_call(body, waiter, self.number)

    def end_call(self, reply: Json | None) -> None:
        Incarnation.note_call(has_failed=reply is None)
        statement, self.statement, reply = self.statement or {}, None, reply or {"type": "Lost"}
        if "unsupported" in reply:
            what, _, advice = reply["unsupported"].partition(": ")
            refuse(f"the statement `{what}` is sent", advice, reply.get("asks"),
                   "search_only" in reply)
        if reply["type"] == "Lost":
            self.status = pq.ConnStatus.BAD
        elif "error" in reply:
            Calls.failed_sql[statement["sql"]] = line_of(sys._getframe())
        self.session, self.results = reply.get("session", ""), results_of(reply)
        if not self.session:
            self.drop_number()

    def exchange(self) -> None:
        """Sends the statement, and waits for its reply."""
        number = self.begin_call(Scheduler.current)
        try:
            reply = block()
        except BaseException:
            self.finish()
            raise
        finally:
            Calls.open.pop(number, None)
        self.end_call(reply)

    async def exchange_async(self) -> None:
        """As in psycopg, a cancelled task asks the server to cancel, and waits for the reply."""
        future: asyncio.Future[Json | None] = asyncio.get_running_loop().create_future()
        number = self.begin_call(future)
        try:
            self.end_call(await asyncio.shield(future))
        except asyncio.CancelledError:
            if not future.done():
                self.cancel()
            self.end_call(await future)
            self.results = []
            raise
        finally:
            Calls.open.pop(number, None)
            if self.statement:
                self.finish()
