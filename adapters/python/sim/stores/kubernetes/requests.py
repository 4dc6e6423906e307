"""Turns the client's HTTP requests into calls to the store, and the replies into the API's JSON.

A record is an object without its name and kind. programs/stores/kubernetes/calls.h explains the bit
that replaces its version.
"""
import datetime
import json
import re
import time
import urllib.parse
from collections.abc import Callable
from typing import Any, NoReturn

from wire import Json

from ...base.failures import refuse
from ...base.replacing import refuse_call
from ...base.unsupported import refuse_options
from ...clock.interface import Time
from ...clock.readings import Datetime
from ...standin.chance.sources import Draws
from ...state.dump import DATE
from ..calls import Calls

PATH = re.compile(r".*/(?:api/v1|apis/coordination.k8s.io/v1)/namespaces/([^/]+)/"
                  r"(configmaps|leases)(?:/([^/]+))?")
KINDS = {"configmaps": ("ConfigMap", "v1"), "leases": ("Lease", "coordination.k8s.io/v1")}
VERBS = {"GET": "Read", "POST": "Create", "PUT": "Replace", "PATCH": "Patch"}
HARMLESS_OPTIONS = ("pretty", "fieldManager", "fieldValidation")
MERGES = ("application/merge-patch+json", "application/strategic-merge-patch+json")
PATCHED = re.compile(r"/(metadata/(annotations|labels)|spec|data)(/[^$/][^/]*)?")
TIMES = ("/spec/acquireTime", "/spec/renewTime")
TIME_LAYOUT = re.compile(r"[\d-]{10}T[\d:]{8}(\.\d{6})?(Z|[+-]\d\d:\d\d)")
HOLDER = re.compile(r'holder_?identity\\*": \\*"([^"\\]+)', re.IGNORECASE)
# These placeholders pass through the client's JSON and the user's texts, so only a pattern can
# recognise them.
MADE_UP_DATE = re.compile(r"\(made-up date")
MADE_UP_VERSION = re.compile(r"\(made-up version")
ANY_DATE = re.compile(rf"{DATE}|{MADE_UP_DATE.pattern} \d+\)")
LEFT_OUT, LEFT_OUT_TIME = "(date)", "1970-01-01T00:00:00.000000Z"


def holder_in(record: Json) -> str | None:
    match = HOLDER.search(json.dumps(record, default=str))
    return match[1] if match else None


def with_values(value: Any, change: Callable[[str, Any], Any], path: str = "") -> Any:
    """Copies a part of an object. `change` gets each plain value, and its JSON pointer."""
    if not isinstance(value, dict):
        return change(path, value)
    return {name: with_values(part, change, f"{path}/{name.replace('/', '~1')}")
            for name, part in value.items()}


def dates_in(value: Any, path: str = "") -> Json:
    found: Json = {}

    def note(place: str, one: Any) -> None:
        if one and place in TIMES or isinstance(one, str) and ANY_DATE.search(one):
            found[place] = one

    with_values(value, note, path)
    return found


def is_present(date: Any) -> bool:
    if isinstance(date, datetime.datetime):
        return abs(date.timestamp() - time.time()) < 0.001
    return time.strftime("%Y-%m-%d %H:%M:%S") in date.replace("T", " ")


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
        moment = Datetime.fromisoformat(text)
        if moment.tzinfo:
            return moment
    except (TypeError, ValueError):
        pass
    refuse("a time of a Lease has no zone or is malformed, which the API server rejects",
           "pass a datetime such as datetime.now(timezone.utc)")


def has_accepted_layout(text: str) -> bool:
    """Python omits the decimals at a whole second, so only a clock with a fraction can tell."""
    found = TIME_LAYOUT.fullmatch(text)
    return bool(found and (found[1] or not Time.clock.fraction_s))


def record_of(kind: str, body: Json) -> Json:
    if body.get("binaryData") or body.get("immutable"):
        refuse_call("a ConfigMap has binary_data, or is immutable", "a search keeps only its data")
    if body["metadata"].get("finalizers"):
        refuse_call(f"a {kind} has finalizers", "a search keeps only annotations and labels")
    own = "data" if kind == "ConfigMap" else "spec"
    metadata = {name: one for name in ("annotations", "labels")
                if (one := body["metadata"].get(name))}
    contents = {name: one for name, one in (body.get(own) or {}).items() if one is not None}
    return {name: one for name, one in (("metadata", metadata), (own, contents)) if one}


class Request:
    """Covers all attempts of one request. The state has this object, not the client's frames.

    With `compares_times`, the caller only tests the times of a Lease for equality. The call then
    omits them, as it omits dates in texts, and a reader gets placeholders.
    """

    def __init__(self, method: str, url: str, text: str | None, compares_times: bool) -> None:
        parts = urllib.parse.urlsplit(url)
        match = PATH.fullmatch(urllib.parse.unquote(parts.path))
        if not match or method not in VERBS or (method == "POST") == bool(match[3]):
            refuse_call(f"{method} {parts.path} is called",
                        "a search can read, create, replace and patch a ConfigMap or a Lease")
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
        self.record: Any = method != "GET" and with_values(record_of(kind, body), self.read_value)
        if not self.name:
            refuse_call(f"a {kind} has no name", "a search does not generate one")
        self.version = self.read_value("/metadata/resourceVersion", metadata.get("resourceVersion"))
        self.limits: Any = None  # The pool notes its timeout here, and the retries that are left.

    def read_value(self, path: str, value: Any) -> Any:
        if value and path == "/metadata/resourceVersion":
            return "last seen" if value == self.seen()["version"] else "stale"
        if value and path in TIMES and not self.compares_times:
            moment = time_of(value)
            return moment if has_accepted_layout(value) else "(a time without six decimals)"
        return value

    def without_dates(self, path: str, value: Any) -> Any:
        if value and path in TIMES and self.compares_times:
            return LEFT_OUT_TIME
        return ANY_DATE.sub(LEFT_OUT, value) if isinstance(value, str) else value

    def key(self) -> str:
        return f"{KINDS[self.plural][0]} {self.namespace}/{self.name}"

    def seen(self) -> Json:
        seen: Json = Calls.kept.get(self.key(), {"bit": None, "version": None, "record": {}})
        return seen

    def dates(self) -> Json:
        return dates_in(self.record)

    def contents(self) -> Json:
        record = with_values(self.record, self.without_dates)
        if self.version:
            record.setdefault("metadata", {})["resourceVersion"] = self.version
        return {"record": record, "holder": holder_in(self.record)}

    def call(self) -> Json:
        body: Json = {"type": self.verb, "name": self.key(), "bit": self.seen()["bit"]}
        if self.verb == "Read":
            return body
        if dates := self.dates():
            are_seen = dates.items() <= dates_in(self.seen()["record"]).items()
            may_differ = "is_recent" in self.seen() or any(map(is_present, dates.values()))
            body["dates"] = "seen" if are_seen and not may_differ else "new"
        return body | self.contents()

    def take(self, reply: Json) -> Json:
        """Takes a reply of the type OK, and returns the object."""
        if reply["bit"] != self.seen()["bit"] or self.verb == "Patch" and "idle" not in reply:
            own = self.dates()
            Calls.kept[self.key()] = {"bit": reply["bit"], "version": MadeUp.text("version"),
                                      "record": self.with_dates(reply["record"], own)}
            # The next reading of the clock may give the same date, where a real one has moved on.
            if any(map(is_present, own.values())):
                self.seen()["is_recent"] = True
        record, (kind, api) = with_values(self.seen()["record"], self.as_text), KINDS[self.plural]
        record.setdefault("metadata", {}).update(name=self.name, namespace=self.namespace,
                                                 resourceVersion=self.seen()["version"])
        return {"kind": kind, "apiVersion": api, **record}

    def with_dates(self, record: Json, own: Json) -> Any:
        """A writer gets its own dates back. Code that parses a made-up date is refused."""
        date, moment = MadeUp.text("date"), MadeUp.time()

        def filled(path: str, value: Any) -> Any:
            if path in own and (self.verb != "Patch" or
                                value == self.without_dates(path, own[path])):
                return own[path]
            if path in TIMES and value == LEFT_OUT_TIME:
                return moment
            return value.replace(LEFT_OUT, date) if isinstance(value, str) else value

        return with_values(record, filled)

    def as_text(self, path: str, value: Any) -> Any:
        if path in TIMES and isinstance(value, str) != self.compares_times:
            refuse_call("both LeaseLock and other code use a Lease",
                        "a search has made up its times")
        return value.isoformat() if isinstance(value, datetime.datetime) else value


def refuse_patch(what: str) -> NoReturn:
    refuse_call(f"a patch has {what}", "a search can merge, add, replace, remove and test "
                "annotations, labels, data and the spec")


class Patch(Request):
    """`record` is the patch. The value of a step goes through all that a merge would."""

    def __init__(self, url: str, text: str, content_type: str, compares_times: bool) -> None:
        super().__init__("PATCH", url, None, compares_times)
        self.format, self.record = content_type, json.loads(text)
        if content_type not in (MERGES if isinstance(self.record, dict) else
                                ["application/json-patch+json"]):
            refuse_patch(f"a {type(self.record).__name__} as {content_type}")
        for step in self.steps():
            if step.get("op") not in ("add", "replace", "remove", "test"):
                refuse_patch(f"the operation {step.get('op')}")
        self.record = self.changed(self.read_patched)
        for step in self.steps():
            if step["op"] == "test" and ANY_DATE.search(json.dumps(step["value"], default=id)):
                refuse_patch("a test of a text with a date")

    def steps(self) -> list[Json]:
        return self.record if isinstance(self.record, list) else []

    def changed(self, change: Callable[[str, Any], Any]) -> Any:
        if isinstance(self.record, dict):
            return with_values(self.record, change)
        return [step | {"value": with_values(step.get("value"), change, step.get("path", ""))}
                for step in self.record]

    def read_patched(self, path: str, value: Any) -> Any:
        if not PATCHED.fullmatch(path) and path not in (
                "/kind", "/apiVersion", "/metadata/name", "/metadata/namespace",
                "/metadata/resourceVersion"):
            refuse_patch(f"the path {path}")
        return self.read_value(path, value)

    def dates(self) -> Json:
        found = dates_in(self.record)
        for step in self.steps():
            found |= dates_in(step["value"], step["path"]) if step["op"] != "test" else {}
        return found

    def contents(self) -> Json:
        """Even an orphan may succeed, so its version gets a name that the client cannot hold."""
        return {"record": self.changed(self.without_dates), "format": self.format,
                "new_bit": Draws.source.unique_bytes(4).hex()}
