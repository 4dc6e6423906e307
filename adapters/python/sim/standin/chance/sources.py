"""Decides the value of each random draw.

A real generator would never repeat a state. So in a search, a number lies near the middle of its
range, where each node has its own value, and tokens.py makes the values that must be unique. In
a simulation, draws are pseudo-random (simulated.py). In both cases, a generator with a fixed seed
gives all nodes the same values.
"""
import abc
import hashlib
import itertools
import random
import sys
import uuid
from collections.abc import Sequence
from typing import Any

from ...choice import Kind, choose, may_withdraw, note_fixed
from ...clock.interface import Time
from ...sched.scheduler import Scheduler
from .. import jitter
from . import import_draws, lazy_ids, tokens
from .tokens import Tokens, stable_hash

NARROW = 16  # A wider range may serve for ids, so each node draws a different number from it.
SEEDED_TOKENS = 4  # A generator with a fixed seed cycles through this many tokens.
SERIALS = itertools.count(1)


class Source(abc.ABC):
    """Each `generator` is the random.Random that draws, or None for the operating system."""

    repeats = False  # Each start of a node draws the same values, so an import can be used again.

    def reseed(self, generator: object) -> None:
        """Is called when the code gives the generator a new seed."""

    @abc.abstractmethod
    def rewind(self) -> None:
        """Takes back the draws of an import that has failed."""

    @abc.abstractmethod
    def serial(self) -> int:
        """Returns a new number for a placeholder."""

    def unique_bytes(self, count: int) -> bytes:
        """Draws an id for the runtime's own use."""
        return self.system_bytes(count)

    @abc.abstractmethod
    def fraction(self, generator: object) -> Any:
        """Draws a float that is at least 0 and less than 1."""

    @abc.abstractmethod
    def below(self, generator: object, bound: int) -> int:
        """Draws from range(bound)."""

    @abc.abstractmethod
    def wide_number(self, generator: object, start: int, width: int) -> int:
        """Draws from a range that is wide enough for unique ids."""

    @abc.abstractmethod
    def letter(self, generator: Any, letters: Sequence[str]) -> str:
        """Draws one letter of an id."""

    @abc.abstractmethod
    def system_bytes(self, count: int) -> bytes:
        """Draws as os.urandom does."""

    @abc.abstractmethod
    def generator_bytes(self, generator: object, count: int) -> bytes:
        """Draws as Random.randbytes does."""

    @abc.abstractmethod
    def new_uuid(self, version: int) -> uuid.UUID:
        """Draws all bits but the version and the variant."""


class SearchSource(Source):
    repeats = True

    def rewind(self) -> None:
        Tokens.begin_step(Tokens.taken)

    def serial(self) -> int:
        return next(SERIALS)

    def unique_bytes(self, count: int) -> bytes:
        return tokens.new_bytes(count)

    def fraction(self, generator: object) -> Any:
        if is_plain():
            return (0.5 + Tokens.node * 2**-40, 0.0, 1 - 2**-40)[end_of_range()]
        seed = seed_of(generator)
        own = Tokens.node * 2**-13 if seed is None else seed % 2**20 * 2**-30
        values = 0.5 + own, own * 2**-20, 1 - 2**-40 - own * 2**-20
        return with_range(0, 1, values[end_of_range()])

    def below(self, generator: object, bound: int) -> int:
        seed = None if is_plain() else seed_of(generator)
        if bound >= tokens.WIDE and not is_plain():
            return self.wide_number(generator, 0, bound)
        own = Tokens.node if seed is None else seed % (bound // 4 + 1)
        return ((bound // 2 + own * (bound > NARROW)) % bound, 0, bound - 1)[end_of_range()]

    def wide_number(self, generator: object, start: int, width: int) -> int:
        if has_own_ids(generator):
            return tokens.new_number(start, width)
        return tokens.number_of(next_seeded(generator), start, width)

    def letter(self, generator: Any, letters: Sequence[str]) -> str:
        if has_own_ids(generator):
            return tokens.new_letter(letters)
        if not Tokens.seeded_letters:
            next_seeded(generator)
        Tokens.seeded_letters += 1
        return letters[stable_hash(generator._fixed, Tokens.seeded_letters) % len(letters)]

    def system_bytes(self, count: int) -> bytes:
        if is_plain():
            return hashlib.shake_128(b"%d" % tokens.next_plain()).digest(count)
        return tokens.new_bytes(count)

    def generator_bytes(self, generator: object, count: int) -> bytes:
        if is_plain():
            value = self.system_bytes(count)
            return value if isinstance(generator, random.SystemRandom) else value[::-1]
        if has_own_ids(generator):
            return tokens.new_bytes(count)
        return hashlib.shake_128(repr(next_seeded(generator)).encode()).digest(count)

    def new_uuid(self, version: int) -> uuid.UUID:
        if is_plain():  # The number stands in the first digits, which often serve as a short id.
            return uuid.UUID(int=tokens.next_plain() << 104, version=version)
        return uuid.UUID(bytes=tokens.new_bytes(16, version))


class Draws:
    source: Source = SearchSource()
    is_importing = True
    count = 0  # This grows with each random draw, but not with a host's name or a pid.
    open_draws: list[jitter.Draw] = []  # The running import has drawn these numbers.


def is_plain() -> bool:
    """Notes a draw, and says whether it is plain: its range and its uniqueness are not tracked.

    The store and the first import belong to no node, so their draws are always plain.
    """
    Draws.count += not sys._getframe(1).f_globals["__name__"].endswith((".identity", ".hashes"))
    if not Draws.is_importing:
        lazy_ids.note_draw()
    elif Tokens.node == 0:
        import_draws.note(sys._getframe(1))
    return Tokens.node == 0


def has_own_ids(generator: object) -> bool:
    return not getattr(generator, "_fixed", None)


def seed_of(generator: object) -> int | None:
    fixed = getattr(generator, "_fixed", None)
    return fixed[0] if fixed else None


def next_seeded(generator: Any) -> tuple[int, int]:
    key: tuple[int, int] = generator._fixed
    generator._fixed = key[0], (key[1] + 1) % SEEDED_TOKENS
    return key


def end_of_range() -> int:
    """Chooses the middle of a range (0), its lowest value (1), or its highest (2)."""
    if Tokens.node:  # Each node repeats the draws of the first import.
        note_fixed(Kind.RANDOM_NUMBER)
    return 0 if Scheduler.current is Scheduler.outside else choose(Kind.END_OF_RANGE, 3)


def with_range(low: int, high: int, value: float) -> Any:
    if not Time.clock.explored_width(high - low):
        return value
    draw = jitter.Draw(low, high, value)
    may_withdraw(draw)
    if Draws.is_importing:
        Draws.open_draws.append(draw)
    return jitter.number(draw, isinstance(value, int))
