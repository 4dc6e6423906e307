"""What the store does with a request, and what it reports."""
from typing import Any

import wire
from wire import Json

from . import stamps
from .state import Dumper
from .store import Fencing, Store


class StoreParty:
    def __init__(self, store: Store) -> None:
        self.store = store
        self.fencing = Fencing() if store.is_fenced else None

    def handle(self, request: Json) -> None:
        if request["type"] == "start":
            self.store.start()
        elif request["type"] == "tick":
            self.store.tick()
        else:
            return self.serve(request["src"],
                              stamps.from_wire(request["body"], request.get("age", 0)))
        if self.fencing:
            self.fencing.follow(self.store.grant(), None)

    def serve(self, src: str, body: Json) -> None:
        heard = body.pop("grant") if self.fencing else 0
        reply = dict(self.store.serve(src, body))
        if self.fencing:
            self.fencing.follow(self.store.grant(), src)
            self.fencing.sign(src, heard, reply)
        if not wire.WireStep.is_replay:
            wire.wire_send(src, stamps.to_wire(reply, self.store.has_stamps, "the store's reply"))

    def state(self, dumper: Dumper) -> Any:
        return dumper.members({"data": self.store.data, "fencing": self.fencing})

    def report(self) -> Json:
        view = self.store.view()
        if self.fencing:
            view = {**view, "term": self.fencing.term, "write_term": self.fencing.write_term}
        return {"view": view}
