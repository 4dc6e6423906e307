"""Implements `sim.main`, which describes the program to Scrutineer and answers its requests."""
import dis
import gc
import os
import re
import sys
import warnings
from collections.abc import Callable, Sequence
from types import CodeType
from typing import Any, NoReturn

import wire
from wire import Json

from .. import choice, clock, versions
from ..base import patching, remarks
from ..base.failures import Failure, refuse
from ..base.places import adapter_frame
from ..clock.interface import Time
from ..instrument import coverage
from ..network.addresses import Addresses, AddressesOf, set_addresses
from ..network.calls import PACKET, Network
from ..sched.exits import Incarnation
from ..standin import isolation, shutdown
from ..standin.files import crashes
from ..store import Store
from ..stores.calls import Calls
from .imports import Import, Repeated
from .node import Host, Node
from .server import Adapter, Server

WRITES_OF_FILES = (r"""open\(.*["'](?:[wax][bt+]*|r[bt]?\+b?)["']""", r"\.write_(?:text|bytes)\(",
                   r"os\.(?:open|replace|fsync)\(", r"\.touch\(", r"(?:shelve|dbm)\.open\(")


def settings_of_files() -> Json:
    """A sweep tries power_loss if it exists, which would be wasted on `host.store` alone."""
    sources = [one.source for one in coverage.Coverage.files.values()]
    if any(re.search(write, one) for write in WRITES_OF_FILES for one in sources):
        remarks.rely_on(crashes.UNSHARED)
    elif any(".store" in one for one in sources):
        return {}
    return crashes.SETTINGS


def seconds_of(tick: str) -> float:
    match = re.fullmatch(r"([1-9]\d*)(ms|s)", tick) if isinstance(tick, str) else None
    if not match:
        sys.exit(f'sim.main: tick must be a text such as "1s" or "500ms", got {tick!r}')
    return int(match[1]) / (1000 if match[2] == "ms" else 1)


def fill_in(what: str) -> Any:
    """Marks what `scrutineer init python` could not guess. No check runs while one is left."""
    refuse("the adapter is a draft", f"replace this sim.fill_in with {what}")


def has_mark(code: CodeType) -> bool:
    """Looks for sim.fill_in in the bytecode, since a search may never reach the call."""
    names = [one.argval for one in dis.get_instructions(code)] if "fill_in" in code.co_names else []
    return ("sim", "fill_in") in zip(names, names[1:]) or any(
        has_mark(one) for one in code.co_consts if isinstance(one, CodeType))


def main(name: str, start: Callable[[Host], Node], *, store: Store | None = None,
         tick: str | None = None, settings: Json | None = None, usual: Json | None = None,
         sentence: str = "", assumes: Sequence[str] = (), hides: Sequence[str] = (),
         leave_out: Sequence[str] = (), round_up: bool = False,
         may_exit: bool | Sequence[str] = False, addresses: AddressesOf | None = None,
         short_connections: bool = False, one_import: bool = False) -> NoReturn:
    """Serves an election through `store`, or among peers if there is none.

    `tick`, such as "500ms", is the unit in which a search with a store lets time pass. `sentence`,
    `usual`, `assumes` and `hides` go into the answer to `hello` (docs/schemas/wire-hello.json).

    `start` makes a node, and runs again after each crash. `settings` has the default of each
    setting of your own, or its description as in wire.Program. `leave_out` names attributes and
    variables that the state omits. With `round_up`, a wait that ends between two ticks lasts until
    the next. `may_exit=True` allows exits with a status other than 0. A list of texts allows only
    the exits whose message or place contains one of them.

    `addresses` maps a node's number to its "host:port", or to a list of them. `short_connections`
    lets a search take each connection of TCP for one request and its reply. With `one_import`,
    all nodes share the ids that the import has drawn.
    """
    if Import.is_repeating:
        raise Repeated(start)
    if Failure.answer:  # An import has caught its refusal.
        sys.exit(f"sim: {Failure.answer['unsupported']}")
    if (frame := adapter_frame()) and has_mark(frame.f_code):
        sys.exit("sim.main: the adapter is a draft; replace each sim.fill_in")
    if store is not None and not isinstance(store, Store):
        sys.exit(f"sim.main: store must be an object of a class Store, got {store!r}")
    if tick and store is None:
        sys.exit("sim.main: a tick needs a store; among peers, a timer may fire at any time")
    if any(isinstance(names, str) for names in (assumes, hides, leave_out, may_exit)):
        sys.exit("sim.main: assumes, hides, leave_out and may_exit must be lists of texts")
    if addresses is not None and not callable(addresses):
        sys.exit('sim.main: addresses must be a function, such as '
                 'lambda number: f"localhost:{8001 + number}"')
    set_addresses(addresses)
    Addresses.has_store = bool(store and store.has_sockets)
    Network.has_store, Network.has_short_connections = store is not None, short_connections
    hides = [*hides, PACKET]
    own = {key: one if isinstance(one, dict) else {"default": one}
           for key, one in (settings or {}).items()}
    clock.configure(seconds_of(tick or "1s") if store else None, round_up)
    ours = {**Time.clock.settings, **(store.settings if store else {}), **choice.SETTINGS,
            **versions.SETTINGS}
    if store and "postgres" in store.hosted:
        # Scrutineer needs the number, since the store has the same memory as the nodes.
        numbers = [one["default"] for one in own.values() if type(one["default"]) in (int, float)]
        ticks = min(Time.clock.memory_ticks({"memory": 0}, max(numbers, default=0)), 30)
        ours["memory"] = {**ours["memory"], "default": ticks, "min": 1}
    for key in own.keys() & ours.keys():
        sys.exit(f"sim.main: the setting {key} exists already; give yours another name")
    ours.update((key, one) for key, one in settings_of_files().items() if key not in own)
    hello: Json = {"name": name, "sentence": sentence or name, "settings": {**own, **ours},
                   "assumes": list(assumes), "hides": list(hides), "usual": usual or {}}
    if store:
        # A late release of the lease needs a third grant to do harm.
        bounds = {"servers": 2, **({"max_term": 3} if store.is_fenced or store.shows_terms else {})}
        hello.update(service="store", tick=tick or "1s", usual={**bounds, **(usual or {})},
                     hides=[*hides, *store.hides, "form", "grant"], **store.hosted)
        if store.has_sockets:
            hello["sockets"] = True
    Calls.store, Incarnation.may_exit = store, may_exit
    versions.forget_unused(store)
    coverage.end_imports()
    adapter = Adapter(start, store, leave_out, list(own), one_import)
    if folder := os.environ.get("SCRUTINEER_DEBUG"):
        from .debugger import Debugger  # Importing pdb is slow, so we do it on demand.
        debugger = Debugger(hello, adapter, folder)
        isolate()
        debugger.run()
    serve(Server(hello, adapter))


def isolate() -> None:
    warnings.simplefilter("ignore")  # A dropped node leaves coroutines that never ran.
    sys.unraisablehook = lambda _: None
    gc.disable()
    gc.freeze()
    isolation.end_imports()


def serve(server: Server) -> NoReturn:
    getattr(sys.modules["__main__"], "__before_serving__", tuple)()  # See scripts/template.py.
    isolate()
    # wire.serve has the loop of requests, but no parameter for its server.
    patching.replace(wire, "WireServer", lambda *_, **__: server)
    unused: Any = None
    wire.serve(wire.Program(server.hello["name"], unused))
    sys.stderr.flush()
    shutdown.real_exit(0)  # A normal exit would unwind the waiting threads, and run their code.
