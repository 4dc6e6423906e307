"""Gives the runtime's functions names that do not depend on where they are written.

A state names each frame of a waiting thread, as in "sleep:23+19", and a checkpoint keeps hashes of
states. "sleep:23" is the pinned name, and 19 is the number of the instruction that waits. The 23
was a line number in the release that first stored the name. It now has no meaning: never update it.

You may move or rename a pinned function. If it can wait, keep its variables and the number of
instructions before each wait. A state may also hold a function as a value; compat/checksums.py
covers that case. A new function needs no pin, because its frames get its qualified name.
"""
import os
import sys
from collections.abc import Callable, Iterable
from types import CodeType
from typing import Any, TypeVar

Function = TypeVar("Function", bound=Callable[..., Any])
ROOT = os.path.dirname(os.path.dirname(__file__)) + os.sep
# The keys come from object.__hash__, since id() would call the audit hook.
pinned_names: dict[int, str] = {}


def codes_in(code: CodeType) -> Iterable[CodeType]:
    for one in code.co_consts:
        if isinstance(one, CodeType):
            yield one
            yield from codes_in(one)


def pinned(name: str, *inner_names: str) -> Callable[[Function], Function]:
    """Pins a function, and the functions inside it in source order. It adds no wrapper."""
    def pin(function: Function) -> Function:
        pinned_names[object.__hash__(function.__code__)] = name
        inner = iter(codes_in(function.__code__))
        for inner_name in inner_names:
            wanted = inner_name.partition(":")[0]
            if wanted == "<listcomp>" and sys.version_info >= (3, 12):  # Python inlines it.
                continue
            code = next((one for one in inner if one.co_name == wanted), None)
            if code is None:
                raise LookupError(f"{function.__qualname__} has no function for {inner_name}")
            pinned_names[object.__hash__(code)] = inner_name
        return function
    return pin


def frame_name(code: CodeType) -> str:
    if code.co_filename.startswith(ROOT):
        return pinned_names.get(object.__hash__(code), code.co_qualname)
    return f"{code.co_name}:{code.co_firstlineno}"
