"""Decides which exits and uncaught exceptions are bugs.

The answer depends on the incarnation, which is a node's process from one start until it crashes or
exits. For example, sys.exit(1) is expected after a signal or a failed write.
"""
import errno
import os
from collections.abc import Callable, Sequence
from typing import TypeVar

import wire

from ..base.failures import panic
from ..base.places import place_of_error

Error = TypeVar("Error", bound=BaseException)
ADVICE = "if this exit is meant, give sim.main may_exit=True"


class IncarnationGlobals:
    may_exit: bool | Sequence[str] = False  # The adapter passes this to sim.main.
    may_return = False  # The end of `run` may end the process even without a signal or a failure.
    is_first_step = True
    is_constructing = False  # The adapter's `start` has not returned yet.
    start_has_failure = False  # A call to the store has failed during `start`.
    has_signal = False
    has_failure = False
    is_stopped = False  # An operator has called `stop`.
    operations: list[str] = []  # These operations have not returned.
    # A non-daemon thread has ended, and nobody joined it. It may have started work that continues.
    has_loose_thread = False
    is_ending = False
    at_exit: list[Callable[[], object]] = []
    exit = ""  # This describes the exit, and is empty while the process runs.

    def begin(self) -> None:
        self.has_signal = self.has_failure = self.has_loose_thread = self.is_ending = False
        self.may_return, self.is_first_step, self.at_exit, self.exit = False, True, [], ""
        self.is_constructing = self.start_has_failure = self.is_stopped = False
        self.operations = []

    def note_call(self, has_failed: bool) -> None:
        if has_failed and self.is_constructing:
            self.start_has_failure = True

    def state(self) -> wire.Json:
        return {"has_signal": self.has_signal, "has_failure": self.has_failure,
                "has_loose_thread": self.has_loose_thread, "is_ending": self.is_ending,
                "at_exit": self.at_exit, "start_has_failure": self.start_has_failure,
                "is_stopped": self.is_stopped, "operations": self.operations}


Incarnation = IncarnationGlobals()


class WriteGlobals:
    count = 0  # The step has begun this many writes.
    failing = 0  # Scrutineer fails the write of this number. The first write is 1.


Writes = WriteGlobals()


def begin_write() -> None:
    Writes.count += 1
    if Writes.count == Writes.failing:
        Incarnation.has_failure = True
        raise injected(OSError(errno.ENOSPC, os.strerror(errno.ENOSPC)))


def injected(error: Error) -> Error:
    setattr(error, "_is_injected", True)
    return error


def is_injected(error: BaseException | None, depth: int = 0) -> bool:
    """Says whether Scrutineer has injected this error or one of its causes."""
    if error is None or depth > 10:
        return False
    # Much of an election runs in the handler of a failed call, and a slip there is still a bug.
    is_slip = not Incarnation.has_failure and type(error).__module__ == "builtins" and (
        not isinstance(error, (OSError, SystemExit)))
    causes = [error.__cause__, None if is_slip else error.__context__,
              *getattr(error, "exceptions", ())]
    return hasattr(error, "_is_injected") or any(is_injected(one, depth + 1) for one in causes)


def is_intended(status: object, text: str) -> bool:
    if (status in (0, None) or Incarnation.has_signal or Incarnation.has_failure
            or Incarnation.start_has_failure or Incarnation.is_stopped):
        return True
    return may_exit(text)


def may_exit(text: str) -> bool:
    if isinstance(Incarnation.may_exit, bool):
        return Incarnation.may_exit
    return any(part in text for part in Incarnation.may_exit)


def text_of(error: BaseException) -> str:
    place = place_of_error(error)
    place = place and f" ({place})"
    if isinstance(error, SystemExit):
        return f"sys.exit({'' if error.code is None else repr(error.code)}){place}"
    return f"uncaught {type(error).__name__}{place}"


def describe_expected(error: BaseException) -> str:
    """Describes an uncaught exception if it is expected. Returns "" if it is a bug."""
    text = text_of(error)
    if isinstance(error, SystemExit):
        return text if is_intended(error.code, f"{text} {error.code}") or is_injected(error) else ""
    if is_injected(error) and not Incarnation.has_failure:
        note = {"text": f"a failure of the network ends in an {text}", "why": True}
        if note not in wire.WireStep.places:
            wire.WireStep.places.append(note)
    if is_injected(error) or isinstance(error, KeyboardInterrupt) and Incarnation.has_signal:
        return text
    return ""


def describe_or_panic(error: BaseException) -> str:
    """Describes an uncaught exception if it is expected. Otherwise the step becomes a panic."""
    description = describe_expected(error)
    if not description:
        panic(error, f"; {ADVICE}" if isinstance(error, SystemExit) else "")
    return description
