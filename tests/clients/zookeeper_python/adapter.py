"""Runs elector.py."""
import sim
import sim.zookeeper

from elector import Elector


def start(host: sim.Host) -> sim.Node:
    elector = Elector(host.name)
    return sim.Node(run=elector.run, view=lambda: {
        "role": "leader" if elector.is_leader else "follower"})


sim.main("kazoo", start, store=sim.zookeeper.Store(lease="/leader"))
