"""Lets Scrutineer play ZooKeeper, for kazoo or any other client that is written in Python.

Only a simulation can run this store.
"""
from . import store
from .clock.readings import WALL_EPOCH
from .network import tls


class Store(store.Store):
    """The view shows who owns the oldest ephemeral znode at or below the path `lease`."""

    has_sockets = True

    def __init__(self, lease: str = "") -> None:
        self.hosted = {"zookeeper": {"lease": lease, "epoch": WALL_EPOCH}}


tls.install()
