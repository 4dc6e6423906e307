"""Lists all that Python leaves open, and says what a search does about each kind of choice.

An explored choice becomes a set of inputs, and the search takes each. A preemption has a usual
candidate, and the search takes the others up to `max_preemptions` times in a run. A fixed choice
always takes the same candidate, and the answer names each place where there were several. The
report's assumptions come from this table.

CPython fixes more orders than its manual promises. A Condition wakes its longest waiter. An event
loop runs its callbacks in order, and serves the waiters of its locks and queues in order. We keep
these orders, since any other could cause a false alarm. Preemptions vary which thread waits first.
"""
import enum
import sys
from collections.abc import Iterable, Sequence
from typing import TypeVar

import wire
from wire import Json, WireStep

from .base.places import line_of

Candidate = TypeVar("Candidate")
EXPLORED, PREEMPTION, FIXED = "explored", "preemption", "fixed"
SETTINGS: Json = {"preempt_depth": {
    "default": 1, "min": 0, "max": 8, "optional": True,
    "sentence": "the messages, replies and timers that may come while a thread is preempted; all "
                "but the last of them may be preempted too; with 0, no thread is"}}


class Kind(enum.Enum):
    """Each kind has a text for reports, a treatment, and an assumption."""

    TIMER = "the next due timer", EXPLORED
    HELD_THREAD = "the turn of a worker or of a preempted thread", EXPLORED
    PICK = "a lease's jitter, or a pick", EXPLORED

    NEXT_THREAD = "the next thread", PREEMPTION, "ready threads run in the order of their waking"
    LATE_THREAD = "a late new or woken thread", PREEMPTION
    OPERATION = "a switch at an operation", PREEMPTION, "a thread runs until it waits"
    WAITER = ("the waiter of a lock, a queue or a semaphore", PREEMPTION,
              "the longest waiter is served first")
    BUSY_LOOP = ("an event at a busy event loop", PREEMPTION,
                 "an event loop takes an event only when it is idle")
    START_ORDER = "the order within a start", PREEMPTION
    FAILING_CALL = "the call that fails", PREEMPTION
    END_OF_RANGE = ("an end of a random range", PREEMPTION,
                    "a random number is near the middle of its range")

    RANDOM_NUMBER = ("a random number", FIXED, "only the middle and the ends of a random range "
                     "matter, except for a lease's jitter")
    RANDOM_ID = ("a random id", FIXED, "the value of a token (uuid, urandom) decides nothing, and "
                 "it may come again once no state or message shows it")
    SHARED_ID = ("one id for all nodes", FIXED,
                 "a library that cannot be imported twice draws no id of the node at its import")
    BACKOFF = ("a backoff between two ticks", FIXED, "the waits between a client's retries of one "
               "command are added up, and rounded down to ticks")
    STORED_TEXT = ("the age of a time in a stored text", FIXED,
                   "a start finds each time inside a stored text 100 days old")
    SET_ORDER = "the order of a set", FIXED, "the order of a set decides nothing"
    TIMER_TIE = ("the order of equal timers", FIXED,
                 "an event loop's timers of one tick fire in the order in which they were set")
    PLAIN_WRITE = ("a write without a lock", FIXED, "no thread is preempted between plain accesses")
    LIBRARY = "a race inside a library", FIXED, "no thread is preempted inside an installed library"
    HALF_DONE = ("a race inside a change of the view", FIXED,
                 "no event comes while a thread is in the middle of changing the view")
    START = ("a race in the start", FIXED, "a start has at most one preemption, which spares the "
             "adapter's function and ends with the start (but see preempt_start)")
    LONG_DELAY = ("the length of a delay", FIXED, "only one message, reply or timer comes while a "
                  "worker thread is held up, and preempt_depth bounds those that pass a "
                  "preempted thread")

    def __init__(self, text: str, treatment: str, assumes: str = "") -> None:
        self.text, self.treatment, self.assumes = text, treatment, assumes


FIXED_KINDS = [kind for kind in Kind if kind.treatment == FIXED]


class StepGlobals:
    host: wire.Host
    untried: Sequence[Kind] = ()  # These kinds take their usual way, and are not reported.
    is_start = False
    may_preempt = False  # The request asks for a preemption.
    fixed: list[tuple[str, object]] = []  # Each fixed choice has a text, and a key for `withdraw`.


Step = StepGlobals()


def explore(kind: Kind, candidates: Iterable[Candidate]) -> Iterable[Candidate]:
    """Returns the candidates that become inputs."""
    assert kind.treatment == EXPLORED
    return candidates


def begin_incarnation(host: wire.Host) -> None:
    Step.host, Step.untried = host, ()


def stop_noting_fixed() -> None:
    """Saves the work of noting fixed choices until the next start."""
    Step.untried = FIXED_KINDS


def is_tried(kind: Kind) -> bool:
    return kind not in Step.untried


def choose(kind: Kind, count: int, place: str = "") -> int:
    """Returns the number of a candidate. The usual one is 0."""
    if count < 2 or not is_tried(kind):
        return 0
    if kind.treatment == FIXED:
        note_fixed(kind, place)
    elif not Step.is_start:
        return Step.host.choose(count)
    elif kind is not Kind.END_OF_RANGE:  # Its caller has noted a fixed RANDOM_NUMBER already.
        note_fixed(Kind.START, place)
        if kind in (Kind.NEXT_THREAD, Kind.WAITER, Kind.START_ORDER):
            return Step.host.choose(count)
    return 0


def explain(text: str) -> None:
    """Tells the reader of a trace which unusual candidate this step has taken."""
    WireStep.places.append({"text": text, "why": True})


def note_fixed(kind: Kind, place: str = "") -> None:
    """Notes that a fixed choice has several candidates, by default at the running line."""
    assert kind.treatment == FIXED
    if not WireStep.is_replay and kind not in Step.untried:
        place = place or line_of(sys._getframe(1))
        Step.fixed.append((f"{kind.text} at {place}" if place else kind.text, None))


def may_withdraw(key: object) -> None:
    """Lets `withdraw(key)` remove the latest fixed choice, in case it is explored after all."""
    if Step.fixed:
        Step.fixed[-1] = Step.fixed[-1][0], key


def withdraw(key: object) -> None:
    Step.fixed = [one for one in Step.fixed if one[1] is not key]


def report() -> list[str]:
    return list(dict.fromkeys(text for text, _ in Step.fixed))


def assumptions() -> list[str]:
    usual = [kind.assumes for kind in Kind if kind.treatment == PREEMPTION and kind.assumes]
    return [f"but for preemptions, {', '.join(usual[:-1])}, and {usual[-1]}",
            *(kind.assumes for kind in FIXED_KINDS)]
