"""Tells the user's code from libraries and the runtime, and finds the user's line in a stack."""
import functools
import logging
import os
import sys
import traceback
from collections.abc import Iterable, Iterator
from types import CodeType, FrameType, ModuleType
from typing import Any, Literal

import wire

Owner = Literal["runtime", "library", "user"]
PACKAGE = __name__.partition(".")[0]  # It is not "sim" if the user has a module of that name.
RUNTIME = (os.path.dirname(os.path.dirname(__file__)) + os.sep, wire.__file__, "<")
STANDARD_LIBRARY = os.path.dirname(os.__file__) + os.sep
# The runtime adapts these packages. Loggers run only for traces, so nothing may depend on them.
SERVICES = {"logging", "loguru", "structlog", "redis", "kubernetes", "urllib3",
            "requests", "httpx", "aiohttp", "werkzeug", "uvicorn", "filelock", "psycopg",
            "psycopg_pool"}


@functools.cache
def owner_of(file: str) -> Owner:
    """Returns "runtime" for this package and Python's own library, else "library" or "user"."""
    if file.startswith(RUNTIME):
        return "runtime"
    if {"site-packages", "dist-packages"}.intersection(file.split(os.sep)):
        return "library"
    return "runtime" if file.startswith(STANDARD_LIBRARY) else "user"


def is_users_class(kind: type) -> bool:
    module = sys.modules.get(kind.__module__) if type(kind.__module__) is str else None
    return owner_of(getattr(module, "__dict__", {}).get("__file__") or "<") == "user"


def codes_in(code: CodeType) -> Iterator[CodeType]:
    for one in code.co_consts:
        if isinstance(one, CodeType):
            yield one
            yield from codes_in(one)


def outward(frame: FrameType | None) -> Iterator[FrameType]:
    while frame:
        yield frame
        frame = frame.f_back


def stack_of_coroutine(waiter: Any) -> list[FrameType]:
    """Returns the frames of a suspended coroutine, the innermost first."""
    stack: list[FrameType] = []
    while frame := getattr(waiter, "cr_frame", None):
        stack.insert(0, frame)
        waiter = waiter.cr_await
    return stack


def package_of(frame: FrameType) -> str:
    return str(frame.f_globals.get("__name__")).partition(".")[0]


def is_service(frame: FrameType) -> bool:
    return package_of(frame) in SERVICES and owner_of(frame.f_code.co_filename) != "user"


def is_in_service(frame: FrameType) -> bool:
    """Also counts the user's handlers and `__str__` methods while `logging` calls them."""
    return is_service(frame) or any(one.f_globals is logging.__dict__ for one in outward(frame))


def line_of_function(function: object) -> str:
    code = getattr(getattr(function, "func", function), "__code__", None)
    if code is None or owner_of(code.co_filename) != "user":
        return ""
    return f"{os.path.basename(code.co_filename)}:{code.co_firstlineno}"


def lines_in(stack: Iterable[tuple[FrameType, int]]) -> list[str]:
    """Returns the innermost line outside the runtime, then the user's line if that differs."""
    places: list[str] = []
    for frame, line in stack:
        file = frame.f_code.co_filename
        # Only the adapter's call of sim.main lies further out.
        if frame.f_code is wire.serve.__code__:
            break
        if owner_of(file) == "user" or owner_of(file) == "library" and not places:
            places.append(f"{os.path.basename(file)}:{line}")
        if owner_of(file) == "user":
            break
    return places


def place_in(stack: Iterable[tuple[FrameType, int]]) -> str:
    """Returns a text such as "lock.py:80, called from election.py:12"."""
    return ", called from ".join(lines_in(stack))


def place_of_error(error: BaseException) -> str:
    return place_in(reversed(list(traceback.walk_tb(error.__traceback__))))


def line_of(frame: FrameType | None) -> str:
    """Returns the user's innermost line, or else a library's, or else ""."""
    lines = lines_in(traceback.walk_stack(frame)) if frame else []
    return lines[-1] if lines else ""


def place_of(frame: FrameType | None) -> str:
    return place_in(traceback.walk_stack(frame)) if frame else ""


def adapter_frame() -> FrameType | None:
    """Returns the frame of the adapter's top level."""
    frames = (frame for frame, _ in traceback.walk_stack(sys._getframe()))
    return next((one for one in frames if one.f_code.co_name == "<module>"
                 and one.f_globals.get("__name__") == "__main__"), None)


def is_in_adapter(frame: FrameType) -> bool:
    return frame.f_code.co_filename == getattr(sys.modules["__main__"], "__file__", None)


def importer() -> FrameType | None:
    """Returns the top level of the module that is being imported. The adapter counts too."""
    for frame in outward(sys._getframe(1)):
        code = frame.f_code
        if code is wire.serve.__code__:
            break
        if code.co_name == "<module>" and not code.co_filename.startswith("<"):
            return frame
    return None


def here() -> str:
    """Returns " at file:line" for the running code, or "" if only the runtime is running."""
    place = place_of(sys._getframe())
    return place and f" at {place}"


def user_modules() -> list[ModuleType]:
    # multiprocessing keeps the first import of the adapter under a second name.
    files = [(module, vars(module).get("__file__")) for name, module in list(sys.modules.items())
             if issubclass(type(module), ModuleType) and name != "__mp_main__"]
    return [module for module, file in files if file and owner_of(file) == "user"]
