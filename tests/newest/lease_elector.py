"""kubernetes.leaderelection with its LeaseLock, and a client that mistakes an error."""
import sim.kubernetes

import threading

from kubernetes import client, config
from kubernetes.leaderelection import electionconfig, leaderelection
from kubernetes.leaderelection.resourcelock.leaselock import LeaseLock


def start(host):
    config.load_incluster_config()
    leads = threading.Event()

    def elect():
        leaderelection.LeaderElection(electionconfig.Config(
            LeaseLock("lock", "default", host.name), host.settings["lease"], 2, 1,
            leads.set, leads.clear)).run()

    def create():
        try:
            client.CoordinationV1Api().create_namespaced_lease("ns", {"metadata": {"name": "a"}})
        except client.ApiException as error:
            if error.status == 409 or error.status >= 500:
                return
        leads.set()

    return sim.Node(run=create if host.settings["creates"] else elect, leads=leads.is_set)


sim.main("lease", start, store=sim.kubernetes.Store(connection_errors=False),
         settings={"lease": 4, "creates": False})
