"""Runs ordinary Python as a node program: its threads, tasks and clocks, and its calls to a store.

Import this package before the code under test, because the import replaces `time`, `threading` and
more. docs/adapters.md is the manual, and docs/internals.md lists the layers. Read
server/server.py first, then server/node_party.py and sched/scheduler.py.
"""
import gc
import os
import sys

# All processes of the program must iterate over a set of strings in the same order.
if "PYTHONHASHSEED" not in os.environ:
    os.execve(sys.executable, sys.orig_argv, {**os.environ, "PYTHONHASHSEED": "0"})

# Imports create many objects and little garbage, so frequent collections only cost time.
gc.set_threshold(200_000)

from .state.frames import obstacle

if reason := obstacle():
    sys.exit(f"sim: the frames of {sys.executable} cannot be read, since {reason}; set PYTHON to a "
             "usual build of CPython")

from . import network
from .base.replacing import replace
from .glue.bodies import from_body, to_body
from .glue.identities import node_name
from .glue.processes import auntil_signal, run_main, this_host, until_signal
from .glue.remote import acall_peer, aserve_peers, call_peer, serve_peers
from .glue.unused import Unused
from .glue.watching import Flag, instances_of, is_running, variables_of
from .sched.scheduler import pick, wait_for
from .server.node import Host, Node
from .server.program import fill_in, main
from .standin import patches
from .standin.chance.hashes import fixed_hash_seed
from .standin.files.locks import private_files
from .standin.processes import processes_as_threads
from .store import CallFailed, Store
from .stores.calls import acall, call

__all__ = ["CallFailed", "Host", "Node", "Store", "acall", "call", "fill_in", "main", "pick",
           "private_files", "processes_as_threads", "replace", "wait_for"]
__all__ += ["Flag", "acall_peer", "aserve_peers", "auntil_signal", "call_peer", "from_body",
            "instances_of", "is_running", "run_main", "serve_peers", "this_host", "to_body",
            "node_name", "until_signal", "variables_of", "Unused", "fixed_hash_seed"]

patches.install()
network.install()
