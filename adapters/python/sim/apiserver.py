"""Simulates the API server of Kubernetes for any client. Each node finds what a pod would find.

sim.kubernetes allows proofs, but has only one client and few of its calls.
"""
import json
import os
import re
import time

from wire import Json, WireStep

from .server.environment import ENVIRONMENT, INHERITED
from .standin.files import aliases
from .store import Unsupported
from .stores.lease_times import Rejections
from .web import discovery, link
from .web.objects import Rejected, is_selected, member_at, merged, normalize, patched

PATH = re.compile(r"/(?:api|apis(?=/[^/]+/v))/((?:[^/]+/)??v\d\w*)(?:/namespaces/([^/]+))?/(\w+)"
                  r"(?:/([^/]+))?/?")
KINDS = {"leases": "Lease", "configmaps": "ConfigMap", "endpoints": "Endpoints", "events": "Event"}
OPTIONS = ("pretty fieldManager labelSelector fieldSelector watch resourceVersion timeout "
           "timeoutSeconds allowWatchBookmarks gracePeriodSeconds propagationPolicy")
ACCOUNT = "/var/run/secrets/kubernetes.io/serviceaccount/"
CONFIG = {"apiVersion": "v1", "kind": "Config", "current-context": "sim",
          "clusters": [{"name": "sim", "cluster": {"server": "https://store"}}],
          "users": [{"name": "sim", "user": {"token": "token"}}],
          "contexts": [{"name": "sim", "context": {
              "cluster": "sim", "user": "sim", "namespace": "default"}}]}
Key = tuple[str, str, str, str]  # A key has the API's version, a namespace, a resource and a name.


def key_of(path: str) -> Key:
    if not (found := PATH.fullmatch(path)):
        raise Unsupported(f"{path} is called", "no node has that address, and the API server has "
                          "neither that path nor subresources")
    return found[1], found[2] or "", found[3], found[4] or ""


class Store(link.WebStore):
    """`objects` maps paths to what exists at the start. Each adds its `kind` to those we play.

    `data` lists each write with the object before and after it. Its length is the latest version.
    """

    needs_decimals = True

    def __init__(self, objects: dict[str, Json] | None = None) -> None:
        super().__init__()
        self.first = {key_of(path): one for path, one in (objects or {}).items()}
        self.kinds = {key[2]: one["kind"] for key, one in self.first.items()} | KINDS
        self.discovery = discovery.answers(
            [(key[0], key[2], one["kind"], bool(key[1])) for key, one in self.first.items()])

    def assumes(self, settings: Json) -> list[str]:
        return ["only the nodes change objects, no read is stale, and no version is too old"]

    def is_election(self, request: Json) -> bool:
        return "/leases" in request.get("path", "")

    def overload(self, request: Json) -> Json:
        return Rejected("Timeout").reply()

    def start(self) -> None:
        self.data = [(("",) * 4, None, None)]  # To a client, the version 0 means any.
        self.rejections = Rejections()
        self.objects: dict[Key, Json] = {}
        for key, one in self.first.items():
            if key[3]:
                self.write(key, one)
        self.rejections.has_success = False

    def serve(self, src: str, body: Json) -> Json:
        if body["method"] == "GET" and (found := self.discovery.get(body["path"].rstrip("/"))):
            if "groups" in found:
                WireStep.notes.append("discovery has only the usual resources, and `objects`")
            return link.response(200, found)
        key, method = key_of(body["path"]), body["method"]
        link.allow_only(body["query"], OPTIONS, "a request to Kubernetes")
        if key[2] not in self.kinds:
            raise Unsupported(f"the resource {key[2]} is used", "give the Store what your cluster "
                              f'has, as in objects={{"{body["path"]}": {{"kind": ...}}}}')
        try:
            if method == "GET" and not key[3]:
                return self.select(key, body["query"], body.get("after"))
            return self.apply(method, key, json.loads(body["text"] or "{}"), body["format"])
        except Rejected as error:
            return error.reply()
        except (ValueError, LookupError, TypeError, AttributeError) as error:
            raise Unsupported(f"a request to {body['path']} is malformed", repr(error)) from error

    def apply(self, method: str, key: Key, given: Json, form: str) -> Json:
        if (method == "POST") == bool(key[3]) or "apply" in form:
            raise Unsupported(f"this {method} of {key[2]} is used", "the fake lacks it")
        if method == "POST":
            names = given["metadata"]
            key = *key[:3], names.get("name") or f"{names['generateName']}{len(self.data)}"
            if names.get("resourceVersion") or key in self.objects:
                raise Rejected("InternalError" if names.get("resourceVersion") else "AlreadyExists")
            return link.response(201, self.write(key, given))
        if not (old := self.objects.get(key)):
            if method != "PUT" or key[2] not in ("leases", "endpoints", "events"):
                raise Rejected("NotFound")
            if member_at(given, ["metadata", "uid"]):
                raise Rejected("Conflict")
            return link.response(201, self.write(key, given))
        if method == "GET":
            return link.response(200, old)
        new = patched(old, given, form) if method == "PATCH" else given
        wanted = new.get("preconditions" if method == "DELETE" else "metadata") or {}
        if method == "PUT" and wanted.get("name") != key[3]:
            raise Rejected("BadRequest")
        if any(wanted.get(one) and wanted[one] != old["metadata"][one]
               for one in ("uid", "resourceVersion")):
            raise Rejected("Conflict")
        if method == "DELETE":
            self.data.append((key, self.objects.pop(key), None))
            return link.response(200, {"kind": "Status", "apiVersion": "v1", "status": "Success"})
        if method == "PUT" and "." in key[0] and not wanted.get("resourceVersion"):
            raise Rejected("Invalid")
        try:
            return link.response(200, self.write(key, new))
        except Rejected as error:
            raise Rejected("Invalid") if method == "PATCH" else error

    def write(self, key: Key, given: Json) -> Json:
        old = self.objects.get(key)
        own = {"name": key[3], "namespace": key[1] or None, "resourceVersion": "",
               "uid": f"uid-{len(self.data)}", "creationTimestamp": time.strftime(
                   "%Y-%m-%dT%H:%M:%SZ", time.gmtime(0 if key in self.first else time.time()))}
        new: Json = merged(given, {"apiVersion": key[0], "kind": self.kinds[key[2]], "metadata": {
            name: old["metadata"].get(name) if old else one for name, one in own.items()}})
        if new["metadata"].get("finalizers") or new.get("immutable"):
            raise Unsupported("an object has finalizers, or is immutable", "the fake lacks both")
        normalize(new, self.rejections)
        self.rejections.has_success |= key[2] == "leases"
        if new != old:
            self.data.append((key, old, new))
            self.objects[key], new["metadata"]["resourceVersion"] = new, str(len(self.data))
        return new

    def select(self, key: Key, query: Json, after: list[int] | None) -> Json:
        def fits(place: Key, item: Json | None) -> bool:
            return place[2] == key[2] and key[1] in ("", place[1]) and is_selected(item, query)

        items = [one for place, one in sorted(self.objects.items()) if fits(place, one)]
        if query.get("watch", "0").lower() in ("0", "false"):
            return link.response(200, {
                "kind": self.kinds[key[2]] + "List", "apiVersion": key[0], "items": items,
                "metadata": {"resourceVersion": str(len(self.data))}})
        seen, end_s = after or (int(query.get("resourceVersion") or 0),
                                int(time.time()) + (int(query.get("timeoutSeconds", 0)) or 1800))
        events = [{"type": "ADDED", "object": one} for one in items if not seen]
        for version, (place, old, new) in enumerate(self.data[seen:] if seen else (), seen + 1):
            if fits(place, new):
                events.append({"type": "MODIFIED" if fits(place, old) else "ADDED", "object": new})
            elif fits(place, old):
                events.append({"type": "DELETED", "object": merged(
                    old, {"metadata": {"resourceVersion": str(version)}})})
        return link.response(200, *events, events=len(events),
                             **({"after": [len(self.data), end_s]} if time.time() < end_s else {}))

    def view(self) -> Json:
        holders = (member_at(one, ["spec", "holderIdentity"]) for one in self.objects.values())
        return {"holder": next(filter(None, holders), None)}


link.ignore_tls()
VARIABLES = {"KUBERNETES_SERVICE_HOST": "store", "KUBERNETES_SERVICE_PORT": "443",
             "KUBECONFIG": os.path.expanduser("~/.kube/config")}
for variables in ENVIRONMENT, INHERITED:
    variables.update({name.encode(): os.fsencode(one) for name, one in VARIABLES.items()})
aliases.provide({VARIABLES["KUBECONFIG"]: json.dumps(CONFIG), ACCOUNT + "token": "token",
                 ACCOUNT + "namespace": "default", ACCOUNT + "ca.crt": "certificate"})
