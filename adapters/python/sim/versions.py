"""Lists the versions of Python and of libraries that the runtime is tested with.

A new major version may retry, time out or schedule in a way that our stand-ins hide, so a verdict
on it could be wrong. It is refused unless the user accepts that with a setting.
"""
import re
import sys
from typing import NamedTuple

from wire import Json

from .base.failures import refuse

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


def uses(name: str, version: str, store_class: type = object) -> None:
    """Notes the version of a library, which has a row in TESTED, and the store that it calls."""
    in_use[name], store_classes[name] = version, store_class


def forget_unused(store: object) -> None:
    """A call of another store's client is refused anyway, so its version does not matter."""
    for name, kind in store_classes.items():
        if not isinstance(store, kind):
            del in_use[name]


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


def require_tested(settings: Json) -> None:
    """A start calls this, because the first hello comes without the user's settings."""
    if not settings[SETTING] and (texts := untested()):
        refuse("; ".join(texts), f"install a tested version, or go on with --set {SETTING}=true")
