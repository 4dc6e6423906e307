"""Refuses what the fake of Kubernetes lacks, where a client would get None or an error."""
import importlib
import os
import sys
import time
from typing import Any

from kubernetes import client, config

from wire import Json

from .clock import Datetime
from .gaps import Gap, refusal, refuse_options
from .places import refuse
from .state import PARTS

MODELS = os.path.dirname(client.__file__) + os.sep
HARMLESS_OPTIONS = ("_request_timeout", "pretty", "field_manager", "field_validation")
USUAL_OPTIONS = {"async_req": False, "_preload_content": True, "_return_http_data_only": True}


class Version(str):
    """A made-up resourceVersion."""

    __int__ = __float__ = __lt__ = __le__ = __gt__ = __ge__ = isdigit = refusal(
        "a resourceVersion is read as a number, or ordered", "the fake's are good only for ==")

    def __str__(self) -> str:
        return self


PARTS[Version] = lambda version: {"version": str.__str__(version)}


def lost_member(name: str) -> property:
    """The client's own code reads all members, to print or to compare an object."""
    real = getattr(client.V1ObjectMeta, name)

    def read(metadata: Any) -> Any:
        value = real.fget(metadata)
        if value is None and not sys._getframe(1).f_code.co_filename.startswith(MODELS):
            refuse(f"metadata.{name} is read, which the fake does not keep",
                   "it has the name, the namespace, the version, annotations and labels")
        return value
    return property(read, real.fset)


Metadata = type("V1ObjectMeta", (client.V1ObjectMeta,), {name: lost_member(name) for name in (
    "uid", "creation_timestamp", "managed_fields", "owner_references", "finalizers")})


def check_options(verb: str, options: Json) -> None:
    refuse_options(verb.lower(), {
        name: one for name, one in options.items()
        if name not in HARMLESS_OPTIONS and one not in (None, USUAL_OPTIONS.get(name))
    }, "leave it out")


def guard_parser(owner: Any, name: str) -> None:
    """The code under test would take a made-up date for a malformed one."""
    is_class = isinstance(owner, type)
    real = getattr(owner, name)

    def parse(*arguments: Any, **options: Any) -> Any:
        if any(isinstance(one, str) and "(made-up date" in one for one in arguments):
            refuse("a date in a text from Kubernetes is parsed, but the fake has made it up",
                   "compare it only with ==, or keep it in a Lease, with stamps=True")
        if is_class:
            return getattr(super(owner, arguments[0]), name)(*arguments[1:], **options)
        return real(*arguments, **options)
    setattr(owner, name, classmethod(parse) if is_class else parse)


def close_gaps() -> None:
    dateutil = importlib.import_module("dateutil.parser")  # the client needs it
    for owner, name in ((Datetime, "fromisoformat"), (Datetime, "strptime"), (time, "strptime"),
                        (dateutil, "parse"), (dateutil, "isoparse")):
        guard_parser(owner, name)
    for name in ("rest_client", "pool"):
        gap = Gap(f"ApiClient.{name}", "use CoreV1Api or CoordinationV1Api")
        setattr(client.ApiClient, name, gap)
    config.list_kube_config_contexts = config.kube_config.list_kube_config_contexts = refusal(
        "the contexts of a kubeconfig are listed", "let the adapter name the namespace")
