"""Applies each request to the store, and reports the store's state and view."""
from typing import Any

import wire
from wire import Json

from ..clock import timestamps
from ..state.dump import Dumper
from ..store import Store, Unsupported
from ..stores.calls import REFUSED
from ..stores.fencing import Fencing


class StoreParty:
    def __init__(self, store: Store) -> None:
        self.store = store
        self.fencing = Fencing() if store.is_fenced else None
        self.renews: bool | None = None  # The answer has this as `renews`, unless it is None.

    def handle(self, request: Json) -> None:
        self.renews = None
        if request["type"] == "start":
            self.renews = False if self.store.tells_renewals else None
            self.store.start()
        elif request["type"] == "tick":
            self.store.tick()
        else:
            return self.serve(request["src"],
                              timestamps.from_wire(request["body"], request.get("age", 0)))
        if self.fencing:
            self.fencing.follow(self.store.grant(), None)

    def serve(self, src: str, body: Json) -> None:
        self.store.arrive(body)
        try:
            reply = (self.serve_fenced(self.fencing, src, body) if self.fencing
                     else dict(self.store.serve(src, body)))
        except Unsupported as unsupported:
            reply = {"type": "Refused", REFUSED: unsupported.args}
        if self.store.tells_renewals and reply.pop("renews", False):
            self.renews = True
        if not wire.WireStep.is_replay:
            reply = timestamps.to_wire(reply, self.store.has_stamps, "the store's reply")
            wire.wire_send(src, reply)

    def serve_fenced(self, fencing: Fencing, src: str, body: Json) -> Json:
        store, heard = self.store, body.pop("grant")
        fencing.follow(store.grant(), None)
        counters = store.counters() if fencing.may_have_tokens() else {}
        reply = dict(store.serve(src, body))
        has_won = fencing.follow(store.grant(), src)
        if has_won:
            fencing.note_tokens(counters, store.counters(), src)
        if reply.get("write"):
            fencing.write_term = (fencing.term if has_won else
                                  fencing.term_of_write(src, heard, store.values_in(body)))
        # The reply to a write, or to a call about other data, says nothing of the lease.
        shows_lease = "write" not in reply and store.is_about_lease(body)
        if has_won or shows_lease and src == fencing.holder:
            reply["grant"] = fencing.term
        return reply

    def state(self, dumper: Dumper) -> Any:
        return dumper.members({"data": self.store.data, "fencing": self.fencing})

    def report(self) -> Json:
        view = self.store.view()
        if self.fencing:
            view = {**view, "term": self.fencing.term, "write_term": self.fencing.write_term}
        return {"view": view} if self.renews is None else {"view": view, "renews": self.renews}
