"""Says how the dump reads each class, and which frames it omits. Higher layers add entries."""
import asyncio
import contextvars
import ctypes
import enum
import functools
import gc
import logging
import random
import re
import threading
import types
from collections.abc import Callable, Collection
from types import CodeType
from typing import Any

import wire

from ..clock.interface import Alarm, Time

# shape_of returns one of these constants, or a key of PARTS.
OPAQUE, VALUE, WRAPPER, ATTRIBUTES, OTHER_SHAPE = (object() for _ in range(5))
# Equal values of these classes are interchangeable, so their identity is no part of the state.
VALUES = (tuple, frozenset, bytes, range, type, types.MethodType, types.BuiltinMethodType,
          types.ModuleType, logging.Logger, enum.Enum)
opaque_classes: list[type] = [wire.Host, logging.Handler, types.TracebackType]
omitted_codes: set[int] = set()
wrapper_codes: set[int] = set()
readers_of_generators: set[CodeType] = set()  # These keep all that they take in their frames.
# Classes whose full names begin like this are opaque too. Their objects are metrics, or describe a
# schema, a template or a route, and only their caches change.
OPAQUE_NAMES = (
    "prometheus_client.", "opentelemetry.", "sentry_sdk.", "ssl.SSLContext", "jinja2.",
    "pydantic_core._pydantic_core.Schema", "pydantic.fields.", "pydantic.type_adapter.",
    "fastapi.dependencies.", "fastapi.params.", "fastapi._compat.", "botocore.",
    *(f"google.{core}._message.{name}Descriptor" for core in ("_upb", "protobuf.pyext")
      for name in ("", "Message", "File", "Field", "Enum", "Service")),
    "filelock.",  # The state has its locks among the open files.
    *(f"sqlalchemy.{name}" for name in (
        "sql.schema. sql.type_api. engine.base.Engine engine.interfaces.Dialect pool.base.Pool "
        "orm.mapper. orm.attributes.QueryableAttribute orm.decl_api.registry orm.instrumentation. "
        "orm.interfaces.MapperProperty event.base._Dispatch").split()),
    *(f"django.{name}" for name in (
        "db.models.options. db.models.fields. db.models.manager. db.models.query_utils.Deferred "
        "conf. db.utils.Connection urls.resolvers. apps.registry. template. contrib.admin."
    ).split()))
# Among those, a node changes these objects in a way that the next node would notice.
RESET_NAMES = ("filelock.", *(f"sqlalchemy.{name}" for name in (
    "engine.base.Engine engine.interfaces.Dialect pool.base.Pool event.base._Dispatch").split()))
CACHE: Any = type(functools.cache(id))
taken_addresses: set[int] = set()  # The code has got these numbers from id().
# The dump first passes an object to the function for its class, which must also be in PARTS. For
# example, a random number whose value is decided becomes a plain number.
SIMPLIFIERS: dict[Any, Callable[[Any], Any]] = {}


def key_of_address(address: int) -> int:
    """Converts a result of id() to that of object.__hash__, which rotates it by four bits."""
    return (address >> 4) - (2**63 if address & 8 else 0)


def omit_frames(*functions: Callable[..., object]) -> None:
    """Leaves these functions' frames out of the state. They must hold nothing that matters."""
    omitted_codes.update(object.__hash__(function.__code__) for function in functions)


def hide_wrapper(wrapper: Callable[..., Any]) -> Callable[..., Any]:
    """Makes the state show the wrapped function, and neither the wrapper nor its frames."""
    omit_frames(wrapper)
    wrapper_codes.add(id(wrapper.__code__))
    return wrapper


def make_opaque(*classes: type) -> None:
    """Leaves all objects of these classes, such as a store's clients, out of the state."""
    opaque_classes.extend(classes)
    shape_of.cache_clear()
    for kind in classes:
        if not hasattr(kind, "__deepcopy__"):
            setattr(kind, "__deepcopy__", lambda self, _: self)


class ClientFrames:
    """Says what the state omits from the frames of client libraries, by module name."""

    # A thread's frames are omitted if their module has one of these prefixes.
    modules: tuple[str, ...] = ()
    variables: dict[str, Collection[str]] = {}


def future_parts(future: Any) -> wire.Json:
    names = ("_state", "_result", "_exception", "_callbacks", "_coro", "_must_cancel")
    return {**getattr(future, "__dict__", {}), **{one: getattr(future, one, None) for one in names}}


# wire.py would read these classes wrongly, slowly, or not at all. Each function returns the members
# that belong in the state.
PARTS: dict[Any, Callable[[Any], wire.Json]] = {
    Alarm: lambda alarm: {"ticks": Time.clock.ticks_left(alarm), "handle": alarm.handle},
    random.Random: vars,
    asyncio.Handle: lambda handle: {"callback": handle._callback, "args": handle._args,
                                    "context": handle._context},
    asyncio.Future: future_parts,
    contextvars.Context: lambda context: {key.name: one for key, one in context.items()},
    contextvars.ContextVar: lambda variable: {"variable": variable.name},
    CACHE: lambda cache: {"cached": cache.__wrapped__},  # heap.py tracks the entries.
    ctypes.CDLL: lambda library: {"library": library._name},  # Its handle is an address.
    re.Pattern: lambda pattern: {"pattern": pattern.pattern, "flags": pattern.flags},
    threading.Condition: lambda condition: {
        **{name: one for name, one in vars(condition).items() if not callable(one)},
        "_waiters": list(condition._waiters)},
    WRAPPER: lambda wrapper: {"holds": gc.get_referents(wrapper)},
}
WRAPPERS = ("FutureIter", "TaskStepMethWrapper", "coroutine_wrapper",
            "async_generator_asend", "async_generator_athrow")


def is_named(kind: Any, prefixes: tuple[str, ...]) -> bool:
    return any(f"{one.__module__}.{one.__name__}".startswith(prefixes) for one in kind.__mro__)


@functools.lru_cache(maxsize=2000)
def is_reset(kind: Any) -> bool:
    """Says whether each start resets the objects of an opaque class; see unrecorded.py."""
    return is_named(kind, RESET_NAMES)


@functools.cache
def shape_of(kind: Any) -> Any:
    """Says how the dump reads the objects of a class."""
    if any(issubclass(kind, one) for one in opaque_classes) or is_named(kind, OPAQUE_NAMES):
        return next((base for base in kind.__mro__ if base in PARTS), OPAQUE)
    if any(issubclass(kind, one) for one in VALUES):
        return VALUE
    if kind.__name__ in WRAPPERS:
        return WRAPPER
    for base in kind.__mro__:
        if base in PARTS:
            return base
    is_plain = all("__slots__" not in vars(base) for base in kind.__mro__) and kind.__dictoffset__
    return ATTRIBUTES if is_plain and not wire.wire_native_base(kind) else OTHER_SHAPE
