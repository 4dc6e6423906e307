"""Makes tokens: uuids, random bytes, wide random numbers and strings of random letters.

A node has a few numbered tokens, each with a fixed value. The answer lists texts by which each
token of the step can be recognised. If Scrutineer finds one of them in the current state, it
repeats the request and marks that number as taken. So a new token differs from all that are in use,
and the states stay finite.
"""
import base64
import functools
import hashlib
import string
from collections.abc import Sequence

import wire

from ... import choice
from ...clock import timestamps
from ...clock.timestamps import digits_of

NUMBERS = 8
TEXT_MIN = 8
WIDE = 10**8  # A number from a range this wide has enough digits to be recognised.


class TokenGlobals:
    node = 0
    taken: Sequence[int] = ()
    # Each token of this step has its number and its texts.
    drawn: list[tuple[int, Sequence[str]]] = []
    letters: list[str] = []  # All random letters of a step form one token.
    number_of_letters = 0
    seeded_letters = 0  # Generators with a fixed seed have drawn this many letters in this step.
    plain_count = 0

    def begin_step(self, taken: Sequence[int]) -> None:
        self.taken, self.drawn, self.letters, self.seeded_letters = taken, [], [], 0
        self.plain_count = 0

    def free(self) -> list[int]:
        used = {*self.taken, *(number for number, _ in self.drawn)}
        return [number for number in range(NUMBERS) if number not in used]

    def report(self) -> list[wire.Json]:
        texts: dict[int, list[str]] = {}
        for number, some in self.drawn:
            texts.setdefault(number, []).extend(some)
        return [{"number": number, "texts": some} for number, some in texts.items() if some]


Tokens = TokenGlobals()


def next_number() -> int:
    choice.note_fixed(choice.Kind.RANDOM_ID)
    if free := Tokens.free():
        return free[0]
    wire.bound(f"a node has only {NUMBERS} different tokens (uuid, urandom) at a time")
    return len(Tokens.drawn) % NUMBERS


def next_plain() -> int:
    """Numbers the ids of the store and the first import, which are unique only within a step."""
    Tokens.plain_count += 1
    return Tokens.plain_count


def stable_hash(*parts: object) -> int:
    return int.from_bytes(hashlib.shake_128(repr(parts).encode()).digest(8), "big")


def long_enough(*texts: str) -> tuple[str, ...]:
    return tuple(dict.fromkeys(text for text in texts if len(text) >= TEXT_MIN))


@functools.cache
def bytes_of(node: int, number: int, count: int, version: int) -> tuple[bytes, tuple[str, ...]]:
    """Returns a token, and the texts by which it can be recognised.

    The first two bytes show the node and the number: n1's first token begins with 6130 in hex.
    Letters follow, because JSON does not escape them. The version bits make it a valid uuid.
    """
    value = bytearray(hashlib.shake_128(repr((node, number)).encode()).digest(max(count, 9)))
    value[:8] = bytes([(0x60 + node) % 256, 0x30 + number,
                       *(ord(string.ascii_lowercase[one % 26]) for one in value[2:8])])
    value[6], value[8] = 16 * version + 1 + value[6] % 15, 0x80 | value[8] & 0x3f
    token = bytes(value[:count])
    heads = [one.decode().rstrip("=")[:TEXT_MIN] for one in (
        base64.b64encode(token), base64.urlsafe_b64encode(token), base64.b32encode(token),
        base64.b16encode(token))]
    numbers = [str(int.from_bytes(token[:32], "big")), str(int.from_bytes(token[:32], "little"))]
    return token, long_enough(token.hex()[:TEXT_MIN], token.hex()[-TEXT_MIN:], *heads, *numbers,
                              token[:TEXT_MIN].decode("latin-1"))


def new_bytes(count: int, version: int = 4) -> bytes:
    number = next_number()
    token, texts = bytes_of(Tokens.node, number, count, version)
    Tokens.drawn.append((number, texts))
    return token


def number_of(key: object, start: int, width: int) -> int:
    """Returns a number from the upper half of the range that does not look like a timestamp."""
    for attempt in range(20):
        digest = hashlib.shake_128(repr((key, attempt)).encode()).digest(width.bit_length())
        value = start + width - 1 - int.from_bytes(digest, "big") % (width // 2)
        if not timestamps.scale_of(value, 0) and not timestamps.IN_TEXT.search(digits_of(value)):
            break
    return value


def new_number(start: int, width: int) -> int:
    number = next_number()
    value = number_of((Tokens.node, number), start, width)
    Tokens.drawn.append((number, long_enough(digits_of(value), f"{abs(value):x}"[:16])))
    return value


def new_letter(letters: Sequence[str]) -> str:
    if not Tokens.letters:
        Tokens.number_of_letters = next_number()
        Tokens.drawn.append((Tokens.number_of_letters, ()))
    place, number = len(Tokens.letters), Tokens.number_of_letters
    index = (Tokens.node, number)[place] if place < 2 else stable_hash(Tokens.node, number, place)
    Tokens.letters.append(letters[index % len(letters)])
    if len(Tokens.letters) % TEXT_MIN == 0:
        Tokens.drawn.append((number, ["".join(Tokens.letters[-TEXT_MIN:])]))
    return Tokens.letters[-1]
