"""The stand-ins for `random`, `secrets`, `os.urandom` and `uuid`.

A real generator would never repeat a state. So a draw is near the middle of its range, and a token
depends only on the node, the thread, and how many tokens the step has drawn.
"""
import hashlib
import os
import random
import uuid
from typing import Any

from .scheduler import Scheduler

NARROW = 16  # a wider range may serve as an id, so the nodes draw different numbers from it


class Chance:
    node = 0
    tokens_in_step = 0
    cycle = 1  # the setting `tokens`
    turn = 0  # where in that cycle the node is; a part of the state


def end_of_range() -> int:
    """Returns 0 for the middle, or as a choice 1 for the lowest value and 2 for the highest."""
    return 0 if Scheduler.current is Scheduler.outside else Scheduler.host.choose(3)


def fraction(_: object = None) -> float:
    return (0.5 + Chance.node * 2**-40, 0.0, 1 - 2**-40)[end_of_range()]


def below(_: object, bound: int) -> int:
    if bound < 2:
        return 0
    return ((bound // 2 + Chance.node * (bound > NARROW)) % bound, 0, bound - 1)[end_of_range()]


def next_token() -> tuple[int, int, int, int]:
    Chance.tokens_in_step += 1
    Chance.turn = (Chance.turn + 1) % Chance.cycle
    return Chance.node, Scheduler.current.number, Chance.tokens_in_step, Chance.turn


def token_bytes(count: int) -> bytes:
    return hashlib.shake_128(repr(next_token()).encode()).digest(count)


def bits(count: int) -> int:
    return int.from_bytes(token_bytes((count + 7) // 8), "big") >> -count % 8


def new_uuid(*_: object, **__: object) -> uuid.UUID:
    """Begins with the node and the thread, so that a trace shows whose token it is."""
    return uuid.UUID("{:02x}{:02x}{:02x}{:02x}".format(*(n % 256 for n in next_token())) + "0" * 24,
                     version=4)


def stand_ins() -> list[tuple[Any, str, Any]]:
    methods = {"random": fraction, "_randbelow": below, "getrandbits": lambda _, count: bits(count)}
    return [*((kind, name, method) for kind in (random.Random, random.SystemRandom)
              for name, method in methods.items()),
            (random, "random", fraction), (random, "getrandbits", bits),
            (os, "urandom", token_bytes), (uuid, "uuid1", new_uuid), (uuid, "uuid4", new_uuid)]
