"""Defines the base class of stores. Subclass it to simulate a service of your own."""
from collections.abc import Sequence
from typing import Any

from wire import Json

from .state.registry import make_opaque

TRIMMED_CACHE_MAX = 2000


class CallFailed(ConnectionError):
    """The call has failed. It may have taken effect, or may still do so."""


class Unsupported(Exception):
    """`serve` raises Unsupported(what, advice) for a call that it cannot simulate.

    The store must not have changed. The calling node reports the refusal, since only it knows the
    user's line.
    """


class Store:
    """All nodes call this service. It must keep all that changes in `data`, which is its state."""

    data: Any = None
    has_stamps = False  # Calls and replies may contain timestamps.
    numbers_dates = False  # Clients compare the dates in texts only for equality.
    needs_decimals = False  # In a simulation, the clock never shows a whole second.
    is_fenced = False  # The runtime counts grants and protected writes.
    tells_renewals = False  # A reply has "renews" if its call has extended the lease.
    hides: Sequence[str] = ()
    # Calls of these types change nothing, so they cannot take effect late.
    read_types: Sequence[str] = ()
    settings: Json = {}
    # If set, Scrutineer itself plays the store, and these members of `hello` describe it.
    hosted: Json = {}
    has_sockets = False  # Simulations run the unpatched clients of such a store.
    shows_terms = False  # The view of such a store has `term` and `write_term`.
    lacked_methods = ""  # A refusal also lists the calls of methods that match this pattern.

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
        """Returns how many ticks beyond the setting `memory` the store's timestamps keep ageing.

        A store that rounds its clock down needs this, because it sees a deadline pass late.
        """
        return 0

    def end_step(self) -> None:
        """Runs after each step of a node, and may refuse what the client has left unfinished."""

    def trim_caches(self) -> None:
        """Runs at each start of a simulation, whose ids never repeat and would fill any cache."""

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
