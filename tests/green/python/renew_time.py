"""A Lease of Kubernetes that a node takes over if its renewTime is old enough."""
import sim.kubernetes

import datetime
import time

import urllib3
from kubernetes import client


def takes(api, name, patience):
    now = datetime.datetime.now(datetime.timezone.utc)
    try:
        lease = api.read_namespaced_lease("a", "b")
    except client.ApiException as error:
        return error.status == 404 and api.create_namespaced_lease(
            "b", {"metadata": {"name": "a"}, "spec": {"holderIdentity": name, "renewTime": now}})
    spec = lease.spec
    if spec.holder_identity != name and (now - spec.renew_time).total_seconds() < patience:
        return False
    spec.holder_identity, spec.renew_time = name, now
    return api.replace_namespaced_lease("a", "b", lease)


def start(host):
    api, until = client.CoordinationV1Api(), [0]

    def run():
        while True:
            try:
                has_lease = takes(api, host.name, host.settings["patience"])
                until[0] = time.monotonic() + 2 if has_lease else 0
            except (client.ApiException, urllib3.exceptions.HTTPError):
                until[0] = 0
            time.sleep(1)

    return sim.Node(run=run, leads=lambda: time.monotonic() < until[0])


sim.main("lease", start, store=sim.kubernetes.Store(stamps=True), settings={"patience": 2})
