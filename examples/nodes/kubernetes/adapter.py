"""kubernetes.leaderelection with its ConfigMapLock, unchanged."""
import contextlib
import threading

import sim.kubernetes
from kubernetes.leaderelection import electionconfig, leaderelection
from kubernetes.leaderelection.resourcelock.configmaplock import ConfigMapLock
from urllib3.exceptions import HTTPError


def start(host: sim.Host) -> sim.Node:
    started, stopped = threading.Event(), threading.Event()
    times = (host.settings[name] for name in ("lease", "deadline", "retry"))
    election = leaderelection.LeaderElection(electionconfig.Config(
        ConfigMapLock("lock", "default", host.name), *times, started.set, stopped.set))

    def run() -> None:
        # A connection error ends this thread. The leader's work is no daemon, so it goes on.
        with contextlib.suppress(HTTPError):
            election.run()

    return sim.Node(run=run, leads=lambda: started.is_set() and not stopped.is_set())


sim.main("kubernetes", start, store=sim.kubernetes.Store(connection_errors=False),
         sentence="kubernetes.leaderelection on a ConfigMap",
         settings={"lease": 15, "deadline": 10, "retry": 2})
