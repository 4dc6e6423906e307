"""Numbers the grants of a lease, and finds the grant for which a protected write counts.

A write counts for its sender's grant whose token it carries. Without such a token it counts for the
last grant of which its sender had heard when it left. store.go has the same rule for Go.

The code under test never sees these numbers. A reply to the holder has the number of its grant, and
each call has the last number that its sender has heard. The tokens are the code's own: they are the
values of a counter in the store that each call that has won the lease has raised.
"""
from collections.abc import Sequence
from typing import Any


class Fencing:
    def __init__(self) -> None:
        self.term, self.write_term = 0, 0
        self.grant: Any = None
        self.holder: str | None = None
        self.tokens: dict[str, list[tuple[int, str]]] = {}  # each grant's value and its holder

    def follow(self, grant: Any, src: str | None) -> bool:
        """Returns whether src has won a new grant."""
        is_new = bool(grant is not None and grant != self.grant and src)
        if grant is None:
            self.holder = None
        elif is_new:
            self.term, self.holder = self.term + 1, src
        self.grant = grant
        return is_new

    def may_have_tokens(self) -> bool:
        return self.term == 0 or bool(self.tokens)

    def note_tokens(self, before: dict[str, int], after: dict[str, int], src: str) -> None:
        """Takes the counters from before and after the call that has won the newest grant."""
        known = self.tokens if self.term > 1 else {name: [] for name in after}
        self.tokens = {
            name: [*grants, (after[name], src)] for name, grants in known.items()
            if after.get(name, 0) > max([0, before.get(name, 0), *(one for one, _ in grants)])}

    def term_of_write(self, src: str, heard: int, values: Sequence[Any]) -> int:
        texts = set(map(str, values))
        terms = [term for grants in self.tokens.values()
                 for term, (token, holder) in enumerate(grants, 1)
                 if holder == src and str(token) in texts]
        # After a restart a node has heard of no grant, but its disk may have a token.
        return max([term for term in terms if term <= heard] or terms or [heard])
