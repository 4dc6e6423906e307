"""Marks the bounds that only leave other runs out, while the step itself could really happen.

A proof must mention them. A simulation tries only some runs anyway, so they do not void its run.
"""
import wire


class OmittedRuns(str):
    """Marks the text of such a bound."""


def omit_runs(text: str) -> None:
    wire.bound(OmittedRuns(text))


def other_bounds() -> list[str]:
    return [one for one in wire.WireStep.bounds if not isinstance(one, OmittedRuns)]
