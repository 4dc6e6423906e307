"""Resets the ids that the code draws on first use, and keeps outside the user's globals.

One process simulates all nodes. So they would share an id in a `functools.cache`, a closure, a
default argument or a library's global. We call these containers holders. When the code draws, we
note the holders that the running functions can reach. Whatever is added to them becomes a part of
the state, and the next start removes it.
"""
import functools
import gc
import sys
import types
from collections.abc import Iterator
from typing import Any

from ...base.places import is_in_service, is_service, outward, owner_of
from ...sched.scheduler import Scheduler
from ...state.registry import CACHE


class LazyIds:
    # Each holder comes with a name, and with the keys that were filled before the draw.
    holders: dict[int, tuple[str, Any, set[Any]]] = {}
    idle_stacks: set[object] = set()  # These call stacks are known to reach no holder.


def contents_of(holder: Any) -> dict[Any, Any]:
    if type(holder) is CACHE:
        # A bounded cache shows its keys and results directly, and its dict has only links.
        is_bounded = holder.cache_info().maxsize is not None
        parts = [one for one in gc.get_referents(holder) if type(one) not in (type, object)
                 and one is not holder.__wrapped__ and one is not vars(holder)]
        return dict(enumerate(parts[:-1] if is_bounded else parts))
    if type(holder) in (list, types.CellType):
        return dict(enumerate(holder if type(holder) is list else gc.get_referents(holder)))
    return dict(vars(holder) if isinstance(holder, type) else holder)


def filled(holder: Any) -> dict[Any, Any]:
    return {key: one for key, one in contents_of(holder).items()
            if one is not None and (type(one) not in (str, bytes, int, bool) or one)
            and not isinstance(one, types.ModuleType)
            and not (type(key) is str and key.startswith("__") and key.endswith("__"))}


def empty_again(holder: Any, before: dict[Any, Any], kept: set[Any]) -> None:
    if type(holder) is CACHE:
        holder.cache_clear()
    elif type(holder) is list:
        holder[:] = before.values()
    else:
        for key in filled(holder).keys() - kept:
            if isinstance(holder, types.CellType):
                holder.cell_contents = before.get(key)
            elif isinstance(holder, type):
                setattr(holder, key, before[key]) if key in before else delattr(holder, key)
            else:
                holder.update({key: before[key]}) if key in before else holder.pop(key)


def holders_in_function(value: Any, running: tuple[types.CodeType, ...]) -> Iterator[Any]:
    if type(value) in (staticmethod, classmethod, property):
        value = value.fget if type(value) is property else value.__func__
    if type(value) is CACHE and getattr(value.__wrapped__, "__code__", None) in running:
        yield value
    elif issubclass(type(value), types.FunctionType) and value.__code__ in running:
        cells = value.__closure__ or ()
        if value.__name__ in value.__code__.co_names:  # The function may set its own attributes.
            yield vars(value)
        parts = [*gc.get_referents(*cells), *(value.__defaults__ or ()),
                 *(value.__kwdefaults__ or {}).values()]
        yield from (*cells, *(one for one in parts if type(one) in (dict, list)))


def holders_in_module(module: dict[str, Any],
                      running: tuple[types.CodeType, ...]) -> Iterator[tuple[str, Any]]:
    """Skips the plain data in the user's modules, which server/module_globals.py resets."""
    is_library = owner_of(module.get("__file__") or "<") == "library"
    used = {name for code in running for name in (*code.co_names, *code.co_qualname.split("."))}
    classes = [one for one in module.values()
               if issubclass(type(one), type) and one.__module__ == module.get("__name__")]
    if is_library:
        yield "globals", module
    for name, value in [*module.items(), *(pair for one in classes for pair in vars(one).items())]:
        yield from ((name, one) for one in holders_in_function(value, running))
        if is_library and name in used and (
                type(value) in (dict, list) or any(value is one for one in classes)):
            yield name, value
        elif is_library and type(value) in classes and type(value).__name__ in used:
            yield name, getattr(value, "__dict__", {})


def note_draw() -> None:
    if Scheduler.current is Scheduler.outside:
        return
    frames = [one for one in outward(sys._getframe(2))
              if owner_of(one.f_globals.get("__file__") or "<") != "runtime"]
    # A framework that has called the user's code does not keep that code's ids.
    is_users = [owner_of(one.f_globals["__file__"]) == "user" for one in frames]
    frames = [one for at, one in enumerate(frames) if is_users[at] or not any(is_users[:at])]
    stack = tuple([(one.f_globals["__file__"], one.f_lineno) for one in frames])
    if stack in LazyIds.idle_stacks or not frames or is_in_service(sys._getframe()):
        return
    running = tuple(one.f_code for one in frames)
    modules = {one.f_globals.get("__name__"): one.f_globals for one in frames
               if not is_service(one)}
    found = [(f"{prefix}.{name}", holder) for prefix, module in modules.items()
             for name, holder in holders_in_module(module, running)]
    if not found:
        LazyIds.idle_stacks.add(stack)
    for name, holder in found:
        if id(holder) not in LazyIds.holders:
            kept = set() if type(holder) is CACHE else set(filled(holder))
            LazyIds.holders[id(holder)] = name, holder, kept
            empty = functools.partial(empty_again, holder, contents_of(holder), kept)
            Scheduler.cleanups += [empty, LazyIds.holders.clear]


def state() -> dict[str, list[Any]]:
    found: dict[str, list[Any]] = {}
    for name, holder, kept in LazyIds.holders.values():
        if new := {key: one for key, one in filled(holder).items() if key not in kept}:
            found.setdefault(name, []).append(new)
    return found
