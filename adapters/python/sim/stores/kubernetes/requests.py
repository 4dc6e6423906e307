"""Turns the client's HTTP requests into calls to the store, and the replies into the API's JSON.

sim/kubernetes.py explains the bit that replaces a version.
"""
import datetime
import json
import re
import urllib.parse
from typing import Any

from kubernetes import client

from wire import Json

from ...base.failures import refuse
from ...base.replacing import refuse_call
from ...base.unsupported import refuse_options
from ...clock.readings import Datetime
from ...standin.chance.sources import Draws
from ...state.dump import DATE
from .. import lease_times
from ..calls import Calls
from .patches import Change, changes_in, patched, refuse_patch

PATH = re.compile(r".*/(?:api/v1|apis/coordination.k8s.io/v1)/namespaces/([^/]+)/"
                  r"(configmaps|leases)(?:/([^/]+))?")
KINDS = {"configmaps": ("ConfigMap", "v1"), "leases": ("Lease", "coordination.k8s.io/v1")}
VERBS = {"GET": "Read", "POST": "Create", "PUT": "Replace", "PATCH": "Patch"}
HARMLESS_OPTIONS = ("pretty", "fieldManager", "fieldValidation")
SPEC_NAMES: dict[str, str] = client.V1LeaseSpec.attribute_map  # The values are the API's names.
TIMES = ("acquire_time", "renew_time")
HOLDER = re.compile(r'holder_?identity\\*": \\*"([^"\\]+)', re.IGNORECASE)
# These placeholders pass through the client's JSON and the user's texts, so only a pattern can
# recognise them.
MADE_UP_DATE = re.compile(r"\(made-up date")
MADE_UP_VERSION = re.compile(r"\(made-up version")
ANY_DATE = re.compile(rf"{DATE}|{MADE_UP_DATE.pattern} \d+\)")
# The member `version` of a call has one of these values.
NO_VERSION, LAST_SEEN, STALE = "none", "last seen", "stale"
LEFT_OUT = "(date)"


def holder_in(record: Json) -> str | None:
    match = HOLDER.search(json.dumps(record, default=str))
    return match[1] if match else None


def with_texts(value: Any, change: Any) -> Any:
    if isinstance(value, dict):
        return {key: with_texts(part, change) for key, part in value.items()}
    return change(value) if isinstance(value, str) else value


class MadeUp:
    """Makes placeholders. The state records only which are equal, so it omits the counter."""

    @classmethod
    def text(cls, what: str) -> str:
        return f"(made-up {what} {Draws.source.serial()})"

    @classmethod
    def time(cls) -> str:
        """Returns a time that can be parsed, but is too old to count as a timestamp."""
        return Datetime.fromtimestamp(Draws.source.serial(), datetime.timezone.utc).isoformat()


def time_of(text: Any) -> datetime.datetime:
    try:
        time = Datetime.fromisoformat(text)
        if time.tzinfo:
            return time
    except (TypeError, ValueError):
        pass
    refuse("a time of a Lease has no zone or is malformed, which the API server rejects",
           "pass a datetime such as datetime.now(timezone.utc)")


def record_of(kind: str, body: Json, compares_times: bool) -> Json:
    record = {name: body["metadata"].get(name) for name in ("annotations", "labels")}
    if kind == "ConfigMap":
        record["data"] = body.get("data")
        if body.get("binaryData") or body.get("immutable"):
            refuse_call("a ConfigMap has binary_data, or is immutable",
                        "the fake keeps only its data")
    else:
        spec = {name: (body.get("spec") or {}).get(key) for name, key in SPEC_NAMES.items()}
        record["spec"] = {name: time_of(one) if name in TIMES and one and not compares_times
                          else one for name, one in spec.items()}
    return {name: one for name, one in record.items() if one}


class Request:
    """Covers all attempts of one request. The state has this object, not the client's frames.

    With `compares_times`, the caller only tests the times of a Lease for equality. The call then
    omits them, as it omits dates in texts, and a reader gets placeholders.
    """

    has_bad_time = False

    def __init__(self, method: str, url: str, text: str | None, compares_times: bool) -> None:
        parts = urllib.parse.urlsplit(url)
        match = PATH.fullmatch(urllib.parse.unquote(parts.path))
        if not match or method not in VERBS or (method == "POST") == bool(match[3]):
            refuse_call(f"{method} {parts.path} is called",
                        "the fake can read, create, replace and patch a ConfigMap or a Lease; "
                        "sim.apiserver has more")
        self.verb, self.compares_times = VERBS[method], compares_times
        refuse_options(self.verb.lower(), {
            re.sub("([A-Z])", r"_\1", name).lower(): one
            for name, one in urllib.parse.parse_qsl(parts.query) if name not in HARMLESS_OPTIONS
        }, "leave it out")
        body = json.loads(text or "{}")
        metadata = body["metadata"] = body.get("metadata") or {}
        self.namespace, self.plural = match[1], match[2]
        self.name = match[3] or metadata.get("name")
        kind = KINDS[self.plural][0]
        self.record = None if method == "GET" else record_of(kind, body, compares_times)
        for name in TIMES:
            self.check_time((body.get("spec") or {}).get(SPEC_NAMES[name]))
        if not self.name:
            refuse_call(f"a {kind} has no name", "the fake does not generate one")
        self.version = self.age_of(metadata.get("resourceVersion"))
        self.limits: Any = None  # The pool notes its timeout here, and the retries that are left.

    def check_time(self, text: Any) -> None:
        if text and not (self.compares_times or lease_times.is_accepted(text)):
            self.has_bad_time = True

    def age_of(self, version: str | None) -> str:
        is_newest = version == self.seen()["version"]
        return NO_VERSION if not version else LAST_SEEN if is_newest else STALE

    def key(self) -> str:
        return f"{KINDS[self.plural][0]} {self.namespace}/{self.name}"

    def seen(self) -> Json:
        seen: Json = Calls.kept.get(self.key(), {"bit": None, "version": None})
        return seen

    def call(self) -> Json:
        body: Json = {"type": self.verb, "name": self.key(), "bit": self.seen()["bit"]}
        if self.record is not None:
            body["record"] = without_dates(self.record)
            body["holder"] = holder_in(self.record)
        if self.verb == "Replace" or self.version != NO_VERSION:
            body["version"] = self.version
        if self.has_bad_time:
            body["has_bad_time"] = True
        return body

    def record_in(self, reply: Json) -> Json:
        return self.record or with_dates(reply["record"])

    def take(self, reply: Json) -> Json:
        """Takes a reply of the type OK, and returns the object."""
        if reply["bit"] != self.seen()["bit"] or self.verb == "Patch":
            Calls.kept[self.key()] = {"bit": reply["bit"], "version": MadeUp.text("version"),
                                      "record": self.record_in(reply)}
        record, (kind, api) = dict(self.seen()["record"]), KINDS[self.plural]
        metadata = {name: record.pop(name) for name in ("annotations", "labels") if name in record}
        metadata.update(name=self.name, namespace=self.namespace,
                        resourceVersion=self.seen()["version"])
        if "spec" in record:
            record["spec"] = {SPEC_NAMES[name]: self.text_of_time(one) if name in TIMES else one
                              for name, one in record["spec"].items() if one is not None}
        return {"kind": kind, "apiVersion": api, "metadata": metadata, **record}

    def text_of_time(self, time: Any) -> Any:
        if isinstance(time, str) != self.compares_times:
            refuse_call("both LeaseLock and other code use a Lease",
                        "the fake has made up its times")
        return time if self.compares_times else time.isoformat()


class Patch(Request):
    def __init__(self, url: str, text: str, content_type: str, compares_times: bool) -> None:
        super().__init__("PATCH", url, None, compares_times)
        self.record, self.tested = None, NO_VERSION
        self.changes: list[Change] = []
        for operation, path, value in changes_in(json.loads(text), content_type):
            if path != ["metadata", "resourceVersion"] or not value:
                self.add(operation, path, value)
            elif operation == "test":
                self.tested = self.age_of(value)
            else:
                self.version = self.age_of(value)

    def add(self, operation: str, path: list[str], value: Any) -> None:
        place, own = "/".join(path), "spec" if self.plural == "leases" else "data"
        if path[:2] in (["metadata", "annotations"], ["metadata", "labels"]):
            path = path[1:]
        elif path[:1] != [own]:
            refuse_patch(f"the path {place}")
        if len(path) > 2 or "$" in place or len(path) == 1 and operation == "test":
            refuse_patch(f"a {operation} of {place}")
        if len(path) == 1 and isinstance(value, dict):
            self.changes.append((operation, path, {}))
            for name, part in value.items():
                self.add("add", [*place.split("/"), name], part)
            return
        if path[0] == "spec" and path[1:]:
            path = ["spec", next((one for one, key in SPEC_NAMES.items() if key == path[1]), "")]
            if not path[1]:  # The server drops a member that it does not know.
                return None if operation in ("merge", "add") else refuse_patch(f"the path {place}")
        is_number = place in ("spec/leaseDurationSeconds", "spec/leaseTransitions")
        if value is not None and (len(path) == 1 or type(value) is not (int if is_number else str)):
            refuse_patch(f"a value of the wrong type in {place}")
        if value is not None and path[0] == "spec" and path[1] in TIMES and not self.compares_times:
            text, value = value, time_of(value)
            self.check_time(None if operation == "test" else text)
        if operation == "test" and without_dates(value) != value:
            refuse_patch("a test of a text with a date")
        self.changes.append((operation, path, value))

    def call(self) -> Json:
        """Even an orphan may succeed, so its version gets a name that the client cannot hold."""
        return {**super().call(), "new_bit": Draws.source.unique_bytes(4).hex(),
                **({} if self.tested == NO_VERSION else {"tests": self.tested}),
                "changes": [(*one[:2], without_dates(one[2])) for one in self.changes]}

    def record_in(self, reply: Json) -> Json:
        """The writer gets its own dates back."""
        record = reply["record"]
        own = [("merge", path, value) for _, path, value in self.changes if isinstance(value, str)
               and record.get(path[0], {}).get(path[1]) == without_dates(value)]
        return patched(with_dates(record), own) or {}


def without_dates(value: Any) -> Any:
    return with_texts(value, lambda text: ANY_DATE.sub(LEFT_OUT, text))


def with_dates(record: Json) -> Json:
    date = MadeUp.text("date")  # Code that tries to parse this date is refused.
    filled: Json = with_texts(record, lambda text: text.replace(LEFT_OUT, date))
    time, spec = MadeUp.time(), filled.get("spec", {})
    spec.update({name: time for name in TIMES if isinstance(spec.get(name), str)})
    return filled
