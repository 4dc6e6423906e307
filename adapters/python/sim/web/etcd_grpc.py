"""Sends the calls of etcd's stubs to the store, in the JSON of its gateway."""
import contextlib
import importlib
import json
import threading
from collections.abc import Iterator
from typing import Any

import grpc

from wire import Json

from ..base import patching
from ..base.unsupported import refusal
from ..network import endpoints
from ..network.rpc import channels
from .link import Exchange


def json_format() -> Any:
    """Code may use gRPC without protobuf."""
    return importlib.import_module("google.protobuf.json_format")


def failure(code: str, details: str, is_lost: bool = True) -> Any:
    ended = object.__new__(channels.Exchange)
    ended.code, ended.details, ended.is_lost = code, details, is_lost
    return channels.RpcError(ended).exception()


class Method(channels.Method):
    future = with_call = refusal("etcd is called by `future` or `with_call`", "call the method")

    def send(self, request: Any) -> Exchange:
        end, name = Exchange(), self.name.rpartition("/")[2].lower()
        end.ask({"method": "POST", "path": "/v3/" + name.replace("lease", "lease/").replace(
            "member", "member/"), "text": json.dumps(
                json_format().MessageToDict(request, preserving_proto_field_name=True))})
        return end

    def parsed(self, result: Json) -> Any:
        return json_format().ParseDict(result, self.deserializer(b""), ignore_unknown_fields=True)

    def receive(self, end: Exchange) -> Any:
        try:
            result = json.loads(end.read())
        except OSError:
            raise failure("UNAVAILABLE", "Socket closed") from None
        if "code" in result:
            code = next(one.name for one in grpc.StatusCode if one.value[0] == result["code"])
            raise failure(code, result["message"], code == "UNAVAILABLE")
        return self.parsed(result.get("result", result))

    def __call__(self, request: Any, timeout: float | None = None, *_: Any, **__: Any) -> Any:
        if self.name.endswith("/Watch"):
            return Watches(self, request)
        if self.channel.is_closed:
            raise ValueError("Cannot invoke RPC on closed channel!")
        if isinstance(request, Iterator):  # Each keep-alive leaves when its reply is wanted.
            return (self(one, timeout) for one in request)
        with contextlib.closing(self.send(request)) as end:
            if not endpoints.wait([end], end.is_readable, timeout):
                raise failure("DEADLINE_EXCEEDED", "Deadline Exceeded")
            return self.receive(end)


class Watches(endpoints.Endpoint):
    """One stream carries all watches of a client. The id of a watch is its place in `ends`."""

    def __init__(self, method: Method, requests: Iterator[Any]) -> None:
        super().__init__()
        self.method = method
        self.ends: list[Exchange] = []
        self.cancelled: list[int] = []
        getattr(method.channel, "exchanges").append(self)
        threading.Thread(target=self.send_all, args=[requests], daemon=True).start()

    def send_all(self, requests: Iterator[Any]) -> None:
        for one in requests:
            if self.is_closed:
                break
            if not one.HasField("cancel_request"):
                self.ends.append(self.method.send(one))
                self.ends[-1].watchers.append(self.notify)
            elif (number := one.cancel_request.watch_id) < len(self.ends):
                self.ends[number].close()
                self.cancelled.append(number)
                self.notify()

    def ready(self) -> list[Exchange]:
        return [one for one in self.ends if one.is_readable() and not one.is_closed]

    def cancel(self, *_: object) -> None:
        for one in self, *self.ends:
            one.close()
        self.notify()

    def __iter__(self) -> "Watches":
        return self

    def __next__(self) -> Any:
        endpoints.wait([self], lambda: self.ready() or self.cancelled or self.is_closed, None)
        if self.is_closed:
            raise failure("CANCELLED", "Channel closed!")
        if self.cancelled:
            return self.method.parsed({"canceled": True, "watch_id": self.cancelled.pop(0)})
        if (end := self.ready()[0]).has_ended:
            self.cancel()
        result = self.method.receive(end)
        result.watch_id = self.ends.index(end)
        return result


def install() -> None:
    for kind in "unary_unary", "stream_stream":
        patching.wrap(channels.Channel, kind, lambda real: lambda channel, name, *args, **more: (
            Method if name.startswith("/etcdserverpb.") else real)(channel, name, *args, **more))
