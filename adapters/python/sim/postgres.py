"""Connects psycopg 3 to a private PostgreSQL. Import this module before psycopg.

Scrutineer itself plays the server (docs/wire.md), so this store only says what the database has at
the start. stores/postgres patches the client.
"""
from wire import Json

from . import store
from .clock.readings import WALL_EPOCH
from .stores.postgres.client import connect_clients


class Store(store.Store):
    """`migrations` is a file, a folder or a pattern of files, relative to the adapter. These run
    before the nodes start, and then the SQL in `schema` does.

    `view` is a SELECT of one row, whose columns become the store's view. The columns `term` and
    `write_term` switch on the property `fencing`.
    """

    has_stamps = True
    hides = ("connection", "session", "options", "types", "columns")

    def __init__(self, schema: str = "", *, migrations: str = "", view: str = "") -> None:
        self.hosted = {"postgres": {"schema": schema, "migrations": str(migrations), "view": view,
                                    "epoch": WALL_EPOCH}}
        self.shows_terms = "write_term" in view

    def assumes(self, settings: Json) -> list[str]:
        return ["a connection opens at once, and only a call on it can fail",
                "in a search, a pool's limits on the age of a connection never run out if they are "
                "above 30 ticks",
                "the code compares no two timestamps from different replies once both are older "
                "than the memory"]


connect_clients(Store)
