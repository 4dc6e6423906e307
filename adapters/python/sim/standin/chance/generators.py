"""Replaces `random`, `secrets` and `os.urandom`.

These functions guess whether a draw is an id, a choice among a few values, or a number that may
become a duration. sources.py then decides its value.
"""
import os
import random
import secrets
import sys
from typing import Any

from ...base import patching
from ...base.patching import Patch
from ...clock import timestamps
from ...clock.interface import Time
from ...clock.readings import WALL_EPOCH
from ...sched.scheduler import Scheduler
from .. import jitter
from . import tokens
from .sources import Draws, is_plain, seed_of, with_range
from .tokens import stable_hash

SHARED: Any = getattr(random, "_inst")  # The functions of `random` use this generator.
real_randrange: Any = random.Random.randrange
real_choice: Any = random.Random.choice
real_choices: Any = random.Random.choices
real_sample: Any = random.Random.sample


def set_seed(generator: Any, a: object = None, version: int = 2) -> None:
    vars(generator).pop("_fixed", None)
    Draws.source.reseed(generator)
    if a is not None and timestamps.distance_of(a) is None:
        generator._fixed = stable_hash(a), 0  # The 0 is the number of the next token.
    elif type(a) is int and timestamps.scale_of(a) == (WALL_EPOCH, "s"):
        # Two nodes may start in the same second, and then draw the same ids.
        generator._fixed = None, 0


def can_try_all(generator: object, count: int) -> bool:
    return (1 < Time.clock.explored_width(count) <= jitter.FEW and seed_of(generator) is None
            and Scheduler.current is not Scheduler.outside)


def fraction(generator: object) -> Any:
    return Draws.source.fraction(generator)


def below(generator: object, bound: int) -> int:
    return 0 if bound < 2 else Draws.source.below(generator, bound)


def token_bytes(count: int) -> bytes:
    return Draws.source.system_bytes(count)


def randbytes(generator: object, n: int) -> bytes:
    return Draws.source.generator_bytes(generator, n)


def randrange(generator: object, start: Any, stop: Any = None, step: Any = 1) -> Any:
    start, stop = (0, start) if stop is None and step == 1 else (start, stop)
    start, stop = jitter.plain(start), jitter.plain(stop)
    if is_plain() or not type(start) is type(stop) is type(step) is int or step < 1:
        return real_randrange(generator, start, stop, step)
    count = -((start - stop) // step)
    if count >= tokens.WIDE and step == 1:
        return Draws.source.wide_number(generator, start, count)
    if can_try_all(generator, count):
        return jitter.one_of(range(start, stop, step))
    value = real_randrange(generator, start, stop, step)
    return value if count >= tokens.WIDE else with_range(start, start + (count - 1) * step, value)


def are_letters(population: Any) -> bool:
    if isinstance(population, str):
        return len(population) >= 4
    return (isinstance(population, (list, tuple)) and len(population) >= 10
            and all(isinstance(one, str) and len(one) == 1 for one in population))


def choice(generator: object, seq: Any) -> Any:
    if not is_plain():
        if are_letters(seq):
            return Draws.source.letter(generator, seq)
        if can_try_all(generator, len(seq)):
            return seq[jitter.one_of(range(len(seq)))]
    return real_choice(generator, seq)


def choices(generator: object, population: Any, weights: Any = None, *, cum_weights: Any = None,
            k: int = 1) -> Any:
    if not is_plain() and weights is None and cum_weights is None and are_letters(population):
        return [Draws.source.letter(generator, population) for _ in range(k)]
    return real_choices(generator, population, weights, cum_weights=cum_weights, k=k)


def sample(generator: object, population: Any, k: int, *, counts: Any = None) -> Any:
    if is_plain() or counts or not are_letters(population) or not 0 <= k <= len(population):
        return real_sample(generator, population, k, counts=counts)
    left = list(population)
    return [left.pop(left.index(Draws.source.letter(generator, left))) for _ in range(k)]


def bits(generator: object, k: int) -> int:
    if is_plain():
        return int.from_bytes(token_bytes((k + 7) // 8), "big") >> -k % 8
    return below(generator, 1 << k)


def stand_ins() -> list[Patch]:
    def set_state(generator: Any, state: Any) -> None:
        vars(generator).update(_fixed=state)

    draws = {"random": fraction, "_randbelow": below, "getrandbits": bits, "randrange": randrange,
             "randbytes": randbytes, "choice": choice, "choices": choices, "sample": sample}
    if sys.version_info >= (3, 14):  # The real randint no longer calls randrange.
        draws["randint"] = lambda generator, a, b: generator.randrange(a, b + 1)
    methods: dict[str, Any] = {**draws, "seed": set_seed, "setstate": set_state,
                               "getstate": lambda generator: vars(generator).get("_fixed")}
    of_os = {"urandom": token_bytes, "getrandom": lambda size, flags=0: token_bytes(size)}
    system = getattr(secrets, "_sysrand")
    return [*((random.Random, name, one) for name, one in methods.items()),
            *((random.SystemRandom, name, one) for name, one in draws.items()),
            *((random, name, one.__get__(SHARED)) for name, one in methods.items()
              if name != "_randbelow"),
            (secrets, "choice", choice.__get__(system)),
            (secrets, "randbits", bits.__get__(system)),
            *((os, name, of_os[name]) for name in patching.any_of(os, *of_os))]
