"""Simulates time. Other packages use the interface in interface.py, and never ask for its kind.

ticking.py serves nodes with a store, jumping.py serves peers, and real.py serves the runs in which
recovery waits for a leader. simulated.py adapts the first and the last to a simulation.
"""
from .interface import Time
from .jumping import JUMP_S, JumpingClock
from .real import RealClock
from .simulated import LeaseClock, PeerClock
from .ticking import TickingClock

__all__ = ["LeaseClock", "PeerClock", "RealClock", "begin_real_time", "configure", "restart"]


def configure(tick_s: float | None, rounds_up: bool = False) -> None:
    """Chooses the program's clock. A program without a tick gets the jumping clock."""
    Time.clock = Time.search_clock = TickingClock() if tick_s else JumpingClock()
    Time.tick_s, Time.rounds_up = tick_s or JUMP_S, rounds_up
    # Floats cannot add tenths exactly. An extra microsecond decides all ties in the same way.
    Time.stride_s = Time.tick_s if Time.tick_s * 8 % 1 == 0 else Time.tick_s + 1e-6


def restart() -> None:
    Time.clock, Time.ticks = Time.search_clock, 0


def begin_real_time() -> RealClock | None:
    """Switches to real time until the next restart. Returns None if the clock has ticks."""
    if not isinstance(Time.clock, JumpingClock):
        return None
    Time.clock = real = RealClock()
    return real


configure(1.0)  # Imports may read the clock before sim.main has chosen one.
