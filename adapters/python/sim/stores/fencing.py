"""Numbers the grants of a lease, and finds the grant for which a protected write counts.

If a write carries a fencing token of its sender, it belongs to that token's grant. Otherwise it
belongs to the latest grant that the sender knew when it sent the write. Go has the same rule.

The code under test never sees the grants' numbers. A reply to the holder has the number of its
grant, and each call has the latest number that its sender knows. The tokens come from the code
itself: if every call that wins the lease raises some counter in the store, we take that counter's
values for tokens.
"""
from collections.abc import Sequence
from typing import Any


class Fencing:
    def __init__(self) -> None:
        self.term, self.write_term = 0, 0
        self.grant: Any = None
        self.holder: str | None = None
        # For each counter, this lists the value and the holder of every grant.
        self.tokens: dict[str, list[tuple[int, str]]] = {}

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
