"""Makes pseudo-random numbers by hashing a seed and a counter.

A simulation has a new seed for each step, and most steps draw little or nothing. Python's own
generator would fill 624 words for each seed.
"""
import hashlib


class Stream:
    """Streams with different names are independent, even if they have the same seed."""

    def __init__(self, name: str) -> None:
        self.name, self.seed, self.count = name.encode(), 0, 0

    def reseed(self, seed: int) -> None:
        self.seed, self.count = seed, 0

    def getrandbits(self, bits: int) -> int:
        self.count += 1
        hashed = hashlib.shake_128(b"%b %d %d" % (self.name, self.seed, self.count))
        return int.from_bytes(hashed.digest((bits + 7) // 8)) >> -bits % 8

    def random(self) -> float:
        return self.getrandbits(53) * 2.0**-53

    def below(self, bound: int) -> int:
        return self.getrandbits(64) % bound
