"""Simulates a store and its nodes. They keep the ticks, the calls and the inputs of a search."""
from wire import Json

from ... import clock
from ...clock.interface import Time
from ...stores.calls import Calls
from ..node_party import NodeParty
from ..store_party import StoreParty
from .incarnation import SimulatedHost, SimulatedNode, Simulation

# Floats add this exactly, a datetime shows it, and a wait that it shortens still has whole ticks.
FRACTION_S = 2**-13


def take_clusters_time(request: Json) -> None:
    """A timestamp then means the same to all parties, so it may lie inside a stored value."""
    if "ticks" in request:
        Time.ticks, Time.clock.has_shared_epoch = request["ticks"], True
        if Calls.store and Calls.store.needs_decimals:
            Time.clock.fraction_s = FRACTION_S


class SimulatedClient(SimulatedNode):
    def __init__(self, party: NodeParty, host: SimulatedHost) -> None:
        super().__init__(party, host)
        Time.clock = clock.LeaseClock()

    def run(self, request: Json) -> None:
        if not self.party.imported:
            take_clusters_time(request)
        if request["type"] != "wait":
            self.party.handle(request)

    def add_offers(self, answer: Json) -> None:
        if not self.party.imported:
            answer["inputs"] = ["begin"]
        for name, (strand, value, is_urgent) in self.party.offers().items():
            if value is not None or not strand.preempted:
                answer.setdefault("due" if is_urgent else "inputs", []).append(name)


class SimulatedStore(Simulation):
    def __init__(self, party: StoreParty, host: SimulatedHost) -> None:
        super().__init__(host)
        self.party, Time.clock = party, clock.LeaseClock()

    def is_possible(self, request: Json) -> bool:
        return request["type"] in ("tick", "deliver", "wait")

    def take(self, request: Json) -> None:
        take_clusters_time(request)
        if request["type"] == "wait":
            self.party.renews = None
        else:
            self.party.handle(request)

    def outlook(self) -> Json:
        report = self.party.report()
        return self.if_changed(report.pop("view")) | report
