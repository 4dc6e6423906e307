import sim
from voter import Voter


def start(host):
    voter = Voter(host.send, host.nodes[int(host.name[1]) % len(host.nodes)])
    return sim.Node(run=voter.run, leads=lambda: voter.leads, on_message=voter.receive)


sim.main("voter", start)
