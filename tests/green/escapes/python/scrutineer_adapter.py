import sim

import service


def start(host):
    node = service.Elector(host.name)
    return sim.Node(run=node.run, view=lambda: {"role": node.role, "term": 1})


sim.main("escapes", start)
