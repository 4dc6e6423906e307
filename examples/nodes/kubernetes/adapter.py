"""kubernetes.leaderelection with its ConfigMapLock, unchanged."""
import contextlib
import threading

import sim.kubernetes
from kubernetes import config
from kubernetes.leaderelection import electionconfig, leaderelection
from kubernetes.leaderelection.resourcelock.configmaplock import ConfigMapLock
from urllib3.exceptions import HTTPError


def start(host: sim.Host) -> sim.Node:
    config.load_incluster_config()
    started, stopped = threading.Event(), threading.Event()
    times = (host.settings[name] for name in ("lease", "deadline", "retry"))
    election = leaderelection.LeaderElection(electionconfig.Config(
        ConfigMapLock("lock", "default", host.name), *times, started.set, stopped.set))

    def run() -> None:
        # A connection error ends this thread. The leader's work is no daemon, so it goes on.
        with contextlib.suppress(HTTPError):
            election.run()

    # A client that has lost the lease never stands again. Its pod ends, and gets a restart.
    return sim.Node(run=run, view=lambda: {
        "role": "exited" if stopped.is_set() else "leader" if started.is_set() else "follower"})


sim.main("kubernetes", start, store=sim.kubernetes.Store(connection_errors=False),
         sentence="kubernetes.leaderelection on a ConfigMap",
         settings={"lease": 15, "deadline": 10, "retry": 2})
