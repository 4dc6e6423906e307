"""The adapter of elector.py."""
import sim.kubernetes

from elector import Elector
from kubernetes import client, config


def start(host):
    config.load_incluster_config()
    elector = Elector(host.name, client.CoreV1Api(), host.settings["idle"],
                      host.settings["deadline"])
    return sim.Node(run=elector.run, leads=elector.leads)


sim.main("electing", start, store=sim.kubernetes.Store(),
         settings={"idle": False, "deadline": True})
