"""The adapter of identity.py, for chance_test.py."""
import sim
from identity import Elector


def start(host):
    elector = Elector()
    return sim.Node(view=lambda: vars(elector))


sim.main("imported", start)
