"""Kubernetes' ConfigMaps and Leases as the store. Importing this file connects the client to it.

A resourceVersion counts up for ever, and a counter modulo n would accept a stale write. So the
store keeps one bit for each client: that client's name for the current version. A write clears all
bits. A client's next call gets the opposite of the bit that it holds, so a lost reply does no harm.
The client's side turns each new bit into a made-up version, and only its newest can be current.

That is exact while a node makes one call at a time, and a second call is refused. An orphan has an
outdated bit, so it may succeed where Kubernetes would refuse it. That adds runs and removes none.
"""
import functools
import http
import json
import re
from typing import Any

import urllib3
from kubernetes import client, config
from kubernetes.client.rest import ApiException

from wire import Json

from . import store
from .kubernetes_gaps import Metadata, Version, check_options, close_gaps
from .places import refuse
from .scheduler import Scheduler, pick
from .state import DATE, make_opaque
from .store import Calls

CODES = {"OK": 200, "NotFound": 404, "AlreadyExists": 409, "Conflict": 409, "Invalid": 422,
         "InternalError": 500, "Timeout": 504}
HOLDER = re.compile(r'holder_?identity\\*": \\*"([^"\\]+)', re.IGNORECASE)
ANY_DATE = re.compile(DATE + r"|\(made-up date \d+\)")
LEFT_OUT = "(date)"
CONFIGURATION = client.Configuration()  # each object would make its own, which is slow


class Store(store.Store):
    """With `stamps`, the times of a Lease travel. Dates in texts never do."""

    numbers_dates = True
    hides = ("record", "bit", "name")
    tells_renewals = True

    def __init__(self, stamps: bool = False, connection_errors: bool = True) -> None:
        self.has_stamps = stamps
        self.settings = {"connection_errors": {"default": connection_errors}}

    def assumes(self, settings: Json) -> list[str]:
        return ["clients compare versions, and dates in texts, only for equality",
                "each write changes the version, and all dates in texts that others read",
                "a stale version is refused, except that an orphan's may be accepted",
                *([] if settings["connection_errors"] else
                  ["a failed call is an HTTP error, never a connection error (connection_errors)"])]

    def start(self) -> None:
        self.data = {}

    def serve(self, src: str, body: Json) -> Json:
        found = self.data.get(body["name"])
        if reason := objection(found, src, body):
            return {"type": reason}
        renews = bool(found and "record" in body and is_renewal(found["record"], body["record"]))
        if body["type"] != "Read":
            found = self.data[body["name"]] = {"record": body["record"], "bits": {}}
        return {"type": "OK", "holder": holder_in(found["record"]), "record": found["record"],
                "bit": found["bits"].setdefault(src, int(not body["bit"])), "renews": renews}

    def view(self) -> Json:
        holders = (holder_in(found["record"]) for _, found in sorted(self.data.items()))
        return {"holder": next(filter(None, holders), None)}


def objection(found: Json | None, src: str, call: Json) -> str | None:
    """Unlike that of a ConfigMap, the Replace of a Lease needs a version, or creates the Lease."""
    verb, version, spec = call["type"], call.get("version"), call.get("record", {}).get("spec")
    if not found and verb != "Create" and not spec:
        return "NotFound"
    if found and verb == "Replace":
        if version == "none" and spec:
            return "Invalid"
        if version == "stale" or version == "last seen" and found["bits"].get(src) != call["bit"]:
            return "Conflict"
    if spec and isinstance(seconds := spec["lease_duration_seconds"], int) and seconds <= 0:
        return "Invalid"
    if verb == "Create" and version:
        return "InternalError"
    return "AlreadyExists" if verb == "Create" and found else None


def holder_in(record: Json) -> str | None:
    match = HOLDER.search(json.dumps(record, default=str))
    return match[1] if match else None


def is_renewal(old: Json, new: Json) -> bool:
    """Each write changes the version. In a ConfigMap, the holder may be under any name."""
    return holder_in(old) == holder_in(new) and (holder_in(new) is not None or "spec" not in new)


def with_texts(value: Any, change: Any) -> Any:
    if isinstance(value, dict):
        return {key: with_texts(part, change) for key, part in value.items()}
    return change(value) if isinstance(value, str) else value


def member(value: Any, name: str) -> Any:
    """Reads a model of the client, or a dict with the API's names."""
    if not isinstance(value, dict):
        return getattr(value, name, None)
    return value.get(re.sub("_(.)", lambda match: match[1].upper(), name), value.get(name))


def record_of(kind: str, body: Any) -> Json:
    record = {name: member(member(body, "metadata"), name) for name in ("annotations", "labels")}
    if kind == "ConfigMap":
        record["data"] = member(body, "data")
        if member(body, "binary_data") or member(body, "immutable"):
            refuse("a ConfigMap has binary_data, or is immutable", "the fake keeps only its data")
    else:
        record["spec"] = {name: member(member(body, "spec"), name)
                          for name in client.V1LeaseSpec.attribute_map}
        if any(isinstance(record["spec"][name], str) for name in ("acquire_time", "renew_time")):
            refuse("a Lease has its times as texts", "pass them as datetime")
    copy: Json = with_texts({name: one for name, one in record.items() if one}, str)
    return copy


def model_of(kind: str, namespace: str, name: str, seen: Json) -> Any:
    record, shared = with_texts(seen["record"], str), {"local_vars_configuration": CONFIGURATION}
    metadata = Metadata(
        name=name, namespace=namespace, resource_version=Version(seen["version"]),
        annotations=record.get("annotations"), labels=record.get("labels"), **shared)
    if kind == "ConfigMap":
        return client.V1ConfigMap(api_version="v1", kind=kind, metadata=metadata,
                                  data=record.get("data"), **shared)
    return client.V1Lease(api_version="coordination.k8s.io/v1", kind=kind, metadata=metadata,
                          spec=client.V1LeaseSpec(**record["spec"], **shared), **shared)


class MadeUp:
    """The state has only which made-up texts are equal, so this counter is no part of it."""

    count = 0

    @classmethod
    def text(cls, what: str) -> str:
        cls.count += 1
        return f"(made-up {what} {cls.count})"


def exchange(request: Json, timeout: Any) -> Json:
    """Returns a reply of the type OK, or raises what the real client raises."""
    if Calls.open:
        refuse("a node makes two calls to Kubernetes at once", "the fake's versions allow only one")
    try:
        reply = store.call(request, timeout[-1] if isinstance(timeout, tuple) else timeout)
    except TimeoutError:
        raise urllib3.exceptions.ReadTimeoutError(None, "store", "Read timed out.") from None
    except store.CallFailed:
        reply = None
    if reply is None:
        if (Scheduler.host.settings["connection_errors"]
                and pick("http_error", "connection_error") == "connection_error"):
            raise urllib3.exceptions.MaxRetryError(None, "store")
        reply = {"type": "Timeout"}
    if reply["type"] != "OK":
        error = ApiException(CODES[reply["type"]], http.HTTPStatus(CODES[reply["type"]]).phrase)
        error.headers = {"Content-Type": "application/json"}
        reason = {} if reply["type"] == "InternalError" else {"reason": reply["type"]}
        error.body = json.dumps({"kind": "Status", "status": "Failure", "code": error.status,
                                 **reason, "message": error.reason})
        raise error
    return reply


def access(verb: str, kind: str, namespace: str, name: str, body: Any, options: Json) -> Any:
    store.need_store(Store)
    check_options(verb, options)
    if not name:
        refuse(f"a {kind} has no name", "the fake does not generate one")
    key, record = f"{kind} {namespace}/{name}", None
    seen = Calls.kept.get(key, {"bit": None, "version": None})
    request: Json = {"type": verb, "name": key, "bit": seen["bit"]}
    if verb != "Read":
        record = record_of(kind, body)
        request["record"] = with_texts(record, lambda text: ANY_DATE.sub(LEFT_OUT, text))
        request["holder"] = holder_in(record)
    version = member(member(body, "metadata"), "resource_version")
    if verb == "Replace" or version:
        is_newest = version == seen["version"]
        request["version"] = "none" if not version else "last seen" if is_newest else "stale"
    reply = exchange(request, options.get("_request_timeout"))
    if key not in Calls.kept or reply["bit"] != Calls.kept[key]["bit"]:
        date = MadeUp.text("date")  # it cannot be parsed, so code that tries to fails visibly
        Calls.kept[key] = {
            "bit": reply["bit"], "version": MadeUp.text("version"),
            "record": record or with_texts(reply["record"], lambda s: s.replace(LEFT_OUT, date))}
    return model_of(kind, namespace, name, Calls.kept[key])


def read(kind: str, _: object, name: str, namespace: str, **options: Any) -> Any:
    return access("Read", kind, namespace, name, None, options)


def create(kind: str, _: object, namespace: str, body: Any, **options: Any) -> Any:
    name = member(member(body, "metadata"), "name")
    return access("Create", kind, namespace, name, body, options)


def replace(kind: str, _: object, name: str, namespace: str, body: Any, **options: Any) -> Any:
    return access("Replace", kind, namespace, name, body, options)


def refuse_call(_: object, path: str, method: str, *__: object, **___: object) -> None:
    refuse(f"{method} {path} is called",
           "the fake can read, create and replace a ConfigMap or a Lease")


def connect_clients() -> None:
    def method_of(function: Any, kind: str) -> Any:
        return functools.wraps(function)(lambda *args, **more: function(kind, *args, **more))

    def make_client(self: Any, *_: object, **__: object) -> None:
        self.configuration, self.client_side_validation, self._pool = CONFIGURATION, True, None
        self.default_headers, self.cookie, self.pool_threads = {"User-Agent": "python"}, None, 1

    def copy_configuration(self: Any, *_: object, **__: object) -> None:
        self.__dict__.update(vars(CONFIGURATION))

    for api, kind, word in ((client.CoreV1Api, "ConfigMap", "config_map"),
                            (client.CoordinationV1Api, "Lease", "lease")):
        for function in (read, create, replace):
            setattr(api, f"{function.__name__}_namespaced_{word}", method_of(function, kind))
    client.ApiClient.__init__, client.ApiClient.call_api = make_client, refuse_call
    for module in config, config.kube_config, config.incluster_config:
        for name in list(vars(module)):
            if re.fullmatch(r"load_(kube_|incluster_)?config(_from_dict)?", name):
                setattr(module, name, lambda *_, **__: None)  # new_client_from_config calls these
    client.Configuration.__init__ = copy_configuration
    client.Configuration.get_default_copy = client.Configuration
    make_opaque(client.ApiClient, client.Configuration)
    close_gaps()


connect_clients()
