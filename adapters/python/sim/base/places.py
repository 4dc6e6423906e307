"""Finds the user's line in a stack, and ends a step with it: as refused, or as a panic."""
import functools
import logging
import os
import sys
import traceback
from collections.abc import Iterable, Iterator
from types import FrameType
from typing import NoReturn

import greenlet

import wire

RUNTIME = (os.path.dirname(__file__) + os.sep, wire.__file__, "<")
STANDARD_LIBRARY = os.path.dirname(os.__file__) + os.sep
# The runtime adapts these packages. Loggers run only for traces, so nothing may depend on them.
SERVICES = {"logging", "loguru", "structlog", "redis", "fakeredis", "kubernetes", "urllib3"}


class Stop(KeyboardInterrupt):
    """Unwinds a thread that must not go on. asyncio lets only this kind of exception through."""


class Failure:
    """The first thing that went wrong in this step. The code under test cannot catch it."""

    answer: wire.Json | None = None
    stack: list[tuple[FrameType, int]] = []  # of a panic, the innermost call first


@functools.cache
def owner_of(file: str) -> str:
    """Returns "runtime" for this package and Python's own library, else "library" or "user"."""
    if file.startswith(RUNTIME):
        return "runtime"
    if {"site-packages", "dist-packages"}.intersection(file.split(os.sep)):
        return "library"
    return "runtime" if file.startswith(STANDARD_LIBRARY) else "user"


def outward(frame: FrameType | None) -> Iterator[FrameType]:
    while frame:
        yield frame
        frame = frame.f_back


def package_of(frame: FrameType) -> str:
    return str(frame.f_globals.get("__name__")).partition(".")[0]


def is_service(frame: FrameType) -> bool:
    return package_of(frame) in SERVICES and owner_of(frame.f_code.co_filename) != "user"


def is_in_service(frame: FrameType) -> bool:
    """`logging` also calls the user's handlers and `__str__`."""
    return is_service(frame) or any(one.f_globals is logging.__dict__ for one in outward(frame))


def line_of_function(function: object) -> str:
    code = getattr(getattr(function, "func", function), "__code__", None)
    if code is None or owner_of(code.co_filename) != "user":
        return ""
    return f"{os.path.basename(code.co_filename)}:{code.co_firstlineno}"


def place_in(stack: Iterable[tuple[FrameType, int]]) -> str:
    """Names the innermost line outside the runtime, and the user's line if that is a library's."""
    places: list[str] = []
    for frame, line in stack:
        file = frame.f_code.co_filename
        if frame.f_code is wire.serve.__code__:  # beyond it is only the adapter's call of main
            break
        if owner_of(file) == "user" or owner_of(file) == "library" and not places:
            places.append(f"{os.path.basename(file)}:{line}")
        if owner_of(file) == "user":
            break
    return ", called from ".join(places)


def place_of(frame: FrameType | None) -> str:
    return place_in(traceback.walk_stack(frame)) if frame else ""


def adapter_frame() -> FrameType | None:
    """Returns the frame of the adapter's top level."""
    frames = (frame for frame, _ in traceback.walk_stack(sys._getframe()))
    return next((one for one in frames if one.f_code.co_name == "<module>"
                 and one.f_globals.get("__name__") == "__main__"), None)


def here() -> str:
    """Returns " at file:line" for the running code, or "" if only the runtime is running."""
    place = place_of(sys._getframe())
    return place and f" at {place}"


def refuse(what: str, advice: str, asks: wire.Json | None = None) -> NoReturn:
    """`asks` has the least value of each setting that the advice names."""
    text = f"{what}{here()}; {advice}"
    if Failure.answer and (scheduler := greenlet.getcurrent().parent):
        scheduler.switch()  # a loop that catches everything would try again for ever
    Failure.answer = Failure.answer or {"unsupported": text, **({"asks": asks} if asks else {})}
    raise Stop(text)


def panic(error: BaseException, advice: str = "") -> None:
    if not Failure.answer:
        Failure.stack = list(traceback.walk_tb(error.__traceback__))[::-1]
        place = place_in(Failure.stack)
        place = place and f" at {place}"
        Failure.answer = {"panic": f"{type(error).__name__}: {error}{place}{advice}"}
        traceback.print_exception(error, file=sys.stdout)
