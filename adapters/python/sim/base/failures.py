"""Ends a step with a refusal if we cannot simulate the code, or a panic if it has a bug."""
import dis
import sys
import traceback
from types import FrameType
from typing import NoReturn

import greenlet

import wire

from .places import (PACKAGE, is_in_adapter, line_of, lines_in, outward, owner_of, place_in,
                     user_modules)

SLIPS = (AttributeError, TypeError, NameError, LookupError, ImportError, ValueError,
         ZeroDivisionError)


class Stop(KeyboardInterrupt):
    """Unwinds a thread that must not go on. asyncio lets only this kind of exception through."""


class FailureGlobals:
    """Records the step's first refusal or panic, even if the code catches the exception."""

    answer: wire.Json | None = None
    is_of_client = False  # The refusal comes from a patched client of the store.
    stack: list[tuple[FrameType, int]] = []  # A panic's stack begins with the innermost call.
    event = ""  # A trace says this of that call's line.


Failure = FailureGlobals()


def is_in_client(frame: FrameType) -> bool:
    return str(frame.f_globals.get("__name__")).startswith(f"{PACKAGE}.stores.")


def refuse(what: str, advice: str, asks: wire.Json | None = None, search_only: bool = False,
           is_of_client: bool = False) -> NoReturn:
    """Ends the step as unsupported. `asks` has the lowest settings that would avoid the refusal.

    With `search_only`, the caller promises that a simulation runs the same code.
    """
    line = line_of(sys._getframe())
    text = f"{what}{line and ' at '}{line}; {advice}"
    if Failure.answer and (scheduler := greenlet.getcurrent().parent):
        scheduler.switch()  # A loop that catches every exception would retry for ever.
    if not Failure.answer:
        Failure.is_of_client = is_of_client or any(map(is_in_client, outward(sys._getframe())))
    answer = {"unsupported": text, "asks": asks, "search_only": search_only}
    Failure.answer = Failure.answer or {name: one for name, one in answer.items() if one}
    raise Stop(text)


def is_raised_on_purpose(error: BaseException) -> bool:
    """Says whether a `raise` in the adapter or in the user's code has made the error."""
    last = error.__traceback__
    while last and last.tb_next:
        last = last.tb_next
    return not last or owner_of((code := last.tb_frame.f_code).co_filename) == "user" and (
        dis.opname[code.co_code[last.tb_lasti]] == "RAISE_VARARGS")


def adapters_slip(error: BaseException) -> str:
    """Returns the adapter's line if the error is a mistake there, and not in the user's code."""
    if not isinstance(error, SLIPS) or len(user_modules()) < 2 or is_raised_on_purpose(error):
        return ""
    stack = [one for one in Failure.stack if owner_of(one[0].f_code.co_filename) != "runtime"]
    if not stack:  # The runtime itself has made the call that fails.
        return "a function of sim.Node" if "argument" in str(error) else ""
    own = [one for one in stack if is_in_adapter(one[0])]
    if own[:1] == stack[:1] or hasattr(error, "_is_of_view"):
        return lines_in(own or stack)[-1]
    return ""


def is_slip_of_adapter(error: BaseException) -> bool:
    """Says whether the error is a mistake in the adapter's file, even if that has all the code."""
    if not isinstance(error, SLIPS) or is_raised_on_purpose(error):
        return False
    frames = [one for one, _ in traceback.walk_tb(error.__traceback__)
              if owner_of(one.f_code.co_filename) != "runtime"]
    return is_in_adapter(frames[-1]) if frames else "argument" in str(error)


def panic_here(what: str, frame: FrameType, line: int, event: str = "the loop spins") -> NoReturn:
    """Ends the step for a bug that raises no exception."""
    if not Failure.answer:
        Failure.event = event
        Failure.stack = [(frame, line), *traceback.walk_stack(frame.f_back)]
        Failure.answer = {"panic": f"{what} at {place_in(Failure.stack)}"}
    elif scheduler := greenlet.getcurrent().parent:
        scheduler.switch()  # A loop that catches every exception would retry for ever.
    raise Stop(what)


def panic(error: BaseException, advice: str = "") -> None:
    if not Failure.answer:
        Failure.event, Failure.is_of_client = "the exception comes", False
        Failure.stack = list(traceback.walk_tb(error.__traceback__))[::-1]
        place = place_in(Failure.stack)
        place = place and f" at {place}"
        Failure.answer = {"panic": f"{type(error).__name__}: {error}{place}{advice}"}
        if line := adapters_slip(error):
            further = "" if line in place else place
            Failure.answer = {"unsupported": f"the adapter fails at {line}: "
                                             f"{type(error).__name__}: {error}{further}"}
        traceback.print_exception(error, file=sys.stdout)
