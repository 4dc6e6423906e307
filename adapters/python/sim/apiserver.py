"""Lets Scrutineer play the API server of Kubernetes. Each node finds what a pod would find.

Only a simulation can run this store. sim.kubernetes also allows proofs, for one client.
"""
import json
import os

from wire import Json

from . import store
from .clock.readings import WALL_EPOCH
from .network import tls
from .server.environment import ENVIRONMENT, INHERITED
from .standin.files import aliases

ACCOUNT = "/var/run/secrets/kubernetes.io/serviceaccount/"
CONFIG = {"apiVersion": "v1", "kind": "Config", "current-context": "sim",
          "clusters": [{"name": "sim", "cluster": {"server": "https://store"}}],
          "users": [{"name": "sim", "user": {"token": "token"}}],
          "contexts": [{"name": "sim", "context": {
              "cluster": "sim", "user": "sim", "namespace": "default"}}]}


class Store(store.Store):
    """`objects` maps paths to what exists at the start. A path without a name adds its resource."""

    has_sockets = True

    def __init__(self, objects: dict[str, Json] | None = None) -> None:
        self.hosted = {"kubernetes": {"objects": objects or {}, "epoch": WALL_EPOCH}}


tls.install()
VARIABLES = {"KUBERNETES_SERVICE_HOST": "store", "KUBERNETES_SERVICE_PORT": "443",
             "KUBECONFIG": os.path.expanduser("~/.kube/config")}
for variables in ENVIRONMENT, INHERITED:
    variables.update({name.encode(): os.fsencode(one) for name, one in VARIABLES.items()})
aliases.provide({VARIABLES["KUBECONFIG"]: json.dumps(CONFIG), ACCOUNT + "token": "token",
                 ACCOUNT + "namespace": "default", ACCOUNT + "ca.crt": "certificate"})
