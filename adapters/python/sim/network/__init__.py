"""Carries the traffic of sockets between nodes, as messages and calls of the wire.

Libraries run as they are on the stand-in of `socket`. Behind a socket is an endpoint, which turns
its bytes into messages: see datagrams.py, exchanges.py and streams.py. Read calls.py first.
store_sockets.py hands the bytes for a store to Scrutineer as they are.
"""
from typing import Any

from ..base import patching
from ..base.places import owner_of
from . import clients, loops, selecting, servers, sockets, tls


def patch_grpc(_: Any) -> None:
    from . import rpc  # It imports the library.
    rpc.install()


PATCHES = clients.PATCHES | servers.PATCHES | {"grpc": patch_grpc}


def patch_library(module: Any) -> None:
    if owner_of(getattr(module, "__file__", "")) != "user":  # A substitute may have this name.
        PATCHES[module.__name__](module)


def install() -> None:
    sockets.install()
    selecting.install()
    loops.install()
    if patching.RUNS_WHOLE_CLIENTS:
        tls.install()
    for name in PATCHES:
        patching.when_imported(name, patch_library)
