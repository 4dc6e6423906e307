"""Turns the waits between a client's own retries into whole ticks.

These waits are often random and far shorter than a tick. To round each one up would give false
alarms, and to drop each one would hide that ten of them take seconds. So the waits of one command
are added up, and a tick may pass whenever their longest sum has reached another whole tick.
"""
import math
import random
from collections.abc import Callable
from types import ModuleType

from .. import choice
from ..clock.interface import Time
from ..sched.scheduler import pick
from ..standin import jitter


class End:
    """Stands in for the module `random`, and draws the lower (0) or the upper end (1)."""

    def __init__(self, side: int) -> None:
        self.side = side

    def random(self) -> float:
        return self.side

    def uniform(self, *ends: float) -> float:
        return ends[self.side]


def waits_at(side: int, module: ModuleType, waits: Callable[[], list[float]]) -> list[float]:
    # Only some versions of urllib3 have this member, so each connection.py checks for it.
    setattr(module, "random", End(side))
    try:
        # A user's own backoff draws from the usual stand-in, whose numbers carry their range.
        return [max(one.ends()[side] if isinstance(one, jitter.Drawn) else one, 0)
                for one in waits()]
    finally:
        setattr(module, "random", random)


def ticks_in(waits: list[float]) -> int:
    return math.floor(sum(waits) / Time.tick_s + jitter.SLACK)


def ticks_of_last(module: ModuleType, waits: Callable[[], list[float]]) -> range:
    """Returns the ticks that the latest wait may take.

    `waits` computes all waits of this command so far, and draws from `module.random`.
    """
    shortest, longest = (waits_at(side, module, waits) for side in (0, 1))
    if Time.clock.is_between_ticks(sum(longest)):
        choice.note_fixed(choice.Kind.BACKOFF)
    ends = [ticks_in(some) - ticks_in(some[:-1]) for some in (shortest, longest)]
    return range(min(ends), max(ends) + 1)


def pick_seconds(ticks: range) -> float:
    """Scrutineer tries each number of ticks, so this may end the step."""
    if len(ticks) == 1:
        return ticks[0] * Time.tick_s
    name = pick(*map(jitter.name_of, ticks))
    return ticks[list(map(jitter.name_of, ticks)).index(name)] * Time.tick_s
