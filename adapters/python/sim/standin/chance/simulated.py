"""Draws the values of a simulation, each from the seed of its step."""
import _random
import uuid
from collections.abc import Sequence
from typing import Any

from ...base.stream import Stream
from ...clock import timestamps
from ...clock.timestamps import digits_of
from .sources import Source, is_plain, seed_of, with_range


class SimulatedSource(Source):
    """Each draw calls `is_plain`, so that the next start resets the caches that keep its value."""

    def __init__(self, stream: Stream) -> None:
        self.stream, self.last_serial = stream, 0
        # The keys are the addresses of generators, which the entries keep alive.
        self.seeded: dict[int, tuple[object, _random.Random]] = {}

    def reseed(self, generator: object) -> None:
        self.seeded.pop(object.__hash__(generator), None)

    def rewind(self) -> None:
        self.stream.reseed(self.stream.seed)

    def serial(self) -> int:
        """The first one is random, since the disk may have those of an earlier incarnation."""
        self.last_serial = (self.last_serial or self.stream.below(10**8)) + 1
        return self.last_serial

    def sequence_of(self, generator: object) -> _random.Random | Stream:
        seed, address = seed_of(generator), object.__hash__(generator)
        if seed is None:
            return self.stream
        if address not in self.seeded:
            self.seeded[address] = generator, _random.Random(seed)
        return self.seeded[address][1]

    def fraction(self, generator: object) -> Any:
        """With a store the number keeps its range, since a wait must end on a whole tick."""
        value = self.sequence_of(generator).random()
        return value if is_plain() else with_range(0, 1, value)

    def below(self, generator: object, bound: int) -> int:
        return self.wide_number(generator, 0, bound)

    def wide_number(self, generator: object, start: int, width: int) -> int:
        """An id that looks like a timestamp would invalidate the run, so it is drawn again."""
        is_plain()
        sequence = self.sequence_of(generator)
        for _ in range(20):
            value = start + sequence.getrandbits(width.bit_length() + 32) % width
            if not timestamps.scale_of(value) and not timestamps.IN_TEXT.search(digits_of(value)):
                break
        return value

    def letter(self, generator: Any, letters: Sequence[str]) -> str:
        return letters[self.below(generator, len(letters))]

    def system_bytes(self, count: int) -> bytes:
        return self.generator_bytes(None, count)

    def generator_bytes(self, generator: object, count: int) -> bytes:
        return self.below(generator, 1 << 8 * count).to_bytes(count, "big")

    def new_uuid(self, version: int) -> uuid.UUID:
        return uuid.UUID(bytes=self.system_bytes(16), version=version)
