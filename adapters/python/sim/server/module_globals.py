"""Gives each start a fresh copy of the globals and class attributes in the user's modules."""
import copy
import enum
import functools
import random
import sys
import types
from collections.abc import Collection
from typing import Any

import wire

from ..base.failures import refuse
from ..base.places import line_of_function, user_modules
from ..standin.chance.lazy_ids import CACHE
from ..state.registry import OPAQUE, shape_of

MISSING = object()
CONSTANTS = (str, bytes, int, float, bool, type(None))


def is_pythons(name: str) -> bool:
    return name.startswith("__") and name.endswith("__") or name == "_abc_impl"


def classes_in(owner: Any, module: str, found: dict[type, None]) -> None:
    for one in vars(owner).values():
        if isinstance(one, type) and one.__module__ == module and one not in found and (
                not issubclass(one, enum.Enum)):
            found[one] = None
            classes_in(one, module, found)


def is_data(name: str, value: Any) -> bool:
    kind: Any = type(value)
    if isinstance(value, types.MethodType) and isinstance(value.__self__, random.Random):
        return False  # After `from random import choice`, a copy would miss a later seed.
    return not (is_pythons(name) or isinstance(value, (type, types.ModuleType))
                or hasattr(kind, "__get__") and kind is not functools.partial
                or shape_of(kind) is OPAQUE
                or kind.__module__ in ("typing", "types", "__future__")
                and not isinstance(value, types.SimpleNamespace))


class ModuleGlobals:
    """With `is_used_once`, only one start uses this import, so nothing is copied."""

    def __init__(self, is_used_once: bool) -> None:
        self.modules = user_modules()
        self.module_count = len(sys.modules)
        classes: dict[type, None] = {}
        for module in self.modules:
            classes_in(module, module.__name__, classes)
        owners: list[Any] = [*self.modules, *classes]
        self.labels: dict[Any, str] = {}
        for owner in owners:  # Two classes may have the same name.
            is_taken = owner.__name__ in self.labels.values()
            self.labels[owner] = owner.__name__ + f"#{len(self.labels)}" * is_taken
        self.originals = [(owner, dict(vars(owner))) for owner in owners]
        members = (one.__func__ if type(one) in (staticmethod, classmethod) else one
                   for _, values in self.originals for one in values.values())
        self.caches = list(dict.fromkeys(
            one for one in members if type(one) is CACHE and hasattr(one, "__name__")
            and line_of_function(one.__wrapped__)))
        self.unused_caches = [one for one in self.caches if not one.cache_info().currsize]
        self.mutable: list[tuple[Any, str, Any]] = []
        # All starts share the values that cannot be copied.
        self.shared: list[tuple[Any, str]] = []
        for owner, values in self.originals:
            for name, value in values.items():
                try:
                    if type(value) in CONSTANTS or not is_data(name, value):
                        continue
                    if is_used_once:
                        self.shared.append((owner, name))
                    elif copy.deepcopy(value) is not value:
                        self.mutable.append((owner, name, value))
                except Exception:
                    self.shared.append((owner, name))

    def changed(self) -> list[tuple[Any, str, Any]]:
        """Returns the names that are new or rebound, each with its original value."""
        return [(owner, name, values.get(name, MISSING)) for owner, values in self.originals
                for name, value in vars(owner).items()
                if values.get(name, MISSING) is not value and not is_pythons(name)]

    def reset(self) -> None:
        for owner, name, original in self.changed():
            if original is MISSING:
                delattr(owner, name)
            else:
                setattr(owner, name, original)
        copies: dict[int, Any] = {}
        for owner, name, original in self.mutable:
            setattr(owner, name, copy.deepcopy(original, copies))

    def empty_caches(self) -> None:
        """Spares the caches that the import has used, since we could not fill them again."""
        for cache in self.unused_caches:
            cache.cache_clear()

    def refuse_late_imports(self) -> None:
        if len(sys.modules) != self.module_count:
            for module in user_modules():
                if module not in self.modules:
                    refuse(f"{module.__name__} is imported while a node runs",
                           "import it in the adapter, so that each start resets its globals")
            self.module_count = len(sys.modules)

    def state(self, leave_out: Collection[str]) -> wire.Json:
        self.refuse_late_imports()
        names = [(owner, name) for owner, name, _ in self.changed()] + self.shared
        return {f"{self.labels[owner]}.{name}": vars(owner)[name] for owner, name in names
                if name not in leave_out}
