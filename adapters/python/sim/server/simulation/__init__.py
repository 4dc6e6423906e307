"""Runs an incarnation of a simulation: it only goes forward, and dumps no state.

The first comment of programs/simulation/cluster/reply.h is the contract. Read incarnation.py first.
"""
from ...base.patching import RUNS_WHOLE_CLIENTS
from ...stores.calls import Calls
from ..node_party import NodeParty
from ..store_party import StoreParty
from .incarnation import SimulatedHost, Simulation, compact_json
from .lease import SimulatedClient, SimulatedStore
from .peer import SimulatedPeer
from .whole_client import SimulatedWholeClient

__all__ = ["SimulatedHost", "Simulation", "compact_json", "simulate"]


def simulate(party: NodeParty | StoreParty, host: SimulatedHost) -> Simulation:
    """Replaces the clock, the random source and the policy of a search until the next start."""
    if isinstance(party, StoreParty):
        return SimulatedStore(party, host)
    if not Calls.store:
        return SimulatedPeer(party, host)
    return (SimulatedWholeClient if RUNS_WHOLE_CLIENTS else SimulatedClient)(party, host)
