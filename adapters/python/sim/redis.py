"""Connects the clients of Redis to a private redis-server.

Scrutineer itself plays the server, so this store only says what properties see.
For a search, stores/redis patches redis-py.
"""
import contextlib
import importlib

from wire import Json

from . import store, versions
from .base import patching
from .base.unsupported import refusal
from .clock.readings import WALL_EPOCH
from .stores import calls


class Store(store.Store):
    """`lease` is the key that the view shows. With `protects`, writes to that key are fenced.

    Without `lease`, the view shows the first key that expires.
    """

    hides = ("script", "rounds", "server", "db", "protocol", "resp")
    has_sockets = True
    settings = calls.ERROR_SETTINGS

    def __init__(self, lease: str = "", protects: str | None = None) -> None:
        if protects and not lease:
            raise SystemExit("sim.redis.Store: protects needs the key of the lease")
        self.is_fenced = bool(protects)
        self.hosted = {"redis": {"lease": lease, "epoch": WALL_EPOCH,
                                 **({"protects": protects} if protects else {})}}

    def assumes(self, settings: Json) -> list[str]:
        return ["in a search, to connect, to check a connection's health and to load a script take "
                "no time",
                "in a search, a call that gets READONLY or BUSY takes effect only as an orphan"
                if settings["store_errors"] else
                "in a search, a failed call never gets READONLY or BUSY (store_errors)"]


def patch() -> None:
    from .stores.redis.connection import connect_clients
    connect_clients(Store)


def refuse_clusters() -> None:
    """These clients need several servers, so a verdict on ours would be wrong."""
    for module, name, what in (("cluster", "RedisCluster", "a cluster of Redis"),
                               ("sentinel", "Sentinel", "Redis Sentinel")):
        for package in "redis", "redis.asyncio":
            with contextlib.suppress(ImportError, AttributeError):
                kind = getattr(importlib.import_module(f"{package}.{module}"), name)
                patching.replace(kind, "__init__", refusal(
                    f"{what} is used",
                    "the store is one server, so let the adapter pass in a plain client"))


versions.patch_client("redis", Store, patch)
refuse_clusters()
