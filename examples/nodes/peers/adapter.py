"""The election of election.py, among peers and without a store."""
import sim
from election import Voter


def start(host: sim.Host) -> sim.Node:
    save = host.store if host.settings["saves"] else lambda _: None
    voter = Voter(host.name, host.peers, host.send, save, host.load())
    return sim.Node(run=voter.run, on_message=voter.receive, view=lambda: {
        "role": voter.role, "term": voter.term, "voted_for": voter.voted_for})


sim.main("peers", start, settings={"saves": True}, sentence="an election with threads and timers")
