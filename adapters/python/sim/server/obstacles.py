"""Finds the refusals that later runs would meet, so that the user can mend all at once.

We follow names from the adapter's start: to functions, modules and classes, and to each method of
these classes that some reached code names. That misses some calls, and finds some that never run.
"""
import dis
import functools
import os
import re
import sys
from collections.abc import Iterator
from types import CodeType, FunctionType, ModuleType
from typing import Any

from ..base.places import codes_in, is_users_class, owner_of
from ..base.replacing import offer_for
from ..base.unsupported import refused_by
from ..standin import isolation
from ..stores.calls import Calls

LINES_MAX = 8
IMPLICIT = {"__init__", "__post_init__", "__call__", "__enter__", "__exit__", "__aenter__",
            "__aexit__", "run"}
# These functions are refused only further in. The patterns match a module and a qualified name.
INDIRECT = {
    r"subprocess\.(run|call|check_\w+|get\w*output|Popen)|(os|posix)\.(system|popen|fork|exec\w+)|"
    r"asyncio\.subprocess\.create_\w+": isolation.PROCESS[0],
    r"posix\.kill(pg)?": isolation.REFUSED_IN_NODES["os.kill"][0],
    r"zmq\..*\.Context": "ZeroMQ is used"}
MAIN_BLOCKS: dict[str, CodeType] = {}  # sim.run_main has run these blocks. The keys are files.
Names = dict[str, Any]


class Reach:
    def __init__(self) -> None:
        self.codes: dict[CodeType, Names] = {}  # Each has its globals.
        self.classes: dict[type, None] = {}
        self.words = set(IMPLICIT)
        self.found: dict[tuple[str, int], tuple[str, str]] = {}

    def add(self, value: Any) -> None:
        kind = type(value)
        if kind in (staticmethod, classmethod, property):
            self.add(value.fget if kind is property else value.__func__)
        elif kind is FunctionType:
            self.add_code(value.__code__, value.__globals__)
            self.add(vars(value).get("__wrapped__"))
        elif kind is ModuleType:
            if code := MAIN_BLOCKS.get(vars(value).get("__file__", "")):
                self.add_code(code, vars(value))
        else:
            bases = (value if issubclass(kind, type) else kind).__mro__
            self.classes.update(dict.fromkeys(filter(is_users_class, bases)))

    def add_code(self, code: CodeType, names: Names) -> None:
        if owner_of(code.co_filename) == "user":
            self.codes.setdefault(code, names)

    def read(self, code: CodeType, names: Names) -> None:
        for inner in code, *codes_in(code):
            self.words.update(inner.co_names)
            for line, word, value in uses_in(inner, names):
                self.add(value)
                if what := obstacle_in(word, value):
                    self.found.setdefault((os.path.basename(code.co_filename), line),
                                          (what, offer_for(code, names)))

    def follow(self) -> None:
        done = 0
        while new := list(self.codes.items())[done:]:
            done += len(new)
            for one in new:
                self.read(*one)
            for kind in list(self.classes):
                for name in sorted(self.words.intersection(vars(kind))):
                    self.add(vars(kind)[name])


def uses_in(code: CodeType, names: Names) -> Iterator[tuple[int, str, Any]]:
    """Yields the line of each name, and its value if that is a global or part of a module."""
    value = module = None
    imported: Names = {}
    for one in dis.get_instructions(code):
        word, before, value = one.argval, value, None
        if one.opname in ("LOAD_GLOBAL", "LOAD_NAME"):
            value = names.get(word)
        elif one.opname == "IMPORT_NAME":
            value = module = sys.modules.get(word)
        elif one.opname == "STORE_FAST" and before is not None:
            imported[word] = before
        elif one.opname.startswith("LOAD_FAST"):
            value = imported.get(word)
        elif one.opname in ("LOAD_ATTR", "LOAD_METHOD", "IMPORT_FROM"):
            owner = module if one.opname == "IMPORT_FROM" else before
            value = vars(owner).get(word) if type(owner) is ModuleType else None
        if one.opcode in dis.hasname and one.positions and one.positions.lineno:
            yield one.positions.lineno, word, value


def obstacle_in(word: str, value: Any) -> str:
    if value is None:
        is_lacked = Calls.store and re.fullmatch(Calls.store.lacked_methods, word or " ")
        return f"{word} is called, which the fake lacks," if is_lacked else ""
    if type(value) not in (FunctionType, type(len)) and not issubclass(type(value), type):
        return ""
    name = f"{value.__module__}.{value.__qualname__}"
    return refused_by(value) or next(
        (what for pattern, what in INDIRECT.items() if re.fullmatch(pattern, name)), "")


@functools.lru_cache(maxsize=100)  # A search may meet one refusal in many states.
def with_others(refusal: str, start: Any) -> str:
    """Adds one line for each further function that has an obstacle."""
    reach, lines = Reach(), [refusal]
    reach.add(start)
    reach.follow()
    for (file, line), (what, offer) in sorted(reach.found.items()):
        if f" {file}:{line};" not in refusal and not (offer and offer in "".join(lines)):
            lines.append(f"also: {what} at {file}:{line}, if a run gets there{offer}")
    return "\n".join(lines[:LINES_MAX])
