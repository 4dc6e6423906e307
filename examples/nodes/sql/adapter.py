"""The election of election.py. The table `report` is what the lease protects."""
import sim.sql
from election import SCHEMA, Candidate


def start(host: sim.Host) -> sim.Node:
    candidate = Candidate(sim.sql.AsyncConnection(), host.name, host.settings["lease"],
                          host.settings["token"])
    return sim.Node(run=candidate.run, leads=candidate.leads)


store = sim.sql.Store(SCHEMA, holder="select holder from lease where until >= julianday('now')",
                      protects="report")
sim.main("sql", start, store=store, settings={"lease": 3, "token": True},
         sentence="an election on an SQL row, with a fencing token")
