"""Serves the application of a sim.Node, and adapts the servers that the code starts itself.

Real servers poll for their shutdown and count their requests. That would add timers to each run,
and no state would repeat. So we replace their main loops.
"""
import asyncio
import contextlib
import contextvars
import functools
import inspect
import math
import os
import signal
import sys
from collections.abc import Callable
from typing import Any

from ..base import patching
from ..base.failures import refuse
from ..base.replacing import refuse_call
from ..sched import scheduler
from ..sched.scheduler import Scheduler
from ..state.registry import PARTS
from . import addresses, calls, endpoints, selecting, wsgi
from .asgi import AsgiServer, is_asgi
from .clients import all_but

Function = Callable[..., Any]
PROCESSES = ("a server starts several processes",
             "a node is only one, so serve the application with sim.Node(app=app)")


def serve_app(app: Any, run: Function | None) -> Function | None:
    """Serves on the node's address. Returns what the main thread runs next."""
    port = addresses.own_address()[1]
    if not is_asgi(app):
        wsgi.WsgiServer(app, port)
        return run
    server = AsgiServer(app)
    if run is None:
        return functools.partial(serve_until_signal, server, port)
    server.loop.run_until_complete(server.start(port))
    if not inspect.iscoroutinefunction(run):
        scheduler.spawn(functools.partial(keep_running, server.loop), "server").is_daemon = True
    return run


def keep_running(loop: asyncio.AbstractEventLoop) -> None:
    if not loop.is_running():  # `run` may have returned a coroutine.
        asyncio.set_event_loop(loop)
        loop.run_forever()


async def serve_until_signal(server: AsgiServer, port: int) -> None:
    stop = asyncio.Event()
    server.loop.add_signal_handler(signal.SIGTERM, stop.set)
    await server.start(port)
    await stop.wait()
    await server.stop()


class Uvicorn:
    """Has the members that replace those of uvicorn.Server."""

    @property
    def should_exit(self: Any) -> Any:
        return vars(self)["should_exit"]

    @should_exit.setter
    def should_exit(self: Any, value: bool) -> None:
        vars(self)["should_exit"] = value
        for server in getattr(self, "servers", ()):
            server.notify()

    def run(self: Any, sockets: Any = None) -> None:
        asyncio.run(self.serve(sockets=sockets))

    async def startup(self: Any, sockets: Any = None) -> None:
        config = self.config
        if sockets or config.uds or config.fd is not None or not is_asgi(config.loaded_app):
            refuse("uvicorn gets a socket, or an application that is not for ASGI 3",
                   "serve it with sim.Node(app=app)")
        self.servers = [AsgiServer(config.loaded_app)]
        await self.servers[0].start(int(config.port), config.lifespan != "off")
        self.started = True

    async def main_loop(self: Any) -> None:
        while not self.should_exit:
            await endpoints.next_change(self.servers[0])

    async def shutdown(self: Any, sockets: Any = None) -> None:
        self.servers[0].close()
        if not self.force_exit:
            await self.servers[0].stop(getattr(self.config, "timeout_graceful_shutdown", None))


def raising_signals_again(real: Function) -> Function:
    """Newer versions pass each signal on to the former handler, which mostly ends the process."""
    @contextlib.contextmanager
    def capture_signals(server: Any) -> Any:
        with real(server):
            yield
            captured, server._captured_signals = server._captured_signals, []
        for number in reversed(captured):
            if callable(handler := signal.getsignal(number)):
                handler(number, None)
            elif handler == signal.SIG_DFL:
                os._exit(128 + number)
    return capture_signals


def patch_uvicorn(uvicorn: Any) -> None:
    def load(config: Any) -> None:
        app = uvicorn.importer.import_from_string(config.app)
        is_factory = config.factory or inspect.isfunction(app) and not app.__code__.co_argcount
        config.loaded_app, config.loaded = app() if is_factory else app, True
        config.lifespan_class = type  # `serve` calls this, and only `startup` would use the result.

    for name in ("run", "startup", "main_loop", "shutdown"):
        patching.replace(uvicorn.Server, name, vars(Uvicorn)[name])
    uvicorn.Server.should_exit = vars(Uvicorn)["should_exit"]
    if hasattr(uvicorn.Server, "capture_signals"):
        patching.wrap(uvicorn.Server, "capture_signals", raising_signals_again)
    patching.replace(uvicorn.Config, "load", load)
    patching.replace(uvicorn.Config, "configure_logging", lambda _: None)
    patching.replace(uvicorn.Config, "should_reload", False)
    patching.replace(uvicorn.Config, "bind_socket", lambda _: refuse(*PROCESSES))
    PARTS[uvicorn.Config] = lambda config: {"app": config.app, "port": config.port}


def run_simple(hostname: str, port: int, application: Any, *_: object, threaded: bool = False,
               processes: int = 1, **options: object) -> None:
    """Replaces the server of Flask's `app.run`, which has no reloader and no debugger here."""
    calls.need_thread()
    if processes > 1:
        refuse(*PROCESSES)
    wsgi.serve_forever(application, port, threaded)


def patch_socketserver(module: Any) -> None:
    base = module.BaseServer

    def serve_forever(server: Any, poll_interval: float = 0.5) -> None:
        end = selecting.end_of(server)
        polls = type(server).service_actions is not base.service_actions
        server._BaseServer__is_shut_down.clear()
        try:
            while True:
                endpoints.wait([end], lambda: server._BaseServer__shutdown_request
                               or end.is_readable(), poll_interval if polls else None)
                if server._BaseServer__shutdown_request:
                    return
                if end.is_readable():
                    server._handle_request_noblock()
                server.service_actions()
        finally:
            server._BaseServer__shutdown_request = False
            server._BaseServer__is_shut_down.set()

    def shutdown(server: Any) -> None:
        server._BaseServer__shutdown_request = True
        server.socket._end.notify()
        server._BaseServer__is_shut_down.wait()

    patching.require(base, "_handle_request_noblock")
    patching.replace(base, "serve_forever", serve_forever)
    patching.replace(base, "shutdown", shutdown)
    patching.replace(base, "handle_error", lambda *_: wsgi.note_error())
    patching.replace(module, "_ServerSelector", selecting.Selector)
    PARTS[patching.original(module, "_SocketWriter")] = vars
    PARTS[patching.original(module, "_Threads")] = lambda threads: {
        "alive": [one for one in threads if one.is_alive()]}


async def run_in_threadpool(func: Function, *args: Any, **kwargs: Any) -> Any:
    """Runs a plain endpoint of Starlette. anyio's pool would keep idle threads in its globals.

    The thread is not held as a worker is, since a late message or reply covers its delays.
    """
    result, context = asyncio.get_running_loop().create_future(), contextvars.copy_context()

    def work() -> None:
        settle: Function = result.set_result
        try:
            outcome = context.run(func, *args, **kwargs)
        except Exception as error:
            settle, outcome = result.set_exception, error
        if not result.done():
            settle(outcome)

    Scheduler.woken.remove(scheduler.spawn(work, "endpoint"))
    return await result


def only_from_anyio(real: Function) -> Function:
    @functools.wraps(real)
    def run(*args: Any, **options: Any) -> Any:
        if Scheduler.current.label == "endpoint" and not options:
            refuse_call("an endpoint calls anyio.from_thread",
                        "use asyncio.run_coroutine_threadsafe")
        return real(*args, **options)
    return run


def patch_from_thread(module: Any) -> None:
    for name in ("run", "run_sync"):
        patching.wrap(module, name, only_from_anyio)


def patch_flask(module: Any) -> None:
    real = patching.original(module.Flask, "log_exception")

    def log_exception(app: Any, exc_info: Any) -> None:
        wsgi.note_error()
        real(app, exc_info)

    patching.replace(module.Flask, "log_exception", log_exception)


def patch_aiohttp(module: Any) -> None:
    real = patching.original(module.RequestHandler, "__init__")

    def without_keepalive(*args: Any, **options: Any) -> None:
        """No connection waits for a second request, so it needs no timer for that."""
        real(*args, **{**options, "keepalive_timeout": math.inf})

    patching.replace(module.RequestHandler, "__init__", without_keepalive)
    PARTS[module.Server] = all_but("requests_count")
    PARTS[sys.modules["frozenlist"].FrozenList] = lambda items: {"items": list(items)}


PATCHES: dict[str, Callable[[Any], None]] = {
    "uvicorn": patch_uvicorn, "flask.app": patch_flask, "aiohttp.web_server": patch_aiohttp,
    "socketserver": patch_socketserver, "anyio.from_thread": patch_from_thread,
    "werkzeug.serving": lambda module: patching.replace(module, "run_simple", run_simple),
    "starlette.concurrency": lambda module: patching.replace(
        module, "run_in_threadpool", run_in_threadpool),
    # Only traces show what is printed, but all runs would pay for standard error.
    "http.server": lambda module: patching.replace(
        module.BaseHTTPRequestHandler, "log_message", lambda _, form, *args: print(form % args)),
}
