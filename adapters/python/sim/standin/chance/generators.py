"""The stand-ins for `random`, `secrets`, `os.urandom`, `uuid`, and what names a machine.

A real generator would never repeat a state. So a draw is near the middle of its range, where each
node has a value of its own. tokens.py makes the values that are meant to be unique, and jitter.py
follows those that become durations. What a generator with a fixed seed gives depends on that seed,
and not on the node. In real time, real_chance.py makes all draws.
"""
import hashlib
import os
import platform
import random
import secrets
import socket
import sys
import uuid
from collections.abc import Callable, Sequence
from typing import Any

from . import import_draws, jitter, lazy_ids, stamps, tokens
from .choice import Kind, choose, may_withdraw, meet
from .clock import WALL_EPOCH, Clock
from .exits import Life
from .places import is_service, owner_of, refuse
from .real_chance import RealChance
from .scheduler import Scheduler
from .tokens import Tokens, noise

NARROW = 16  # a wider range may serve as an id, so the nodes draw different numbers from it
SEEDED_TOKENS = 4  # a generator with a fixed seed cycles through so many
SHARED: Any = getattr(random, "_inst")  # behind the functions of `random`
real_randrange: Any = random.Random.randrange
real_choice: Any = random.Random.choice
real_choices: Any = random.Random.choices
real_sample: Any = random.Random.sample


class Chance:
    is_importing = True
    open_draws: list[jitter.Draw] = []  # of an import
    # For edition 1, in which a token depends on the node, the thread and the step's earlier ones.
    tokens_in_step = 0
    cycle = 1  # the setting `tokens`
    turn = 0  # where in that cycle the node is; a part of the state


def is_plain() -> bool:
    """Says whether to draw as edition 1 does. So do the store and the first import."""
    if not Chance.is_importing:
        lazy_ids.note_draw()
    elif Tokens.node == 0:
        import_draws.note(sys._getframe(1))
    return Life.edition == 1 or Tokens.node == 0


def set_seed(generator: Any, a: object = None, version: int = 2) -> None:
    vars(generator).pop("_fixed", None)
    RealChance.forget(generator)
    if a is not None and stamps.distance_of(a) is None:
        generator._fixed = noise(a), 0  # the seed, and the number of its next token
    elif type(a) is int and stamps.scale_of(a) == (WALL_EPOCH, "s"):
        generator._fixed = None, 0  # two nodes may start in one second, and then draw the same ids


def has_own_ids(generator: object) -> bool:
    fixed = getattr(generator, "_fixed", None)
    return not fixed or fixed[0] is None and Life.edition < 4


def seed_of(generator: object) -> int | None:
    fixed = getattr(generator, "_fixed", None)
    return fixed[0] if fixed else None


def next_seeded(generator: Any) -> tuple[int, int]:
    key: tuple[int, int] = generator._fixed
    generator._fixed = key[0], (key[1] + 1) % SEEDED_TOKENS
    return key


def end_of_range() -> int:
    """Returns 0 for the middle, or as a choice 1 for the lowest value and 2 for the highest."""
    if Tokens.node:  # what the first import draws is drawn again
        meet(Kind.RANDOM_NUMBER)
    return 0 if Scheduler.current is Scheduler.outside else choose(Kind.END_OF_RANGE, 3)


def with_range(low: int, high: int, value: float) -> Any:
    if Clock.jumps or low == high:  # among peers, any timer may fire at any time
        return value
    draw = jitter.Draw(low, high, value)
    may_withdraw(draw)
    if Chance.is_importing:
        Chance.open_draws.append(draw)
    return jitter.number(draw, isinstance(value, int))


def can_try_all(generator: object, count: int) -> bool:
    return (1 < count <= jitter.FEW and not Clock.jumps and seed_of(generator) is None
            and Scheduler.current is not Scheduler.outside)


def fraction(generator: object) -> Any:
    if RealChance.takes(generator):
        return RealChance.fraction(generator)
    if is_plain():
        return (0.5 + Tokens.node * 2**-40, 0.0, 1 - 2**-40)[end_of_range()]
    seed = seed_of(generator)
    own = Tokens.node * 2**-13 if seed is None else seed % 2**20 * 2**-30
    return with_range(0, 1, (0.5 + own, own * 2**-20, 1 - 2**-40 - own * 2**-20)[end_of_range()])


def below(generator: object, bound: int) -> int:
    if bound < 2:
        return 0
    if RealChance.takes(generator):
        return RealChance.below(generator, bound)
    seed = None if is_plain() else seed_of(generator)
    if bound >= tokens.WIDE and not is_plain():
        return wide_number(generator, 0, bound)
    own = Tokens.node if seed is None else seed % (bound // 4 + 1)
    return ((bound // 2 + own * (bound > NARROW)) % bound, 0, bound - 1)[end_of_range()]


def wide_number(generator: object, start: int, width: int) -> int:
    if RealChance.takes(generator):
        return RealChance.below(generator, width, start)
    if has_own_ids(generator):
        return tokens.new_number(start, width)
    return tokens.number_of(next_seeded(generator), start, width)


def randrange(generator: object, start: Any, stop: Any = None, step: Any = 1) -> Any:
    start, stop = (0, start) if stop is None and step == 1 else (start, stop)
    start, stop = jitter.plain(start), jitter.plain(stop)
    if is_plain() or not type(start) is type(stop) is type(step) is int or step < 1:
        return real_randrange(generator, start, stop, step)
    count = -((start - stop) // step)
    if count >= tokens.WIDE and step == 1:
        return wide_number(generator, start, count)
    if can_try_all(generator, count):
        return jitter.one_of(range(start, stop, step))
    value = real_randrange(generator, start, stop, step)
    return value if count >= tokens.WIDE else with_range(start, start + (count - 1) * step, value)


def are_letters(population: Any) -> bool:
    if isinstance(population, str):
        return len(population) >= 4
    return (isinstance(population, (list, tuple)) and len(population) >= 10
            and all(isinstance(one, str) and len(one) == 1 for one in population))


def letter(generator: Any, letters: Sequence[str]) -> str:
    if RealChance.takes(generator):
        return letters[RealChance.below(generator, len(letters))]
    if has_own_ids(generator):
        return tokens.new_letter(letters)
    if not Tokens.seeded_letters:
        next_seeded(generator)
    Tokens.seeded_letters += 1
    return letters[noise(generator._fixed, Tokens.seeded_letters) % len(letters)]


def choice(generator: object, seq: Any) -> Any:
    if not is_plain():
        if are_letters(seq):
            return letter(generator, seq)
        if can_try_all(generator, len(seq)):
            return seq[jitter.one_of(range(len(seq)))]
    return real_choice(generator, seq)


def choices(generator: object, population: Any, weights: Any = None, *, cum_weights: Any = None,
            k: int = 1) -> Any:
    if not is_plain() and weights is None and cum_weights is None and are_letters(population):
        return [letter(generator, population) for _ in range(k)]
    return real_choices(generator, population, weights, cum_weights=cum_weights, k=k)


def sample(generator: object, population: Any, k: int, *, counts: Any = None) -> Any:
    if is_plain() or counts or not are_letters(population) or not 0 <= k <= len(population):
        return real_sample(generator, population, k, counts=counts)
    left = list(population)
    return [left.pop(left.index(letter(generator, left))) for _ in range(k)]


def plain_token() -> tuple[int, int, int, int]:
    Chance.tokens_in_step += 1
    Chance.turn = (Chance.turn + 1) % Chance.cycle
    return Tokens.node, Scheduler.current.number, Chance.tokens_in_step, Chance.turn


def token_bytes(count: int) -> bytes:
    if RealChance.takes(None):
        return RealChance.some_bytes(None, count)
    if is_plain():
        return hashlib.shake_128(repr(plain_token()).encode()).digest(count)
    return tokens.new_bytes(count)


def randbytes(generator: object, n: int) -> bytes:
    if RealChance.takes(generator):
        return RealChance.some_bytes(generator, n)
    if is_plain():
        return token_bytes(n)[::1 if isinstance(generator, random.SystemRandom) else -1]
    if has_own_ids(generator):
        return tokens.new_bytes(n)
    return hashlib.shake_128(repr(next_seeded(generator)).encode()).digest(n)


def bits(generator: object, k: int) -> int:
    if is_plain():
        return int.from_bytes(token_bytes((k + 7) // 8), "big") >> -k % 8
    return below(generator, 1 << k)


def uuid_of(version: int) -> uuid.UUID:
    if RealChance.takes(None):
        return uuid.UUID(bytes=RealChance.some_bytes(None, 16), version=version)
    if is_plain():
        head = "".join(f"{number % 256:02x}" for number in plain_token())
        return uuid.UUID(head + "0" * 24, version=version)
    return uuid.UUID(bytes=tokens.new_bytes(16, version))


def new_uuid(*_: object, **__: object) -> uuid.UUID:
    return uuid_of(4)


class TimedUuid(uuid.UUID):
    """A real uuid6 or uuid7 grows with the time. A token does not, since it is used again."""

    __slots__ = ()

    def __lt__(self, _: object = None) -> Any:
        refuse(f"the time or the order of a uuid{self.version} is used",
               "keep a timestamp or a counter beside the id")

    __le__ = __gt__ = __ge__ = __lt__
    time: Any = property(__lt__)


def uuid_stand_ins() -> list[tuple[Any, str, Any]]:
    real_uuid8: Any = getattr(uuid, "uuid8", None)

    def uuid8(a: int | None = None, b: int | None = None, c: int | None = None) -> Any:
        return uuid_of(8) if a is b is c is None else real_uuid8(a, b, c)

    return [(uuid, "uuid1", new_uuid), (uuid, "uuid4", new_uuid), (uuid, "uuid8", uuid8),
            (uuid, "uuid6", lambda node=None, clock_seq=None: TimedUuid(int=uuid_of(6).int)),
            (uuid, "uuid7", lambda: TimedUuid(int=uuid_of(7).int))]


def by_node(real: Callable[..., Any], own: Callable[..., Any]) -> Callable[..., Any]:
    return lambda *args: real(*args) if is_plain() else own(*args)


def machine_stand_ins() -> list[tuple[Any, str, Any]]:
    real_uname, real_pid, real_platform = os.uname, os.getpid, platform.uname
    inherited = os.environb.get(b"HOSTNAME")
    variable: Any = type(os.environ).__getitem__

    def name(given: str = "") -> str:
        return given or Scheduler.host.name

    def uname() -> os.uname_result:
        system, _, *rest = real_uname()
        return os.uname_result((system, name(), *rest))

    def fresh_platform() -> Any:
        setattr(platform, "_uname_cache", None)
        return real_platform()

    def pid() -> int:
        # Loggers and pools ask for it too, which is no reason to import anything again.
        caller = sys._getframe(1)
        if Chance.is_importing and (owner_of(caller.f_code.co_filename) == "runtime"
                                    or is_service(caller)):
            return real_pid()
        return real_pid() if is_plain() else 1000 + Tokens.node

    def environment(self: Any, key: str) -> Any:
        if key == "HOSTNAME" and self._data.get(b"HOSTNAME") == inherited:  # the adapter may set it
            return variable(self, key) if is_plain() else name()
        return variable(self, key)

    return [(socket, "gethostname", by_node(socket.gethostname, name)),
            (socket, "getfqdn", by_node(lambda given="": given or socket.gethostname(), name)),
            (os, "uname", by_node(real_uname, uname)), (platform, "uname", fresh_platform),
            (os, "getpid", pid), (type(os.environ), "__getitem__", environment),
            (uuid, "getnode", by_node(lambda: 2 << 40, lambda: (2 << 40) + Tokens.node))]


def stand_ins() -> list[tuple[Any, str, Any]]:
    def set_state(generator: Any, state: Any) -> None:
        vars(generator).update(_fixed=state)

    draws = {"random": fraction, "_randbelow": below, "getrandbits": bits, "randrange": randrange,
             "randbytes": randbytes, "choice": choice, "choices": choices, "sample": sample}
    if sys.version_info >= (3, 14):  # the real one no longer calls randrange
        draws["randint"] = lambda generator, a, b: generator.randrange(a, b + 1)
    methods: dict[str, Any] = {**draws, "seed": set_seed, "setstate": set_state,
                               "getstate": lambda generator: vars(generator).get("_fixed")}
    system = getattr(secrets, "_sysrand")
    return [*((random.Random, name, one) for name, one in methods.items()),
            *((random.SystemRandom, name, one) for name, one in draws.items()),
            *((random, name, one.__get__(SHARED)) for name, one in methods.items()
              if name != "_randbelow"),
            (secrets, "choice", choice.__get__(system)),
            (secrets, "randbits", bits.__get__(system)), (os, "urandom", token_bytes),
            (os, "getrandom", lambda size, flags=0: token_bytes(size)),
            *uuid_stand_ins(), *machine_stand_ins()]
