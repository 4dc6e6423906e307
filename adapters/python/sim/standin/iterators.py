"""Keeps the common iterators of `itertools` readable, which pickle cannot read from 3.14 on.

The state needs an iterator's position, and each start needs a copy of the iterators in globals. For
the module's other iterators, the report remarks that they cannot be read.
"""
import ast
import copyreg
import gc
import itertools
import sys
import types
from collections.abc import Iterable, Iterator
from typing import Any

from ..base.patching import Patch


class Cycle:
    """The real class does not show its position in any way."""

    __class_getitem__: Any = classmethod(types.GenericAlias)

    def __init__(self, iterable: Iterable[Any], /) -> None:
        self.source: Iterator[Any] = iter(iterable)
        self.saved: list[Any] = []

    def __iter__(self) -> "Cycle":
        return self

    def __next__(self) -> Any:
        try:
            value = next(self.source)
        except StopIteration:
            self.source, self.saved = iter(self.saved), []
            value = next(self.source)
        self.saved.append(value)
        return value


def reduce_count(count: Any) -> Any:
    return itertools.count, ast.literal_eval(repr(count).removeprefix("count")[:-1] + ",)")


def chain_of(rest: Iterable[Any] = (), active: Iterable[Any] = ()) -> Iterator[Any]:
    return itertools.chain(active, itertools.chain.from_iterable(rest))


def reduce_chain(chain: Any) -> Any:
    return chain_of, tuple(one for one in gc.get_referents(chain) if one is not itertools.chain)


def stand_ins() -> list[Patch]:
    if sys.version_info < (3, 14):
        return []
    copyreg.pickle(itertools.count, reduce_count)
    copyreg.pickle(itertools.chain, reduce_chain)
    return [(itertools, "cycle", Cycle)]
