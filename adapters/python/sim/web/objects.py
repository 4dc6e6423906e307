"""Patches, selects and validates the objects of Kubernetes."""
import copy
import datetime
import functools
import json
import re
from typing import Any

from wire import Json

from ..store import Unsupported
from ..stores import lease_times
from ..stores.statuses import CODES
from .link import response

LEASE_MEMBERS = {"holderIdentity": str, "leaseDurationSeconds": int, "leaseTransitions": int,
                 "acquireTime": str, "renewTime": str}


class Rejected(Exception):
    """Has a reason of CODES."""

    def reply(self) -> Json:
        [reason] = self.args
        return response(CODES[reason], {
            "kind": "Status", "apiVersion": "v1", "metadata": {}, "status": "Failure",
            "message": reason, "reason": reason, "code": CODES[reason]})


def merged(old: Any, patch: Any) -> Any:
    if not isinstance(patch, dict):
        return patch
    old = old if isinstance(old, dict) else {}
    return {name: merged(old.get(name), one) for name, one in (old | patch).items()
            if one is not None}


def patched(old: Json, patch: Any, form: str) -> Any:
    if isinstance(patch, list) != (form == "application/json-patch+json"):
        raise Rejected("BadRequest")
    if isinstance(patch, dict):
        # A strategic merge differs from a plain one only in its directives, and in some lists.
        if "merge" not in form or "strategic" in form and re.search(
                r'(?<!\\)"\$|(?<!\\)(?<!subsets)(?<!addresses)(?<!ports)": \[', json.dumps(patch)):
            raise Unsupported(f"this patch of the type {form} is used", "use a merge patch")
        return merged(old, patch)
    new = copy.deepcopy(old)
    for step in patch:
        *path, name = (one.replace("~1", "/").replace("~0", "~") for one in step["path"].split("/"))
        owner, verb = member_at(new, path[1:]), step["op"]
        if verb in ("move", "copy") or re.search(r"/(\d+|-)(/|$)", step["path"]):
            raise Unsupported(f"a patch has {verb} {step['path']}", "use a merge patch")
        if not isinstance(owner, dict) or verb == "remove" and name not in owner or (
                verb == "test" and owner.get(name) != step.get("value")):
            raise Rejected("Invalid")
        owner[name] = None if verb == "remove" else step.get("value")
    return new


def member_at(item: Any, path: list[str]) -> Any:
    return functools.reduce(lambda one, name: one.get(name) if isinstance(one, dict) else None,
                            path, item)


def is_selected(item: Json | None, query: Json) -> bool:
    for kind in "labelSelector", "fieldSelector":
        for test in filter(None, str(query.get(kind, "")).split(",")):
            if not (parts := re.fullmatch(r" *([\w./-]+) *(!=|==?) *([\w.-]*) *", test)):
                raise Unsupported(f"a selector has `{test}`", "the fake knows only = and !=")
            path = ["metadata", "labels", parts[1]] if "label" in kind else parts[1].split(".")
            if (member_at(item, path) == parts[3]) == (parts[2] == "!="):
                return False
    return bool(item)


def normalize(item: Json, rejections: lease_times.Rejections) -> None:
    """Drops or rejects what the server's types cannot hold."""
    maps = [(item["metadata"], "labels"), (item["metadata"], "annotations")]
    for owner, name in maps + [(item, "data")] * (item["kind"] == "ConfigMap"):
        if not all(isinstance(one, str) for one in owner.setdefault(name, {}).values()):
            raise Rejected("BadRequest")
        if not owner[name]:
            del owner[name]
    if item["kind"] != "Lease":
        return
    item["spec"] = {name: one for name, one in item.get("spec", {}).items()
                    if name in LEASE_MEMBERS}
    for name, one in item["spec"].items():
        if type(one) is not LEASE_MEMBERS[name]:
            raise Rejected("BadRequest")
        if isinstance(one, str) and name.endswith("Time"):
            if not lease_times.is_accepted(one):
                rejections.add()
                raise Rejected("BadRequest")
            time = datetime.datetime.fromisoformat(one).astimezone(datetime.UTC)
            item["spec"][name] = time.strftime("%Y-%m-%dT%H:%M:%S.%fZ")
    if item["spec"].get("leaseDurationSeconds", 1) <= 0:
        raise Rejected("Invalid")
