"""Lets time pass in a `while` that never waits, and only polls a clock, a queue or a flag.

Any thread may be delayed, so a short sleep at the head of such a loop is a real run. But it is only
one of many, so a search refuses the loop. A loop that nothing can end is a panic.
"""
import ast
import asyncio
import builtins
import dataclasses
import functools
import sys
from types import FrameType

from ..base.failures import panic_here, refuse
from ..base.places import outward
from ..clock.interface import Time
from ..instrument import loops
from ..instrument.coverage import RAN, ROUNDS, Coverage
from ..sched.scheduler import Scheduler, Strand, races, wake
from . import threads

FIRST_ROUNDS = 500  # After so many rounds without a wait, a loop counts as busy.
LATER_ROUNDS = 8  # From then on, it sleeps after so many.
SEARCH_ROUNDS = 3000  # A search waits longer, since a mistake would cost it the proof.
PAUSE_S = 0.01
# Each pause costs a request. So after this many events, a loop that reads no clock takes several
# pauses as one, which the node's next event ends.
SHORT_PAUSES_MAX, PAUSES_AS_ONE = 20, 10


@dataclasses.dataclass
class Pause:
    mark: int
    frame: FrameType
    line: int  # The `while` stands on this line.
    is_timeless: bool  # The loop has not read the clock in its last rounds.
    is_in_event_loop: bool


@functools.cache
def tree_of(path: str) -> ast.Module:
    return ast.parse(Coverage.files[path].source)


@functools.cache
def loop_at(path: str, line: int) -> tuple[ast.While, bool]:
    """Returns the loop whose body begins at this line, and whether it is passive."""
    loop = next(one for one in ast.walk(tree_of(path))
                if isinstance(one, ast.While) and line in (one.body[0].lineno, one.lineno))
    return loop, loops.is_passive(loop)


def report_if_endless(loop: ast.While, frame: FrameType) -> None:
    """Ends the node if a passive loop shuts out all code that could end it."""
    if (reads := loops.plain_reads(loop, frame)) is None:
        return
    if asyncio._get_running_loop() and not races():
        panic_here("a loop spins for ever while it blocks its event loop", frame, loop.lineno)
    guards = {name for one in outward(frame) if one.f_code.co_filename in Coverage.files
              for name in loops.guards_at(tree_of(one.f_code.co_filename), one.f_lineno)}
    # The counts tell whether each of these guards is a lock.
    if 0 < len(guards) <= Scheduler.current.withs and loops.needs_guard(
            reads, guards, list(map(tree_of, Coverage.files))):
        panic_here("a loop spins for ever while it holds a lock", frame, loop.lineno)


class RoundCounter:
    def __init__(self) -> None:
        self.counts: dict[int, int] = {}  # Each time slice counts anew. The keys are marks.
        self.numbers: dict[int, list[object]] = {}
        self.busy: set[int] = set()
        self.pauses: dict[Strand, Pause] = {}
        self.events: dict[int, int] = {}  # This many events have met each loop in a pause.
        self.readings = 0  # The clock had been read this often at the loop's second round.

    def __setitem__(self, mark: int, _: None) -> None:
        RAN[mark] = None
        if Scheduler.current is not Scheduler.outside:
            count = self.counts[mark] = self.counts.get(mark, 0) + 1
            if count == 2:
                self.readings = Time.readings
            elif count >= LATER_ROUNDS:
                self.look_at(mark, count, sys._getframe(1))

    def pauses_at_once(self, mark: int) -> int:
        return PAUSES_AS_ONE if self.events.get(mark, 0) > SHORT_PAUSES_MAX else 1

    def end_long_pauses(self) -> bool:
        """Is called after an event. Returns whether it has woken a thread."""
        for strand, pause in self.pauses.items():
            if self.pauses_at_once(pause.mark) > 1:
                wake(strand)
            self.events[pause.mark] = self.events.get(pause.mark, 0) + pause.is_timeless
        return bool(self.pauses and Scheduler.ready)

    def look_at(self, mark: int, count: int, frame: FrameType) -> None:
        is_simulated = Time.clock.has_shared_epoch
        least = (SEARCH_ROUNDS if not is_simulated else
                 LATER_ROUNDS * self.pauses_at_once(mark) if mark in self.busy else FIRST_ROUNDS)
        if count < least or count % least > 1:
            return
        loop, is_passive = loop_at(frame.f_code.co_filename, frame.f_lineno)
        # A loop that counts or empties something is at work, and pauses would make it far too slow.
        before = self.numbers.get(mark)
        self.numbers[mark] = [one for one in frame.f_locals.values() if type(one) is int]
        if Time.readings == self.readings:
            self.numbers[mark] += loops.progress_of(loop, frame)
        is_in_event_loop = asyncio._get_running_loop() is not None
        is_at_work = not is_passive and (before != self.numbers[mark] or is_in_event_loop)
        if not count % least or is_at_work:
            return
        if is_passive and mark not in self.busy:
            report_if_endless(loop, frame)
        if not is_simulated:
            refuse("a loop polls the clock or other threads, and never waits",
                   "only a simulation lets time pass there", search_only=True)
        if not self.busy:
            Scheduler.cleanups += [self.busy.clear, self.events.clear]
        self.busy.add(mark)
        strand, is_timeless = Scheduler.current, Time.readings == self.readings
        if not is_timeless:
            self.events.pop(mark, None)
        self.pauses[strand] = Pause(mark, frame, loop.lineno, is_timeless, is_in_event_loop)
        try:
            threads.sleep(PAUSE_S * self.pauses_at_once(mark))
        finally:
            del self.pauses[strand]


Rounds = RoundCounter()
setattr(builtins, ROUNDS, Rounds)
