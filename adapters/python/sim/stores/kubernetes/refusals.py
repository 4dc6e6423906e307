"""Refuses what the simulated Kubernetes lacks, where a client would get None or an error."""
import importlib
import os
import sys
import time
from typing import Any

from kubernetes import client, config

from ...base import patching
from ...base.replacing import refuse_call
from ...base.unsupported import MissingMember, refusal
from ...clock.readings import Datetime
from ...state.registry import PARTS
from .requests import MADE_UP_DATE, MADE_UP_VERSION

MODELS = os.path.dirname(client.__file__) + os.sep
# From version 37 on, the models are built on pydantic, and have no private copy of each member.
HAS_PYDANTIC = hasattr(client.V1ObjectMeta, "model_fields")
PREFIX = "" if HAS_PYDANTIC else "_"
LOST_MEMBERS = ("uid", "creation_timestamp", "managed_fields", "owner_references", "finalizers")
LOADERS = ("load_config", "load_kube_config", "load_kube_config_from_dict", "load_incluster_config")


class Version(str):
    """Allows a placeholder for a resourceVersion to be compared only for equality."""

    __int__ = __float__ = __lt__ = __le__ = __gt__ = __ge__ = isdigit = refusal(
        "a resourceVersion is read as a number, or ordered", "the fake's are good only for ==")

    def __str__(self) -> str:
        return self


PARTS[Version] = lambda version: {"version": str.__str__(version)}


def lost_member(name: str) -> property:
    """Refuses reads of an omitted member, except when the client prints or compares an object."""
    def read(metadata: Any) -> Any:
        value = vars(metadata)[PREFIX + name]
        if value is None and not sys._getframe(1).f_code.co_filename.startswith(MODELS):
            refuse_call(f"metadata.{name} is read, which the fake does not keep",
                        "it has the name, the namespace, the version, annotations and labels")
        return value

    def write(metadata: Any, value: Any) -> None:
        vars(metadata)[PREFIX + name] = value
    return property(read, write)


Metadata = type("V1ObjectMeta", (client.V1ObjectMeta,), {"__module__": __name__})


def guard_model(model: Any) -> Any:
    metadata: Any = getattr(model, "metadata", None)
    version = getattr(metadata, "resource_version", None)
    if version and MADE_UP_VERSION.match(version):
        vars(metadata)[PREFIX + "resource_version"] = Version(version)
        object.__setattr__(metadata, "__class__", Metadata)
    return model


def refuse_asyncio(package: str) -> None:
    """The clients for asyncio use aiohttp, which does not reach the simulated store."""
    stand_in = refusal("a Kubernetes client for asyncio is used",
                       "a search has only kubernetes.client, also under asyncio.to_thread")

    def refuse_loaders(module: Any) -> None:
        for name in patching.any_of(module, *LOADERS):
            patching.replace(module, name, stand_in)

    patching.when_imported(f"{package}.config", refuse_loaders)
    patching.when_imported(f"{package}.client.api_client",
                           lambda module: patching.replace(module.ApiClient, "__init__", stand_in))


def guard_parser(owner: Any, name: str) -> None:
    """Refuses to parse a placeholder, which the code would take for a malformed date."""
    is_class = isinstance(owner, type)
    real = patching.original(owner, name)

    def parse(*arguments: Any, **options: Any) -> Any:
        if any(isinstance(one, str) and MADE_UP_DATE.search(one) for one in arguments):
            refuse_call("a date in a text from Kubernetes is parsed, but the fake has made it up",
                        "compare it only with ==, or keep it in a Lease, with stamps=True")
        if is_class:
            return getattr(super(owner, arguments[0]), name)(*arguments[1:], **options)
        return real(*arguments, **options)
    patching.replace(owner, name, classmethod(parse) if is_class else parse)


def add_refusals() -> None:
    dateutil = importlib.import_module("dateutil.parser")  # The client depends on this package.
    for owner, name in ((Datetime, "fromisoformat"), (Datetime, "strptime"), (time, "strptime"),
                        (dateutil, "parse"), (dateutil, "isoparse")):
        guard_parser(owner, name)
    for name in LOST_MEMBERS:
        setattr(Metadata, name, lost_member(name))
    deserialize = patching.original(client.ApiClient, "deserialize")
    patching.replace(client.ApiClient, "deserialize",
                     lambda *args, **more: guard_model(deserialize(*args, **more)))
    for name in patching.any_of(client.ApiClient, "pool", "_get_pool"):
        patching.replace(client.ApiClient, name, MissingMember("async_req", "leave it out"))
    for package in "kubernetes.aio", "kubernetes_asyncio":
        refuse_asyncio(package)
    stand_in = refusal("the contexts of a kubeconfig are listed",
                       "let the adapter name the namespace")
    for module in config, config.kube_config:
        patching.replace(module, "list_kube_config_contexts", stand_in)
