"""Adapts the clients of HTTP, and keeps their counters and stopwatches out of the state.

A request needs no handshake here, so a client learns of a closed port only when it reads. We then
raise the error that the client has for a failed dial. httpx gets a transport of ours, since its own
loads all certificates for each client, and keeps state in the globals of anyio.
"""
import asyncio
import contextlib
import functools
import sys
from collections.abc import Callable, Iterator
from typing import Any

from wire import Json

from ..base import patching
from ..base.replacing import refuse_call
from ..base.unsupported import refusal
from ..sched.exits import injected
from ..standin.isolation import NETWORK
from ..state.registry import PARTS, ClientFrames, omit_frames
from . import endpoints, http_format, traffic
from .endpoints import Connection
from .http_format import HttpMessage

Function = Callable[..., Any]


def all_but(*names: str) -> Callable[[object], Json]:
    return lambda value: {name: one for name, one in vars(value).items() if name not in names}


def as_failed_dial(real: Function, convert: Callable[[Any, OSError], Exception]) -> Function:
    @functools.wraps(real)
    def method(self: Any, *args: Any, **options: Any) -> Any:
        try:
            return real(self, *args, **options)
        except ConnectionRefusedError as error:
            raise convert(self, error) from error
    omit_frames(method)
    return method


def keeping(real: Function, summary: Function) -> Function:
    """The state omits a client's frames. This one has what decides how the client goes on."""
    @functools.wraps(real)
    def method(*args: Any, **options: Any) -> Any:
        kept = summary(*args, **options)
        try:
            return real(*args, **options)
        finally:
            del kept
    return method


def patch_urllib(module: Any) -> None:
    # A proxy of this machine is not part of the cluster.
    patching.replace(module, "getproxies", dict)
    patching.replace(module, "proxy_bypass", lambda *_: True)
    patching.wrap(module.AbstractHTTPHandler, "do_open", as_failed_dial,
                  lambda _, error: module.URLError(error))
    PARTS[module.OpenerDirector] = lambda opener: {"handlers": opener.handlers}


def patch_http_client(module: Any) -> None:
    PARTS[module.HTTPResponse] = vars
    # The texts of errors have this, and an address would differ between processes.
    patching.replace(module.HTTPConnection, "__repr__", lambda self: f"<{type(self).__name__}>")


def with_one_slot(real: Function) -> Function:
    """No connection is used twice, and filling a pool's slots takes a third of a request's time."""
    @functools.wraps(real)
    def init(*args: Any, **options: Any) -> None:
        if "maxsize" in options and not options.get("block"):
            options["maxsize"] = 1
        real(*args, **options)
    return init


def patch_urllib3(urllib3: Any) -> None:
    if patching.RUNS_WHOLE_CLIENTS:
        return

    def retries_left(_: Any, method: str, url: str, body: Any = None, headers: Any = None,
                     retries: Any = None, *more: Any, **options: Any) -> Any:
        return retries, options.get("redirect")

    patching.wrap(urllib3.connection.HTTPConnection, "getresponse", as_failed_dial,
                  lambda self, error: urllib3.exceptions.NewConnectionError(
                      self, f"Failed to establish a new connection: {error}"))
    patching.wrap(urllib3.HTTPConnectionPool, "urlopen", keeping, retries_left)
    patching.wrap(urllib3.HTTPConnectionPool, "__init__", with_one_slot)
    ClientFrames.modules += ("urllib3.", "http.client")
    PARTS[urllib3.PoolManager] = all_but("pools", "key_fn_by_scheme", "pool_classes_by_scheme")
    PARTS[urllib3.HTTPConnectionPool] = all_but("pool", "num_requests", "num_connections")


def cache_urls(module: Any) -> None:
    """Each request parses the same few URLs several times."""
    for name in patching.any_of(module, "parse_url", "_encode_target"):
        patching.wrap(module, name, functools.lru_cache(maxsize=256, typed=True))


def patch_requests(sessions: Any) -> None:
    def response_parts(response: Any) -> Json:
        unread = None if response._content_consumed else response.raw._fp
        return {**all_but("elapsed", "raw", "connection")(response), "unread": unread}

    patching.replace(sessions, "get_netrc_auth", lambda *_, **__: None)
    patching.wrap(sessions.Session, "send", keeping, lambda _, request, **options: (
        request.hooks, options.get("allow_redirects"), options.get("stream")))
    ClientFrames.modules += ("requests.",)
    PARTS[sys.modules["requests.models"].Response] = response_parts


def patch_cookies(module: Any) -> None:
    PARTS[module.CookieJar] = lambda jar: {"cookies": jar._cookies}


class HttpxTransport:
    """Has the methods that replace those of both transports of httpx."""

    def __init__(self, *_: object, retries: int = 0, **options: object) -> None:
        self.retries, self.is_direct = retries, not (options.get("uds") or options.get("proxy"))
        self._pool = NoPool()

    def handle_request(self, request: Any) -> Any:
        with httpx_call(self, request, request.read()) as end:
            endpoints.wait([end], end.is_readable, read_timeout(request))
            return httpx_response(end, request.method)

    async def handle_async_request(self, request: Any) -> Any:
        with httpx_call(self, request, await request.aread()) as end:
            await endpoints.next_change(end, read_timeout(request))
            return httpx_response(end, request.method)


class NoPool(contextlib.nullcontext[None]):
    def close(self) -> None:
        """Each call has closed its own connection."""

    async def aclose(self) -> None:
        self.close()


def read_timeout(request: Any) -> Any:
    return request.extensions.get("timeout", {}).get("read")


@contextlib.contextmanager
def httpx_call(transport: HttpxTransport, request: Any, body: bytes) -> Iterator[Connection]:
    httpx, url = sys.modules["httpx"], request.url
    if not transport.is_direct:
        refuse_call(*NETWORK)
    if url.scheme not in ("http", "https"):
        raise httpx.UnsupportedProtocol("the URL begins with neither http:// nor https://")
    try:
        port = url.port or (80 if url.scheme == "http" else 443)
        try:
            end = traffic.dial(url.host, port, is_http=True)
        except ConnectionRefusedError:
            if not transport.retries:
                raise
            end = traffic.dial(url.host, port, is_http=True)  # Only one dial of a step fails.
        with contextlib.closing(end):
            end.write(HttpMessage(f"{request.method} {url.raw_path.decode()} HTTP/1.1",
                                  http_format.as_texts(request.headers.raw), body).encoded())
            yield end
    except OSError as error:
        kinds = {ConnectionRefusedError: httpx.ConnectError, TimeoutError: httpx.ReadTimeout}
        raise kinds.get(type(error), httpx.ReadError)(str(error)) from error


def httpx_response(end: Connection, method: str) -> Any:
    httpx = sys.modules["httpx"]
    if not end.is_readable():
        raise endpoints.timed_out()
    if not end.has_ended:
        refuse_call("httpx reads a watch", "only other clients can read a stream here")
    if not (response := http_format.parse(end.read(), method, has_ended=True)):
        raise httpx.RemoteProtocolError("the server has sent no whole response")
    return httpx.Response(response.status, headers=http_format.as_bytes(response.headers),
                          stream=httpx.ByteStream(response.body))


def patch_httpx(httpx: Any) -> None:
    if patching.RUNS_WHOLE_CLIENTS:
        return
    for kind, method in ((httpx.HTTPTransport, "handle_request"),
                         (httpx.AsyncHTTPTransport, "handle_async_request")):
        for name in ("__init__", method):
            patching.replace(kind, name, vars(HttpxTransport)[name])
    ClientFrames.variables["httpx._client"] = ("start", "timer")
    PARTS[httpx.Response] = all_but("_elapsed")
    for name in ("BoundSyncStream", "BoundAsyncStream"):
        PARTS[patching.original(httpx._client, name)] = all_but("_start", "_timer", "elapsed")


class AsyncioOfAiohttp:
    """aiohttp calls asyncio.Task itself, but our event loop has to know each task."""

    class Task(asyncio.Task[Any]):
        def __new__(cls, coroutine: Any, loop: Any, **options: Any) -> Any:
            return loop.create_task(coroutine, **options)

    def __getattr__(self, name: str) -> Any:
        return getattr(asyncio, name)


def redirect_tasks(module: Any) -> None:
    patching.replace(module, "asyncio", AsyncioOfAiohttp())


def uncancelling(real: Function) -> Function:
    """With an old aiohttp, a task would count its timeouts, so its states would never repeat."""
    def leave(*args: Any) -> Any:
        try:
            return real(*args)
        except TimeoutError:
            getattr(asyncio.current_task(), "uncancel")()
            raise
    return leave


def patch_aiohttp(aiohttp: Any) -> None:
    real = patching.original(aiohttp.ClientResponse, "start")

    async def start(response: Any, connection: Any) -> Any:
        try:
            return await real(response, connection)
        except aiohttp.ClientOSError as error:
            if isinstance(cause := OSError(*error.args), ConnectionRefusedError):
                raise aiohttp.ClientConnectorError(connection._key, cause) from injected(cause)
            raise injected(error)

    # aiodns would ask a real server.
    patching.replace(aiohttp.connector, "DefaultResolver", aiohttp.ThreadedResolver)
    if patching.RUNS_WHOLE_CLIENTS:
        return
    patching.replace(aiohttp.ClientResponse, "start", start)
    if "uncancel" not in aiohttp.helpers.TimerContext.__exit__.__code__.co_names:
        patching.wrap(aiohttp.helpers.TimerContext, "__exit__", uncancelling)


def refuse_zeromq(zmq: Any) -> None:
    """The library has its sockets in C, where they would reach the real network."""
    for name in "bind", "connect":
        patching.replace(zmq.Socket, name,
                         refusal("ZeroMQ is used", "reach peers through host.send"))


def patch_protobuf(descriptor: Any) -> None:
    """The dump reads a message by pickling it, which its repeated fields do not allow."""
    for name in "RepeatedScalarContainer", "RepeatedCompositeContainer":
        if kind := getattr(getattr(descriptor, "_message", None), name, None):
            PARTS[kind] = lambda items: {"items": list(items)}


PATCHES: dict[str, Callable[[Any], None]] = {
    "urllib.request": patch_urllib, "http.client": patch_http_client,
    "http.cookiejar": patch_cookies, "urllib3": patch_urllib3, "requests.sessions": patch_requests,
    "httpx": patch_httpx, "aiohttp": patch_aiohttp, "urllib3.util.url": cache_urls,
    # The dump cannot read the parsers in C.
    "aiohttp.helpers": lambda module: patching.replace(module, "NO_EXTENSIONS", True),
    **dict.fromkeys(["aiohttp.client_reqrep", "aiohttp.connector", "aiohttp.web_protocol"],
                    redirect_tasks),
    "zmq": refuse_zeromq, "google.protobuf.descriptor": patch_protobuf,
}
