"""Names the cause if a view depends on an object behind `functools.cache`.

The state omits these caches, so one state may then have two views. Scrutineer would refuse that
too, but it cannot know the cause.
"""
from wire import Json

from ..base.failures import refuse
from ..base.places import line_of_function
from ..clock import timestamps
from .node_party import NodeParty


class CacheGuard:
    def __init__(self) -> None:
        self.views: dict[int, Json] = {}  # The keys are digests of states.

    def check(self, party: NodeParty, digest: int) -> None:
        caches = party.imported.globals.caches if party.imported else ()
        if not caches:
            return
        view = timestamps.to_wire(party.view(), False, "the view")
        used = [one for one in caches if one.cache_info().currsize]
        if self.views.setdefault(digest, view) != view and used:
            names = " or ".join(f"`{one.__name__}` ({line_of_function(one.__wrapped__)})"
                                for one in used)
            for cache in used:  # Otherwise the changed object would reach the next start.
                cache.cache_clear()
            refuse(f"one state has two views, and the state omits the cache of {names}",
                   "if a cached object changes, keep it in a global instead")
