"""Simulates a node whose clients run unpatched. It has real timers, and sockets to the store."""
from wire import Json

from ... import clock
from ...network import store_sockets
from ...network.calls import Network
from .peer import SimulatedPeer


class SimulatedWholeClient(SimulatedPeer):
    clock_class = clock.WholeClientClock

    def finish_start(self) -> None:
        """The store shares the clock, so Scrutineer fires the timers of the adapter's `start`."""

    def takes_input(self, name: str) -> bool:
        return True

    def add_offers(self, answer: Json) -> None:
        super().add_offers(answer)
        if not self.party.imported:
            answer["inputs"] = ["begin"]

    def report(self) -> Json:
        answer = super().report()
        store_sockets.flush()
        if Network.socket_events:
            answer["sockets"] = store_sockets.events()
        return answer
