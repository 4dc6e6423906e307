"""Simulates ConfigMaps and Leases. Importing this module connects the Kubernetes client to them.

A resourceVersion counts up for ever, and a counter modulo n would accept a stale write. So the
store keeps one bit for each client: that client's name for the current version. A write clears all
bits. A client's next call gets the opposite of the bit that it holds, so a lost reply does no harm.
The client's side turns each new bit into a made-up version, and only its newest can be current.

That is exact while a node makes one call at a time, and a second call is refused. An orphan is a
failed call that still reaches the store later. Its bit is outdated, so it may succeed where
Kubernetes would refuse it. That adds runs and removes none. A Read leaves no orphan, because its
bit would make the client take an old copy for the current one.

A simulation needs no finite states. Its "bits" never repeat, so it refuses a stale orphan too.
"""
from wire import Json

from . import store
from .standin.chance.sources import Draws
from .stores import calls, lease_times
from .stores.kubernetes.connection import connect_clients
from .stores.kubernetes.patches import patched
from .stores.kubernetes.requests import LAST_SEEN, NO_VERSION, STALE, holder_in


class Store(store.Store):
    """With `stamps`, calls may carry the times of a Lease. They never carry dates in texts."""

    numbers_dates = True
    hides = ("record", "bit", "name", "new_bit")
    read_types = ("Read",)
    lacked_methods = (r"(?!(read|create|replace|patch)_namespaced_(lease|config_map))"
                      r"(read|create|replace|patch|list|delete|get)_namespaced_\w+")
    tells_renewals = True

    def __init__(self, stamps: bool = False, connection_errors: bool = True) -> None:
        self.has_stamps = self.needs_decimals = stamps
        self.settings = {"connection_errors": {"default": connection_errors},
                         **calls.ERROR_SETTINGS}

    def assumes(self, settings: Json) -> list[str]:
        return ["clients compare versions, and dates in texts, only for equality",
                "each write changes the version, and all dates in texts that others read",
                "a stale version is refused, except that an orphan's may be accepted",
                "to connect takes no time",
                calls.assumption_on_errors(settings, "the status 429 or 500, or a reset"),
                *([] if settings["connection_errors"] else
                  ["a failed call is an HTTP error, never a connection error (connection_errors)"])]

    def is_election(self, request: Json) -> bool:
        return True

    def start(self) -> None:
        self.data, self.rejections = {}, lease_times.Rejections()

    def serve(self, src: str, body: Json) -> Json:
        found = self.data.get(body["name"])
        if "has_bad_time" in body and (found or "changes" not in body):
            self.rejections.add()
            return {"type": "Invalid" if "changes" in body else "BadRequest"}
        if found and "changes" in body:
            body = {**body, "record": patched(found["record"], body["changes"])}
            if body["record"] is None or is_stale(body.get("tests"), found, src, body):
                return {"type": "Invalid"}
        if reason := rejection_reason(found, src, body):
            return {"type": reason}
        renews = bool(found and "record" in body and is_renewal(found["record"], body["record"]))
        if body["type"] != "Read":
            found = self.data[body["name"]] = {"record": body["record"], "bits": {}}
            self.rejections.has_success |= "spec" in body["record"]
        bit = found["bits"].setdefault(
            src, body.get("new_bit") or Draws.source.other_than(body["bit"]))
        return {"type": "OK", "holder": holder_in(found["record"]), "record": found["record"],
                "bit": bit, "renews": renews}

    def view(self) -> Json:
        holders = (holder_in(found["record"]) for _, found in sorted(self.data.items()))
        return {"holder": next(filter(None, holders), None)}


def is_stale(version: str | None, found: Json, src: str, call: Json) -> bool:
    return version == STALE or version == LAST_SEEN and found["bits"].get(src) != call["bit"]


def rejection_reason(found: Json | None, src: str, call: Json) -> str | None:
    """Returns the API's reason for rejecting a call, or None.

    A Lease differs from a ConfigMap: Replace needs a version, and creates a missing Lease.
    """
    verb, version, spec = call["type"], call.get("version"), call.get("record", {}).get("spec")
    if not found and verb != "Create" and not spec:
        return "NotFound"
    if found and verb in ("Replace", "Patch"):
        if version == NO_VERSION and spec:
            return "Invalid"
        if is_stale(version, found, src, call):
            return "Conflict"
    if spec and isinstance(seconds := spec["lease_duration_seconds"], int) and seconds <= 0:
        return "Invalid"
    if verb == "Create" and version:
        return "InternalError"
    return "AlreadyExists" if verb == "Create" and found else None


def is_renewal(old: Json, new: Json) -> bool:
    """Any write that keeps the holder renews. So does one to a ConfigMap with no known holder."""
    return holder_in(old) == holder_in(new) and (holder_in(new) is not None or "spec" not in new)


connect_clients(Store)
