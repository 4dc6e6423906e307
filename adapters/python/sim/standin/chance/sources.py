"""The random numbers of real time. Two generators with one fixed seed give the same sequence."""
import _random
import dataclasses
from typing import Any

from . import stamps
from .tokens import digits_of, noise


@dataclasses.dataclass
class Seeded:
    """A generator with a fixed seed. Its own attributes are a part of the state, so this is not."""

    generator: object  # keeps its address in use
    passed: int = 0  # the draws before real time
    source: Any = None


class RealChance:
    source: Any = None  # None before real time
    seeded: dict[int, Seeded] = {}  # by address

    @classmethod
    def end(cls) -> None:
        cls.source, cls.seeded = None, {}

    @classmethod
    def begin(cls, seed: int, node: str) -> None:
        cls.source = _random.Random(noise(seed, node))

    @classmethod
    def forget(cls, generator: object) -> None:
        cls.seeded.pop(object.__hash__(generator), None)

    @classmethod
    def entry(cls, generator: object) -> Seeded:
        return cls.seeded.setdefault(object.__hash__(generator), Seeded(generator))

    @classmethod
    def takes(cls, generator: object) -> bool:
        """Says whether this draw is real. Otherwise it counts the draw, as the real one would."""
        if cls.source is None and getattr(generator, "_fixed", None):
            cls.entry(generator).passed += 1
        return cls.source is not None

    @classmethod
    def source_of(cls, generator: object) -> Any:
        if not (fixed := getattr(generator, "_fixed", None)) or fixed[0] is None:
            return cls.source
        entry = cls.entry(generator)
        if entry.source is None:
            entry.source = _random.Random(fixed[0])
            for _ in range(entry.passed):
                entry.source.random()
        return entry.source

    @classmethod
    def fraction(cls, generator: object) -> float:
        return float(cls.source_of(generator).random())

    @classmethod
    def below(cls, generator: object, bound: int, start: int = 0) -> int:
        """An id that looks like a time stamp would void the run, so it is drawn again."""
        source = cls.source_of(generator)
        for _ in range(20):
            value: int = start + source.getrandbits(bound.bit_length() + 32) % bound
            if not stamps.scale_of(value) and not stamps.IN_TEXT.search(digits_of(value)):
                break
        return value

    @classmethod
    def some_bytes(cls, generator: object, count: int) -> bytes:
        return cls.below(generator, 1 << 8 * count).to_bytes(count, "big")
