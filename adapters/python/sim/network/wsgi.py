"""Serves a WSGI application. Each request gets a thread."""
import contextlib
import functools
import io
import sys
import traceback
import urllib.parse
from typing import Any

from ..base.places import place_in, user_modules
from ..instrument.handlers import refuse_slip
from ..sched import scheduler
from . import addresses, calls, endpoints, http_format
from .endpoints import Connection, Listener
from .http_format import Headers, HttpMessage


def note_error() -> None:
    """A real server outlives the exception of a handler, so that is not a panic."""
    _, error, stack = sys.exc_info()
    if len(user_modules()) > 1:  # Otherwise the adapter is the user's code.
        refuse_slip(error)
    place = place_in(reversed(list(traceback.walk_tb(stack))))
    calls.remark(f"a handler raises {type(error).__name__} at {place}")


def response_to_error() -> HttpMessage:
    note_error()
    return HttpMessage("HTTP/1.1 500 Internal Server Error", [], b"Internal Server Error")


def respond(connection: Connection, response: HttpMessage) -> None:
    with contextlib.suppress(OSError):  # The client has gone, or has its response already.
        connection.write(response.encoded())
        connection.shut()


def request_on(connection: Connection) -> HttpMessage | None:
    return http_format.parse(b"".join(connection.arrived))


def environ_of(request: HttpMessage, connection: Connection) -> dict[str, Any]:
    path, _, query = request.target.partition("?")
    environ: dict[str, Any] = {
        "REQUEST_METHOD": request.method, "SCRIPT_NAME": "", "QUERY_STRING": query,
        "PATH_INFO": urllib.parse.unquote(path, "latin-1"), "SERVER_PROTOCOL": "HTTP/1.1",
        "SERVER_NAME": addresses.own_address()[0], "SERVER_PORT": str(connection.port),
        "REMOTE_ADDR": addresses.ip_of(connection.peer), "REMOTE_PORT": connection.remote_port,
        "CONTENT_LENGTH": str(len(request.body) or request.header("content-length")),
        "wsgi.version": (1, 0), "wsgi.url_scheme": "http", "wsgi.input": io.BytesIO(request.body),
        "wsgi.errors": ErrorLog(), "wsgi.multithread": True, "wsgi.multiprocess": False,
        "wsgi.run_once": False}
    for name, value in request.without("content-length", "transfer-encoding"):
        key = name.upper().replace("-", "_")
        key = key if key == "CONTENT_TYPE" else "HTTP_" + key
        environ[key] = f"{environ[key]},{value}" if key in environ else value
    return environ


class ErrorLog:
    """Writes to the trace, and keeps the real file out of the state."""

    def write(self, text: str) -> None:
        sys.stdout.write(text)

    def writelines(self, lines: list[str]) -> None:
        sys.stdout.writelines(lines)

    def flush(self) -> None:
        sys.stdout.flush()


def handle(app: Any, connection: Connection) -> None:
    response = HttpMessage("", [])

    def write(data: bytes) -> None:
        response.body += data

    def start_response(status: str, headers: Headers, exc_info: object = None) -> Any:
        response.line, response.headers = f"HTTP/1.1 {status}", list(headers)
        http_format.refuse_streaming(response)
        return write

    endpoints.wait([connection], lambda: connection.has_ended or request_on(connection), None)
    try:
        if request := request_on(connection):
            parts = app(environ_of(request, connection), start_response)
            try:
                for part in parts:
                    write(part)
                respond(connection, response)
            finally:
                if hasattr(parts, "close"):
                    parts.close()
    except Exception:
        respond(connection, response_to_error())
    finally:
        connection.close()


class WsgiServer(Listener):
    def __init__(self, app: Any, port: int) -> None:
        super().__init__()
        self.app = app
        self.bind(port or endpoints.free_port("TCP", 0))

    def admit(self, connection: Connection) -> None:
        strand = scheduler.spawn(functools.partial(handle, self.app, connection), "handler")
        strand.is_handler = strand.is_daemon = True


def serve_forever(app: Any, port: int, is_threaded: bool) -> None:
    listener = WsgiServer(app, port) if is_threaded else Listener()
    listener.bind(listener.port or port)
    try:
        while endpoints.wait([listener], listener.is_readable, None):
            handle(app, listener.pending.pop(0))
    finally:
        listener.close()
