"""Draws the values of a simulation, each from the seed of its step."""
from typing import Any

from ...base.stream import Stream
from .sources import RealSource, is_plain, with_range


class SimulatedSource(RealSource):
    """Each draw calls `is_plain`, so that the next start resets the caches that keep its value."""

    def __init__(self, stream: Stream) -> None:
        super().__init__(stream, {})
        self.stream, self.last_serial = stream, 0

    def rewind(self) -> None:
        self.stream.reseed(self.stream.seed)

    def fraction(self, generator: object) -> Any:
        """With a store the number keeps its range, since a wait must end on a whole tick."""
        value = super().fraction(generator)
        return value if is_plain() else with_range(0, 1, value)

    def wide_number(self, generator: object, start: int, width: int) -> int:
        is_plain()
        return super().wide_number(generator, start, width)

    def serial(self) -> int:
        """The first one is random, since the disk may have those of an earlier incarnation."""
        self.last_serial = (self.last_serial or self.stream.below(10**8)) + 1
        return self.last_serial
