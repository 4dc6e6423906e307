"""Lets Scrutineer play etcd, for any client of HTTP and for blocking stubs of gRPC.

Only a simulation can run this store.
"""
from . import store
from .base import patching
from .clock.readings import WALL_EPOCH
from .network import tls


class Store(store.Store):
    """The view shows the oldest key that has a ttl, and whose name begins with `lease`."""

    has_sockets = True

    def __init__(self, lease: str = "") -> None:
        self.hosted = {"etcd": {"lease": lease, "epoch": WALL_EPOCH}}


def connect_stubs(_: object) -> None:
    from .network.rpc import store_channel  # It imports the library.
    store_channel.install()


tls.install()
patching.when_imported(f"{__package__}.network.rpc", connect_stubs)
