"""The base of all stores, and the calls that reach one."""
from collections.abc import Sequence
from typing import Any

from wire import Json

from .state.registry import make_opaque


class CallFailed(ConnectionError):
    """The call has failed. It may have taken effect, or may still do so."""


class Unsupported(Exception):
    """`serve` raises Unsupported(what, advice) for a call that it cannot imitate, and changes
    nothing. The caller refuses the reply, since only the caller knows the user's line."""


class Store:
    """A service that all nodes call. All that changes must be in `data`, which is its state."""

    data: Any = None
    has_stamps = False  # whether time stamps travel in calls and replies
    numbers_dates = False  # whether clients only compare the dates in texts for equality
    is_fenced = False  # whether to count grants and protected writes
    tells_renewals = False  # whether a reply has "renews" if its call has extended the lease
    hides: Sequence[str] = ()
    read_types: Sequence[str] = ()  # calls of these types change nothing, and so leave no orphan
    settings: Json = {}

    def assumes(self, settings: Json) -> list[str]:
        return []

    def start(self) -> None:
        """Sets `data` to its first value."""
        raise NotImplementedError

    def arrive(self, body: Json) -> None:
        """A call is about to be served. The clock may advance within its tick, and end a lease."""

    def serve(self, src: str, body: Json) -> Json:
        """Returns the reply. With fencing, `"write"` in it says whether a protected write was
        accepted; the replies to other calls lack that member."""
        raise NotImplementedError

    def tick(self) -> None:
        """The clock has advanced."""

    def extra_span_ticks(self) -> int:
        """A store whose clock may lag must let its stamps age for that much longer."""
        return 0

    def end_step(self) -> None:
        """A node's step is over. A fake may refuse here what its client has left undone."""

    def view(self) -> Json:
        return {}

    def grant(self) -> Any:
        """For fencing: returns a value that changes with each grant, or None if nobody holds it."""
        return None

    def counters(self) -> dict[str, int]:
        """For fencing: returns the whole numbers outside the protected data, by their places."""
        return {}

    def is_about_lease(self, body: Json) -> bool:
        """For fencing: says whether the call that was served last may have read the lease."""
        return True

    def values_in(self, body: Json) -> Sequence[Any]:
        """For fencing: returns the values of a call among which a token may be."""
        return ()


make_opaque(Store)
