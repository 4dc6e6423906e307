"""Lets a view see what the code keeps in no field: its objects, results and running functions."""
import functools
import inspect
from collections.abc import Callable
from types import FrameType
from typing import Any, TypeVar

from ..base.failures import refuse
from ..base.replacing import replace
from ..sched.scheduler import Scheduler, all_frames

Made = TypeVar("Made")
# This gets the arguments and the result of a call. The result is None if there is none yet.
Hook = Callable[[tuple[Any, ...], Any], object]


def watch(owner: Any, name: str, hook: Hook, is_early: bool) -> None:
    """Calls the hook before or after each call of a function, for as long as the node lives."""
    if Scheduler.current is Scheduler.outside:
        refuse(f"{name} is watched outside a node", "do that in the adapter's start")
    if not callable(getattr(owner, name, None)):
        refuse(f"{getattr(owner, '__name__', type(owner).__name__)} has no function {name}",
               "name a function of that class or module")
    stored = inspect.getattr_static(owner, name)
    is_bound = isinstance(owner, type) and isinstance(stored, classmethod)
    real = stored.__func__ if is_bound else getattr(owner, name)

    def called(*args: Any, **words: Any) -> Any:
        result = None
        if is_early:
            hook(args, None)
        try:
            return (result := real(*args, **words))
        finally:
            if not is_early:
                hook(args, result)

    async def awaited(*args: Any, **words: Any) -> Any:
        result = None
        if is_early:
            hook(args, None)
        try:
            return (result := await real(*args, **words))
        finally:
            if not is_early:
                hook(args, result)

    wrapper = functools.wraps(real)(awaited if inspect.iscoroutinefunction(real) else called)
    if inspect.isclass(owner) or inspect.ismodule(owner):  # A start resets only the user's own.
        Scheduler.cleanups.insert(0, lambda: setattr(owner, name, stored))
    replace(owner, name, wrapper)


def instances_of(kind: type[Made], early: bool = False) -> list[Made]:
    """Returns a list that gets each new object when its `__init__` ends, or if `early`, begins."""
    made: list[Made] = []
    watch(kind, "__init__", lambda args, _: made.append(args[0]), early)
    return made


class Flag:
    """Is a truth value. Its methods ignore further arguments, so they can serve as callbacks."""

    def __init__(self) -> None:
        self.value = False

    def __bool__(self) -> bool:
        return self.value

    def put(self, value: object, *_: object, **__: object) -> None:
        if inspect.isawaitable(value) or isinstance(value, tuple):  # These would count as true.
            refuse(f"a sim.Flag gets a {type(value).__name__}", "give it a truth value")
        self.value = bool(value)

    def set(self, *_: object, **__: object) -> None:
        self.value = True

    def clear(self, *_: object, **__: object) -> None:
        self.value = False

    async def aput(self, value: object, *_: object, **__: object) -> None:
        self.put(value)

    async def aset(self, *_: object, **__: object) -> None:
        self.set()

    async def aclear(self, *_: object, **__: object) -> None:
        self.clear()

    def follows(self, owner: object, name: str) -> None:
        """Takes each result of a function of this class or module. An exception clears the flag."""
        watch(owner, name, lambda _, result: self.put(result), is_early=False)

    def set_by(self, owner: object, name: str) -> None:
        watch(owner, name, self.set, is_early=True)

    def cleared_by(self, owner: object, name: str) -> None:
        watch(owner, name, self.clear, is_early=True)


def frame_of(function: Callable[..., object]) -> FrameType | None:
    code = getattr(inspect.unwrap(function), "__code__", None)
    if code is None:
        refuse(f"the adapter looks for a running {type(function).__name__}",
               "pass a function, and do not call it")
    return next((one for one in all_frames() if one.f_code is code), None)


def is_running(function: Callable[..., object]) -> bool:
    """Says whether some thread or task of the node is inside this function."""
    return frame_of(function) is not None


def variables_of(function: Callable[..., object]) -> dict[str, Any]:
    """Returns the local variables of a running function, and otherwise an empty dict."""
    frame = frame_of(function)
    return dict(frame.f_locals) if frame else {}
