"""Connects psycopg, psycopg2 and asyncpg to a private PostgreSQL. Import this module before them.

Scrutineer itself plays the server, so this store only says what the database has at
the start. A simulation runs any driver whole. For a search, stores/postgres patches psycopg.
"""
import os
import sys

from wire import Json

from . import store, versions
from .base import patching
from .clock.readings import WALL_EPOCH
from .stores.postgres.callbacks import connect_psycopg2
from .stores.postgres.libpq import connect_psycopg


class Store(store.Store):
    """`migrations` is a file, a folder or a pattern of files, relative to the adapter. These run
    before the nodes start, and then the SQL in `schema` does.

    `view` is a SELECT of one row, whose columns become the store's view. The columns `term` and
    `write_term` switch on the property `fencing`.
    """

    has_stamps = has_sockets = True
    hides = ("connection", "session", "options", "types", "columns")

    def __init__(self, schema: str = "", *, migrations: str = "", view: str = "") -> None:
        self.hosted = {"postgres": {"schema": schema, "migrations": str(migrations), "view": view,
                                    "epoch": WALL_EPOCH}}
        self.shows_terms = "write_term" in view

    def assumes(self, settings: Json) -> list[str]:
        if patching.RUNS_WHOLE_CLIENTS:
            return []
        return ["in a search, a connection opens at once, and only a call on it can fail",
                "in a search, a pool's limits on the age of a connection never run out if they are "
                "above 30 ticks",
                "the code compares no two timestamps from different replies once both are older "
                "than the memory"]


def patch_for_search() -> None:
    from .stores.postgres.client import connect_clients
    connect_clients(Store)


# psycopg's versions in C call libpq and the kernel directly, so only the one in Python can run.
os.environ["PSYCOPG_IMPL"] = "python"
if "psycopg" in sys.modules and sys.modules["psycopg"].pq.__impl__ != "python":
    sys.exit("sim.postgres: import this module before psycopg")
if patching.RUNS_WHOLE_CLIENTS:
    patching.when_imported("psycopg", connect_psycopg)
versions.patch_client("psycopg", Store, patch_for_search)
patching.when_imported("psycopg2", connect_psycopg2)  # In a search, its first dial is refused.
