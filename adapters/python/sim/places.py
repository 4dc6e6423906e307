"""Finds the user's line in a stack, and ends a step with it: as refused, or as a panic."""
import functools
import os
import sys
import traceback
from collections.abc import Iterable
from types import FrameType
from typing import NoReturn

import greenlet

import wire

RUNTIME = (os.path.dirname(__file__) + os.sep, wire.__file__, "<")
STANDARD_LIBRARY = os.path.dirname(os.__file__) + os.sep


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
    if "site-packages" in file or "dist-packages" in file:
        return "library"
    return "runtime" if file.startswith(STANDARD_LIBRARY) else "user"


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
