"""In real time, a peer's clock stops jumping, and each timer takes as long as the code asks."""
import math

from .jumping import JumpingClock


class RealClock(JumpingClock):
    shortest_wait_s = 1e-4  # A loop around sleep(0) must not stop the clock.
    threads_max = 1000
    waiting_handlers_max = math.inf

    def __init__(self) -> None:
        self.begin_s, self.passed_s = super().elapsed_s(), 0.0

    def elapsed_s(self) -> float:
        return self.begin_s + self.passed_s

    def advance_to(self, passed_s: float) -> None:
        self.passed_s = max(self.passed_s, passed_s)

    def note_long_wait(self) -> None:
        """The run stays valid, because the request `long_timers` can end the wait."""
