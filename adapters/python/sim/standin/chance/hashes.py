"""Gives each node its own `hash()` of a text, as each real process has its own seed.

Dicts and sets call the interpreter's hash, which is the same for all nodes of this process. So only
the user's calls get another value, and not while they compute a `__hash__`. If a `__hash__` returns
a value that was computed earlier, a probe turns it back.
"""
import builtins
import datetime
import functools
import math
import sys
import types
from typing import Any

from ... import choice
from ...base.places import importer, line_of, outward, owner_of
from .sources import Draws, is_plain
from .tokens import Tokens, stable_hash

real_hash = builtins.hash
OF_TEXTS = (str.__hash__, bytes.__hash__, memoryview.__hash__)
OF_GROUPS = (tuple.__hash__, frozenset.__hash__)
OF_TIMES = (datetime.date.__hash__, datetime.datetime.__hash__, datetime.time.__hash__)
# n1 and n2 differ in their remainders by each divisor of this, so `hash(key) % 4` cannot agree.
MODULUS = math.lcm(*range(1, 17), 2**16, 10**6)
MULTIPLES = 2**62 // MODULUS


def own_hash(real: int, node: int) -> int:
    """Two neighbours order any texts in opposite ways. No value is as small as a timestamp."""
    high = stable_hash(real, (node + 1) // 2) % MULTIPLES
    return (2 * MULTIPLES - 1 - high if node % 2 else MULTIPLES + high) * MODULUS + (
        real + node) % MODULUS


class Hashes:
    is_fixed = False
    count = 0  # This grows with each hash that depends on a text.
    # These map each such hash, ours or the interpreter's, to the latter. An object may cache it.
    of_imports: dict[int, int] = {}
    of_node: dict[int, int] = {}
    shared: set[int] = set()  # The first import has used these, and all nodes share that import.
    explained: set[str] = set()

    @classmethod
    def hash(cls, value: object, /) -> int:
        count, real = cls.count, real_hash(value)
        if count == cls.count and not has_text(value):
            return real
        cls.count += 1
        remember(real, real, Draws.is_importing)
        caller = sys._getframe(1)
        if cls.is_fixed or owner_of(caller.f_code.co_filename) != "user" or any(
                one.f_code.co_name == "__hash__" for one in outward(caller)):
            return real
        if is_plain() or real in cls.shared:
            cls.shared.update([real] if Draws.is_importing else ())
            return real
        own = own_hash(real, Tokens.node)
        remember(own, real, bool(Draws.is_importing or importer()))
        if (line := line_of(caller)) not in cls.explained:
            cls.explained.add(line)
            choice.explain(f"hash() at {line} gives each process another value for the same text")
        return own


def has_text(value: Any) -> bool:
    function: Any = type(value).__hash__
    if function in OF_TEXTS:
        return len(value) > 0
    if function in OF_GROUPS:
        return any(map(has_text, value))
    if function in OF_TIMES:  # Without a time zone, Python hashes their bytes.
        return getattr(value, "tzinfo", None) is None
    return isinstance(function, types.FunctionType) and real_of(real_hash(value)) is not None


def real_of(number: int) -> int | None:
    return Hashes.of_node.get(number, Hashes.of_imports.get(number))


def remember(number: int, real: int, is_of_import: bool) -> None:
    (Hashes.of_imports if is_of_import else Hashes.of_node)[number] = real


def returned_hash(value: Any) -> Any:
    """Gets each result of the user's `__hash__`, which must equal that of an equal text."""
    real = real_of(value) if type(value) is int else None
    Hashes.count += real is not None
    return value if real is None else real


def with_own_hash(value: object) -> Any:
    """Gets `x` of `x.__hash__()`."""
    return types.SimpleNamespace(__hash__=functools.partial(Hashes.hash, value))


def begin_incarnation() -> None:
    Hashes.of_node, Hashes.explained = {}, set()


def fixed_hash_seed() -> None:
    """Says that the deployment gives all processes the same PYTHONHASHSEED."""
    Hashes.is_fixed = True


def install() -> None:
    vars(builtins).update(hash=Hashes.hash, __sim_returned_hash__=returned_hash,
                          __sim_with_own_hash__=with_own_hash)
