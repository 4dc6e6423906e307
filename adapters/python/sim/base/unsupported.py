"""Turns whatever a stand-in lacks into a refusal.

Otherwise the code would get an AttributeError or a TypeError that the real library never raises. It
might catch that error, or be blamed for it.
"""
import inspect
import sys
from collections.abc import Callable
from typing import Any, NoReturn, TypeVar

from .failures import is_in_client
from .replacing import refuse_call

Kind = TypeVar("Kind", bound=type)
PROTOCOLS = {f"__{name}__" for name in (
    "enter exit aenter aexit iter next aiter anext await len getitem setitem delitem contains call"
).split()}


class MissingMember:
    """Refuses every access to a member that only the real class has."""

    def __init__(self, name: str, advice: str, is_of_client: bool = True) -> None:
        self.name, self.advice, self.is_of_client = name, advice, is_of_client

    def __get__(self, instance: object, _: object = None) -> Any:
        return self if instance is None else self()

    def __call__(self, *_: object, **__: object) -> NoReturn:
        refuse_call(f"{self.name} is used, which its stand-in lacks", self.advice,
                    is_of_client=self.is_of_client)

    __set__ = __delete__ = __call__


def public_names(kind: type) -> set[str]:
    return {name for name in dir(kind) if not name.startswith("_") or name in PROTOCOLS}


def stands_in_for(real: type, advice: str) -> Callable[[Kind], Kind]:
    """Decorates a class, which then refuses each public member of `real` that it lacks.

    The class must annotate its instance attributes, or they count as missing.
    """
    is_of_client = is_in_client(sys._getframe(1))

    def add_refusals(kind: Kind) -> Kind:
        annotated = {name for base in kind.__mro__ for name in getattr(base, "__annotations__", ())}
        for name in public_names(real) - public_names(kind) - annotated:
            setattr(kind, name, MissingMember(f"{real.__name__}.{name}", advice, is_of_client))
        return kind
    return add_refusals


def refusal(what: str, advice: str) -> Callable[..., NoReturn]:
    """Returns a stand-in for a function that cannot be imitated."""
    is_of_client = is_in_client(sys._getframe(1))
    return lambda *_, **__: refuse_call(what, advice, is_of_client=is_of_client)


def refused_by(function: Any) -> str:
    """Returns what a result of `refusal` refuses, and "" for any other function."""
    is_refusal = getattr(function, "__code__", None) is refusal("", "").__code__
    return str(inspect.getclosurevars(function).nonlocals["what"]) if is_refusal else ""


def refuse_options(function: str, options: dict[str, Any], advice: str) -> None:
    """Refuses the keyword arguments that a stand-in has taken with ** and does not know."""
    if options:
        refuse_call(f"{function} gets the argument {min(options)}, which its stand-in lacks",
                    advice)
