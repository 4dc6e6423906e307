"""Picks the globals that the state has as a whole, whether a node has changed them or not.

In a small program that costs little, and it saves states: a new empty set then equals the one from
the import.
"""
import copy
import functools
import random
import types
from collections.abc import Collection
from typing import Any

from wire import WireStep

from ..base.failures import Failure, Stop
from ..state.dump import Dumper
from ..state.registry import OPAQUE, PARTS, shape_of
from ..state.snapshots import CONSTANTS, OfNamespace, is_pythons

GLOBALS_MAX = 50
VALUES_MAX = 300  # One global may have this many values.


def is_data(name: str, value: Any) -> bool:
    kind: Any = type(value)
    if issubclass(kind, types.MethodType) and isinstance(value.__self__, random.Random):
        return False
    return not (kind in CONSTANTS or is_pythons(name) or issubclass(kind, (type, types.ModuleType))
                or hasattr(kind, "__get__") and kind is not functools.partial
                or shape_of(kind) is OPAQUE
                or kind.__module__ in ("typing", "types", "__future__")
                and kind is not types.SimpleNamespace)


class Trial(Dumper):
    count = 0

    def tree(self, value: Any, name: str) -> Any:
        kind: Any = type(value)
        self.count += 1
        # Even isinstance makes a lazy proxy create its object.
        is_proxy = any("__class__" in vars(one) for one in kind.__mro__[:-1])
        is_partial = shape_of(kind) in PARTS and callable(value)  # It hides its handlers.
        if self.count > VALUES_MAX or is_proxy or is_partial:
            raise OverflowError
        return super().tree(value, name)


def is_small_and_readable(value: Any, leave_out: Collection[str]) -> bool:
    saved = WireStep.bounds, WireStep.gaps, Failure.answer
    WireStep.bounds, WireStep.gaps, trial = [], set(), Trial(leave_out, False, False)
    try:
        trial.tree(value, "")
        return not (WireStep.bounds or WireStep.gaps)
    except (Exception, Stop):
        return False
    finally:
        WireStep.bounds, WireStep.gaps, Failure.answer = saved


def is_mutable(value: Any) -> bool:
    try:
        return copy.deepcopy(value) is not value
    except Exception:
        return True


def pick(namespaces: list[OfNamespace], leave_out: Collection[str],
         with_constants: bool) -> list[tuple[OfNamespace, str]]:
    data = [(one, name, value) for one in namespaces for name, value in one.before.items()
            if is_data(name, value) and name not in leave_out]
    return [(one, name) for one, name, value in (data if len(data) <= GLOBALS_MAX else ())
            if is_small_and_readable(value, leave_out) and (with_constants or is_mutable(value))]
