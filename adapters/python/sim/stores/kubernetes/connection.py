"""Connects the Kubernetes client to the store, beneath its models and urllib3's retries.

The client gets a subclass of urllib3's pool, which replaces only the sending of one attempt.
"""
import copy
import fractions
import http
import io
import json
import sys
import time
import types
from collections.abc import Callable, Iterator
from typing import Any

import kubernetes
import urllib3
from kubernetes import client, config

from wire import Json

from ... import store, versions
from ...base import patching
from ...base.failures import refuse
from ...base.places import outward
from ...base.replacing import refuse_call
from ...clock.interface import tick_ms
from ...sched.scheduler import Scheduler
from ...state.registry import PARTS, ClientFrames, make_opaque
from .. import backoff, calls
from ..calls import Calls
from .refusals import HAS_PYDANTIC, LOADERS, add_refusals
from .requests import Patch, Request

LEASE_LOCK = "kubernetes.leaderelection.resourcelock.leaselock"
# An open Request has all that matters in the frames of these modules.
CLIENT_MODULES = ("kubernetes.client.", "urllib3.", "pydantic._internal.", __name__)
OPEN_REQUEST = "request"
CODES = {"BadRequest": 400, "NotFound": 404, "AlreadyExists": 409, "Conflict": 409, "Invalid": 422,
         "InternalError": 500, "Timeout": 504}
HOST = "https://store"  # A real kubeconfig would name a host.


def callers() -> Iterator[str]:
    return (frame.f_globals.get("__name__", "") for frame in outward(sys._getframe(1)))


class Body(io.BytesIO):
    """Refuses raw reads, because only the client's models can guard the members that we omit."""

    def read(self, size: int | None = -1) -> bytes:
        if not any(name.startswith("kubernetes.client.") for name in callers()):
            refuse_call("a raw response of Kubernetes is read", "leave out _preload_content")
        return super().read(size)


def response(code: int, text: str, headers: dict[str, str] | None = None) -> Any:
    return urllib3.HTTPResponse(Body(text.encode()), status=code, preload_content=False,
                                headers=headers or {"Content-Type": "application/json"},
                                reason=http.HTTPStatus(code).phrase)


def status(reason: str, message: str = "") -> Any:
    code = CODES[reason]
    return response(code, json.dumps({
        "kind": "Status", "status": "Failure", "code": code,
        **({} if reason == "InternalError" else {"reason": reason}),
        "message": message or http.HTTPStatus(code).phrase}))


def too_many_requests() -> Any:
    """A server may choose any Retry-After, so we take the fewest seconds that are whole ticks."""
    seconds = fractions.Fraction(tick_ms(), 1000).numerator
    return response(429, "Too many requests, please try again later.\n",
                    {"Content-Type": "text/plain; charset=utf-8", "Retry-After": str(seconds)})


class Injected(str):
    """Marks the `reason` of a response that represents a failed call."""


def link_to_failure(real: Callable[..., None]) -> Callable[..., None]:
    """Gives an injected ApiException the cause CallFailed, so that it can count as an exit."""
    def make(error: Any, *arguments: Any, **options: Any) -> None:
        real(error, *arguments, **options)
        if isinstance(error.reason, Injected):
            error.__cause__ = store.CallFailed()
    return make


def failure(pool: "Pool", was_served: bool) -> Any:
    usual = ["http_error"]
    errors = ["leader_changed"] if was_served else ["too_many_requests", "leader_changed"]
    if Scheduler.host.settings["connection_errors"]:
        usual.append("connection_error")
        errors.append("connection_reset")
    kind = calls.pick_failure(usual, errors)
    if kind == "connection_error":
        raise urllib3.exceptions.NewConnectionError(pool, "Connection refused")
    if kind == "connection_reset":
        raise ConnectionResetError("Connection reset by peer")
    if kind == "leader_changed":
        return status("InternalError", "etcdserver: leader changed")
    return too_many_requests() if kind == "too_many_requests" else status("Timeout")


def read_timeout(timeout: Any) -> Any:
    timeout.start_connect()
    return timeout.read_timeout if isinstance(timeout.read_timeout, (int, float)) else None


class Pool(urllib3.HTTPConnectionPool):  # type: ignore[misc]  # No version's annotations count.
    store_class: type[store.Store]
    proxy = proxy_config = pool = None
    proxy_headers: dict[str, str] = {}
    # urllib3 1 expects a response of http.client here, and wraps it.
    ResponseCls = types.SimpleNamespace(from_httplib=lambda response, **_: response)

    def __init__(self, host: str, port: int, retries: Any = None, **_: object) -> None:
        self.host, self.port, self.timeout = host, port, urllib3.Timeout(None)
        self.retries = urllib3.Retry.DEFAULT if retries is None else retries

    def _get_conn(self, timeout: object = None) -> Any:
        return types.SimpleNamespace(proxy=None, close=lambda: None)

    def _put_conn(self, conn: object) -> None:
        """There is no connection to keep."""

    def urlopen(self, method: str, url: str, body: Any = None, headers: Any = None,
                retries: Any = None, *more: Any, **options: Any) -> Any:
        """The real method calls this one again for each retry, with our Request as the body."""
        if not isinstance(body, Request):
            calls.need_store(self.store_class)
            if OPEN_REQUEST in Calls.kept:
                refuse("a node makes two calls to Kubernetes at once",
                       "the versions of a search allow only one")
            is_lock = LEASE_LOCK in callers()
            body = Calls.kept[OPEN_REQUEST] = (
                Patch(url, body, headers["Content-Type"], is_lock) if method == "PATCH" else
                Request(method, url, body, is_lock))
        left = urllib3.Retry.from_int(retries, default=self.retries)
        body.limits = (read_timeout(self._get_timeout(options.get("timeout"))), left.total,
                       left.connect, left.read, left.status, len(left.history))
        try:
            return super().urlopen(method, url, body, headers or {}, retries, *more, **options)
        except urllib3.exceptions.HTTPError as error:
            raise error from store.CallFailed()
        finally:
            Calls.kept.pop(OPEN_REQUEST, None)

    def _make_request(self, conn: object, method: str, url: str, *, body: Request, timeout: Any,
                      **_: object) -> Any:
        try:
            reply = calls.call(body.call(), read_timeout(timeout))
        except TimeoutError as error:
            raise urllib3.exceptions.ReadTimeoutError(self, url, "Read timed out.") from error
        except store.CallFailed as error:
            failed = failure(self, isinstance(error, calls.ReplyLost))
            failed.reason = Injected(failed.reason)
            return failed
        if reply["type"] != "OK":
            return status(reply["type"])
        return response(201 if method == "POST" else 200, json.dumps(body.take(reply)))


def sleep_backoff(retry: Any) -> None:
    def waits() -> list[float]:
        return [retry.new(history=retry.history[:count]).get_backoff_time()
                for count in range(1, len(retry.history) + 1)]

    if seconds := backoff.pick_seconds(backoff.ticks_of_last(urllib3.util.retry, waits)):
        time.sleep(seconds)


def connect_pools() -> None:
    real = client.rest.RESTClientObject.__init__

    def make_client(self: Any, *arguments: Any, **options: Any) -> None:
        real(self, *arguments, **options)
        patching.replace(self.pool_manager, "pool_classes_by_scheme", {"http": Pool, "https": Pool})

    patching.require(urllib3.HTTPConnectionPool, "urlopen", "_get_conn", "_put_conn",
                     "_make_request")
    patching.replace(client.rest.RESTClientObject, "__init__", make_client)
    patching.wrap(client.ApiException, "__init__", link_to_failure)
    patching.replace(urllib3.Retry, "_sleep_backoff", sleep_backoff)
    if not urllib3.__version__.startswith("1."):  # Version 2 adds jitter; see backoff.py.
        patching.require(urllib3.util.retry, "random")


def for_one_incarnation(method: Callable[..., Any], kind: Any) -> Any:
    """A default that a node sets or changes must not reach the next node of this process."""
    def call(*arguments: Any, **options: Any) -> Any:
        if Scheduler.current is not Scheduler.outside and not saved:
            saved.append(kind._default)
            kind._default = copy.deepcopy(kind._default)
            Scheduler.cleanups.append(lambda: setattr(kind, "_default", saved.pop()))
        return method(*arguments, **options)

    saved: list[Any] = []
    return staticmethod(call)


def load_config(*_: object, client_configuration: object = None, **__: object) -> None:
    """Each kubeconfig leads to the one cluster. The real loaders drop an earlier default too."""
    if client_configuration is None:
        client.Configuration.set_default(None)


def patch_configuration() -> None:
    real, usual = client.Configuration.__init__, client.Configuration(host=HOST)

    def make(self: Any, *arguments: Any, **options: Any) -> None:
        """Copies the defaults, which is faster. Before version 37, every model does this."""
        if arguments or options:
            real(self, *arguments, **options)
            self.host = self.host or HOST
        else:
            vars(self).update(vars(usual), api_key={}, api_key_prefix={})

    patching.replace(client.Configuration, "__init__", make)
    for kind in [client.Configuration, *([client.ApiClient] if HAS_PYDANTIC else [])]:
        for name in patching.any_of(kind, "set_default", "get_default"):
            patching.wrap(kind, name, for_one_incarnation, kind)
    for module in config, config.kube_config, config.incluster_config:
        for name in patching.any_of(module, *LOADERS):
            patching.replace(module, name, load_config)


def parts_of_lease_lock(lock: Any) -> Json:
    """The lock overwrites both times of its Lease before it sends that Lease again."""
    if not (lease := lock.lease_reference):
        return dict(vars(lock))
    spec = {name: one for name, one in vars(lease.spec).items() if not name.endswith("_time")}
    return {**vars(lock), "lease_reference": (lease.metadata, spec)}


def describe_state() -> None:
    def describe_lock(module: Any) -> None:
        PARTS[module.LeaseLock] = parts_of_lease_lock

    patching.when_imported(LEASE_LOCK, describe_lock)
    if HAS_PYDANTIC:  # A model also notes which members were set, which the client never asks.
        for model in client.V1ObjectMeta, client.V1ConfigMap, client.V1Lease, client.V1LeaseSpec:
            PARTS[model] = vars
    ClientFrames.modules += CLIENT_MODULES
    make_opaque(client.ApiClient, client.Configuration, client.rest.RESTClientObject, Pool)


def connect_clients(store_class: type[store.Store]) -> None:
    versions.uses("kubernetes", kubernetes.__version__, store_class)
    Pool.store_class = store_class
    # Version 37 imports these at their first use, which takes too long for a step.
    client.CoordinationV1Api, client.CoreV1Api
    connect_pools()
    patch_configuration()
    describe_state()
    add_refusals()
