"""Gives each node its own uuids, host name and process id."""
import builtins
import os
import platform
import socket
import sys
import uuid
from collections.abc import Callable
from typing import Any

from ...base.patching import Patch
from ...base.places import is_service, owner_of, package_of
from ...base.replacing import refuse_call
from ...sched.scheduler import Scheduler
from .import_draws import ImportDraws
from .sources import Draws, is_plain
from .tokens import Tokens, stable_hash

DETECT_FORKS = ("filelock", "opentelemetry", "prometheus_client", "sentry_sdk", "psutil")
shown_objects: dict[type, list[object]] = {}


def uuid_of(version: int) -> uuid.UUID:
    return Draws.source.new_uuid(version)


def new_uuid(*_: object, **__: object) -> uuid.UUID:
    return uuid_of(4)


class TimedUuid(uuid.UUID):
    """A real uuid6 or uuid7 grows with the time. A token does not, since it is used again."""

    __slots__ = ()

    def __lt__(self, _: object = None) -> Any:
        refuse_call(f"the time or the order of a uuid{self.version} is used",
                    "keep a timestamp or a counter beside the id")

    __le__ = __gt__ = __ge__ = __lt__
    time: Any = property(__lt__)


def uuid_stand_ins() -> list[Patch]:
    real_uuid8: Any = getattr(uuid, "uuid8", None)

    def uuid8(a: int | None = None, b: int | None = None, c: int | None = None) -> Any:
        return uuid_of(8) if a is b is c is None else real_uuid8(a, b, c)

    usual: list[Patch] = [(uuid, "uuid1", new_uuid), (uuid, "uuid4", new_uuid)]
    if sys.version_info < (3, 14):
        return usual
    return [*usual, (uuid, "uuid8", uuid8),
            (uuid, "uuid6", lambda node=None, clock_seq=None: TimedUuid(int=uuid_of(6).int)),
            (uuid, "uuid7", lambda: TimedUuid(int=uuid_of(7).int))]


def by_node(real: Callable[..., Any], own: Callable[..., Any]) -> Callable[..., Any]:
    return lambda *args: real(*args) if is_plain() else own(*args)


def machine_stand_ins() -> list[Patch]:
    real_uname, real_pid, real_platform = os.uname, os.getpid, platform.uname
    inherited = os.environb.get(b"HOSTNAME")
    variable: Any = type(os.environ).__getitem__

    def name(given: str = "") -> str:
        return given or Scheduler.host.name

    def uname() -> os.uname_result:
        system, _, *rest = real_uname()
        return os.uname_result((system, name(), *rest))

    def fresh_platform() -> Any:
        setattr(platform, "_uname_cache", None)
        return real_platform()

    def pid() -> int:
        # Loggers and pools read the pid too. That must not cause an import for each node. A
        # global lock of filelock must see the same pid at the import and later.
        caller = sys._getframe(1)
        if Draws.is_importing and (owner_of(caller.f_code.co_filename) == "runtime"
                                   or is_service(caller) and package_of(caller) != "filelock"):
            return real_pid()
        if owner_of(caller.f_code.co_filename) == "library":
            package = package_of(caller)  # It must not take the next node for a forked child.
            if package in ImportDraws.shared or package in DETECT_FORKS:
                return 1000
            return 1000 if is_plain() else 1000 + Tokens.node
        return real_pid() if is_plain() else 1000 + Tokens.node

    def environment(self: Any, key: str) -> Any:
        # A value that the adapter has set stays as it is.
        if key == "HOSTNAME" and self._data.get(b"HOSTNAME") == inherited:
            return variable(self, key) if is_plain() else name()
        return variable(self, key)

    return [(socket, "gethostname", by_node(socket.gethostname, name)),
            (socket, "getfqdn", by_node(lambda given="": given or socket.gethostname(), name)),
            (os, "uname", by_node(real_uname, uname)), (platform, "uname", fresh_platform),
            (os, "getpid", pid), (type(os.environ), "__getitem__", environment),
            (uuid, "getnode", by_node(lambda: 2 << 40, lambda: (2 << 40) + Tokens.node))]


def id_in_text(value: object) -> Any:
    """Replaces `id` where the user's code puts it into a text, as in f"worker-{id(self)}"."""
    if own := sys._getframe(1).f_globals.get("id"):  # The module has a function of this name.
        return own(value)
    is_plain()
    if not shown_objects:
        Scheduler.cleanups.append(shown_objects.clear)
    others = shown_objects.setdefault(type(value), [])
    if not any(one is value for one in others):
        others.append(value)
    number = next(at for at, one in enumerate(others) if one is value)
    return 2**46 + stable_hash(Tokens.node, type(value).__qualname__, number) % 2**40 * 16


def stand_ins() -> list[Patch]:
    vars(builtins).update(__sim_id__=id_in_text)
    return [*uuid_stand_ins(), *machine_stand_ins()]
