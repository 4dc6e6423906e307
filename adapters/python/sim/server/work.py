"""Watches the functions that only a leader may run, which sim.Node names in `work`.

Without a term, a node leads while a thread or a task is inside one of them. A call may begin and
end within one step, so the node then leads until its next request. With ticks, that request may
come only after a release has let a rival win. So there the step ends inside the function instead,
unless the flag shows the leader anyway.

With a term, a deposed leader may rightly still be inside, so only an entry is judged.

The code may have stored a function under any name by now. So we change its bytecode, and not its
name: the marks of instrument/coverage.py go to the node's `Work`, and the first one is the entry.
"""
import builtins
import functools
import inspect
import sys
from collections.abc import Callable, Iterable
from types import CodeType, FrameType
from typing import Any

from wire import Json, WireStep

from ..base.code_keys import CODES_MAX, name_of
from ..base.failures import panic_here, refuse
from ..base.patching import RUNS_WHOLE_CLIENTS
from ..base.places import line_of, outward
from ..instrument import coverage
from ..sched import scheduler, workers
from ..sched.ballots import has_leader
from ..sched.scheduler import Scheduler
from ..state.registry import make_opaque
from ..stores.calls import Calls

WORK = "__sim_work__"


@functools.lru_cache(maxsize=CODES_MAX)
def watched(code: CodeType, _file: str) -> CodeType:
    """Two code objects are equal even if their files differ, so the cache also gets the file."""
    return code.replace(co_names=tuple(WORK if one == coverage.MARKS else one
                                       for one in code.co_names))


def function_behind(given: Any) -> Any:
    """Looks through partial functions, decorators and bound methods."""
    function = inspect.unwrap(given.func if isinstance(given, functools.partial) else given)
    function = getattr(function, "__func__", function)
    if not inspect.isfunction(function) or not {coverage.MARKS, WORK}.intersection(
            function.__code__.co_names):
        what = name_of(given) if callable(given) else f"a {type(given).__name__}"
        refuse(f"sim.Node has {what} in work", "list functions or methods that your code defines "
               "with def and a body, and do not call them")
    return function


class Work:
    def __init__(self, functions: Iterable[Any], own_view: Callable[[], Json]) -> None:
        self.own_view = own_view
        self.codes: set[int] = set()
        self.has_entered = False
        self.has_new_entry = False  # An entry from inside the work counts too.
        self.may_have_led = True  # A test of the role may have passed before this step's entries.
        setattr(builtins, WORK, self)
        for function in map(function_behind, functions):
            code = function.__code__
            function.__code__ = watched(code, code.co_filename)
            self.codes |= {object.__hash__(code), object.__hash__(function.__code__)}
            Scheduler.cleanups.insert(0, functools.partial(setattr, function, "__code__", code))

    def count_in(self, frames: Iterable[FrameType]) -> int:
        return sum(object.__hash__(one.f_code) in self.codes for one in frames)

    def shown(self, view: Json) -> Json:
        if has_term(view):
            return view
        if self.has_entered or self.count_in(scheduler.all_frames()):
            return {**view, "role": "leader"}
        return {"role": "follower", **view}

    def report(self) -> Json:
        """Lets a simulation see a leader that does not do its work."""
        facts = {"enters_work": self.has_new_entry,
                 "works": self.count_in(scheduler.all_frames()) > 0}
        self.has_new_entry = False
        return {name: True for name, is_so in facts.items() if is_so}

    def begin_step(self) -> None:
        self.has_entered = False
        if not Calls.store:
            self.may_have_led = bool(workers.held()) or has_leader(self.own_view())

    def __setitem__(self, mark: int, _: None) -> None:
        coverage.RAN[mark] = None
        file, number = coverage.block_of(mark)
        if file.blocks[number]["entry"] == number and not (
                Scheduler.current is Scheduler.outside or Scheduler.is_dropping):
            self.enter(sys._getframe(1))

    def enter(self, frame: FrameType) -> None:
        self.has_new_entry = True
        if self.count_in(outward(frame)) > 1:
            return
        name = f"{frame.f_code.co_qualname}()"
        if not WireStep.is_replay and not has_leader(self.own_view()):
            text = f"it enters {name} at {line_of(frame)}"
            WireStep.places.append({"text": text, "why": True, "quiet": True})
        if RUNS_WHOLE_CLIENTS:
            self.has_entered = True
        elif has_leader(view := self.own_view()):
            pass
        elif Calls.store:
            scheduler.pick("work")
        elif not has_term(view):
            self.has_entered = True
        elif not self.may_have_led:
            panic_here(f"a node that does not lead enters {name}", frame, frame.f_lineno,
                       f"enters {name}")


make_opaque(Work)


def has_term(view: Json) -> bool:
    """Beside a store, a term does not excuse two leaders."""
    return not Calls.store and "term" in view
