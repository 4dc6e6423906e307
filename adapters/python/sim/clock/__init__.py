"""Simulates time. Other packages use the interface in interface.py, and never ask for its kind.

In a search, ticking.py serves nodes with a store, and jumping.py serves peers. simulated.py adapts
both to a simulation.
"""
from .interface import Time
from .jumping import JUMP_S, JumpingClock
from .simulated import LeaseClock, PeerClock, WholeClientClock
from .ticking import TickingClock

__all__ = ["LeaseClock", "PeerClock", "WholeClientClock", "configure", "restart"]


def configure(tick_s: float | None, rounds_up: bool = False) -> None:
    """Chooses the program's clock. A program without a tick gets the jumping clock."""
    Time.clock = Time.search_clock = TickingClock() if tick_s else JumpingClock()
    Time.tick_s, Time.rounds_up = tick_s or JUMP_S, rounds_up
    # Floats cannot add tenths exactly. An extra microsecond decides all ties in the same way.
    Time.stride_s = Time.tick_s if Time.tick_s * 8 % 1 == 0 else Time.tick_s + 1e-6


def restart() -> None:
    Time.clock, Time.ticks = Time.search_clock, 0


configure(1.0)  # Imports may read the clock before sim.main has chosen one.
