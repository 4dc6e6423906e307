"""Lists the versions of Python and of libraries that the runtime is tested with.

A new major version may retry, time out or schedule in a way that our stand-ins hide, so a verdict
on it could be wrong. It is refused unless the user accepts that with a setting. A simulation that
runs whole clients patches none, so it takes any version of them.
"""
import importlib.util
import re
import sys
from collections.abc import Callable
from typing import NamedTuple

from wire import Json

from .base.failures import Failure, refuse
from .base.patching import RUNS_WHOLE_CLIENTS

SETTING = "untested_versions"
SETTINGS: Json = {SETTING: {
    "default": False, "optional": True,
    "sentence": "goes on, under a remark, with a Python or a library that is newer than the newest "
                "tested one"}}


class Range(NamedTuple):
    """Only as many parts of a version count as `newest` has, so "8" includes 8.4.1."""

    oldest: str
    newest: str


TESTED = {
    "Python": Range("3.11", "3.15"),
    "redis-py": Range("4.3", "8"),
    "psycopg": Range("3.1", "3"),
    "kubernetes": Range("22.6", "37"),
}
in_use = {"Python": "{}.{}.{}".format(*sys.version_info)}
store_classes: dict[str, type] = {}
failed_patches: dict[type, str] = {}  # Each class of stores has the reason.


def patch_client(package: str, store_class: type, patch: Callable[[], None]) -> None:
    """Runs `patch`, which imports what it needs, if this process searches and has the package.

    If the patch does not fit the installed version, only searches are refused.
    """
    if RUNS_WHOLE_CLIENTS or not (package in sys.modules or importlib.util.find_spec(package)):
        return
    try:
        patch()
    except (SystemExit, ImportError, AttributeError) as error:
        Failure.answer = None
        failed_patches[store_class] = f"{package} cannot be patched for a search ({error})"


def uses(name: str, version: str, store_class: type = object) -> None:
    """Notes the version of a library, which has a row in TESTED, and the store that it calls."""
    in_use[name], store_classes[name] = version, store_class


def forget_unused(store: object) -> None:
    """A call of another store's client is refused anyway, so its version does not matter."""
    for name, kind in store_classes.items():
        if not isinstance(store, kind):
            del in_use[name]
    for kind in [one for one in failed_patches if not isinstance(store, one)]:
        del failed_patches[kind]


def parts_of(version: str) -> list[int]:
    return [int(part) for part in re.findall(r"\d+", version)]


def untested() -> list[str]:
    texts = []
    for name, version in in_use.items():
        oldest, newest = TESTED[name]
        if parts_of(version)[:len(parts_of(newest))] > parts_of(newest):
            texts.append(f"{name} {version} is newer than the tested versions, "
                         f"{oldest} to {newest}")
    return texts


def warnings(settings: Json) -> list[str]:
    """Returns `warns` for the answer to hello."""
    return [f"{text}, so the verdict may be wrong" for text in untested() if settings[SETTING]]


def require_tested(settings: Json, may_run_whole_clients: bool) -> None:
    """A start calls this, because the first hello comes without the user's settings."""
    if not settings[SETTING] and (texts := untested()):
        refuse("; ".join(texts), f"install a tested version, or go on with --set {SETTING}=true",
               search_only=may_run_whole_clients and not texts[0].startswith("Python"))
    for text in failed_patches.values():
        refuse(text, "install a tested version", search_only=may_run_whole_clients)
