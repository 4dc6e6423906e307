"""Makes the calls that the test spells out by inputs, as calls.go does."""
import datetime
import json

import sim.kubernetes
from kubernetes import client
from sim import pick


def start(_):
    api, versions, view = client.CoordinationV1Api(), {}, {"outcome": ""}

    def call():
        verb, name = pick("get", "create", "update"), pick("a", "b")
        version, holder = pick("none", "first", "last"), pick("x", "y")
        seconds = int(pick("s0", "s4", "s15")[1:])
        body = {"metadata": {"name": name, "resourceVersion": versions.get(name + version)},
                "spec": {"holderIdentity": holder, "leaseDurationSeconds": seconds,
                         "renewTime": datetime.datetime.now(datetime.timezone.utc)}}
        if verb == "get":
            lease = api.read_namespaced_lease(name, "default")
        elif verb == "create":
            lease = api.create_namespaced_lease("default", body)
        else:
            lease = api.replace_namespaced_lease(name, "default", body)
        news = "" if lease.metadata.resource_version == versions.get(name + "last") else " new"
        versions[name + "last"] = lease.metadata.resource_version
        versions.setdefault(name + "first", lease.metadata.resource_version)
        return f"{lease.spec.holder_identity} {lease.spec.lease_duration_seconds}{news}"

    def run():
        while True:
            try:
                view["outcome"] = call()
            except client.ApiException as error:
                view["outcome"] = f"{error.status} {json.loads(error.body).get('reason', '')}"

    return sim.Node(run=run, view=view.copy)


sim.main("calls", start, store=sim.kubernetes.Store(stamps=True, connection_errors=False))
